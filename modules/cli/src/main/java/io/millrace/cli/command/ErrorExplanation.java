package io.millrace.cli.command;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.UnansweredException;
import io.millrace.config.SpellingSuggestion;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import javax.security.auth.login.LoginException;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.protocol.Errors;

/// Turns exceptions into error messages for the user: what happened, what to do next, and the exit code.
public final class ErrorExplanation {

    private ErrorExplanation() {}

    /// Explains an exception of a command that talks to a cluster.
    ///
    /// @param connectionOptions the connection options of the command
    public static CommandException ofCluster(
            Exception thrown, ConnectionOptions connectionOptions, CommandContext context) {
        return ofCluster(thrown, MissingRights.DESCRIBE, connectionOptions, context);
    }

    /// @param rights what the command needs, if the client may not do it
    public static CommandException ofCluster(
            Exception thrown, MissingRights rights, ConnectionOptions connectionOptions, CommandContext context) {
        var bootstrap = connectionOptions.bootstrapAddresses(context);
        return switch (thrown) {
            case CommandException failure -> failure;
            case ClientException e
            when e.failure() instanceof Failure.Refused refused
                    && refused.code().exception() instanceof AuthorizationException ->
                CommandException.failed(
                        "not allowed: " + messageOf(e), rights.hint(refused, connectionOptions.user()), e);
            case ClientException e
            when e.failure() instanceof Failure.Refused refused && refused.code() != Errors.UNKNOWN_TOPIC_ID ->
                ofCluster(refused.code().exception(refused.detail()), rights, connectionOptions, context);
            case ClientException e
            when e.failure() instanceof Failure.NoSuchUser ->
                CommandException.notFound(messageOf(e), "list the users with: millrace user list");
            case ClientException e
            when e.failure() instanceof Failure.NoSuchSetting(var topic, var setting, var known) ->
                CommandException.notFound(
                        "topic %s has no setting %s".formatted(topic, setting),
                        SpellingSuggestion.suggestWord(setting, known)
                                .map(near -> "did you mean: " + near)
                                .orElse(null));
            case ClientException e
            when e.failure() instanceof Failure.NoSuchNode(var id, var known) ->
                CommandException.notFound(
                        "the cluster has no node " + id,
                        known.stream().map(String::valueOf).collect(Collectors.joining(",", "its nodes: ", "")));
            case ClientException e
            when e.failure() instanceof Failure.NotUndoable ->
                CommandException.usage(messageOf(e), "try again later; or if the loss is meant, add --allow-loss", e);
            case ClientException e -> ofClient(e);
            case UnansweredException e -> noResponse(e, connectionOptions, context);
            case UnknownTopicOrPartitionException e ->
                new CommandException(ExitCode.NOT_FOUND, "no such topic or partition", "see: millrace topic list", e);
            case UnknownTopicIdException e ->
                new CommandException(ExitCode.NOT_FOUND, "no such topic", "see: millrace topic list", e);
            case GroupIdNotFoundException e ->
                new CommandException(ExitCode.NOT_FOUND, messageOf(e), "see: millrace group list", e);
            case ResourceNotFoundException e -> new CommandException(ExitCode.NOT_FOUND, messageOf(e), null, e);
            case GroupNotEmptyException e ->
                CommandException.failed(
                        "the group has members", "stop them first; see: millrace group describe GROUP", e);
            case CommitFailedException e ->
                CommandException.failed(
                        "the group has removed this member, so its last offsets are not committed",
                        "the last records may be printed again; the output may have been read too slowly",
                        e);
            case AuthenticationException e ->
                CommandException.failed(
                        "login refused by " + bootstrap + ": " + messageOf(e) + causeOf(e),
                        "check --command-config",
                        e);
            case SecurityDisabledException e ->
                CommandException.failed(
                        "the cluster at " + bootstrap + " has no access control",
                        "turn it on with: millrace acl enable",
                        e);
            case AuthorizationException e ->
                CommandException.failed("not allowed: " + messageOf(e), rights.hint(e, connectionOptions.user()), e);
            case UnsupportedVersionException e ->
                CommandException.failed("the cluster at " + bootstrap + " cannot do this: " + messageOf(e), null, e);
            case InvalidTopicException e -> CommandException.usage(messageOf(e), null, e);
            case InvalidReplicationFactorException e ->
                CommandException.failed(
                        "there are fewer nodes than replicas",
                        "each replica needs its own node; see which are up: millrace node list",
                        e);
            case TimeoutException e -> noResponse(e, connectionOptions, context);
            case DisconnectException e -> noResponse(e, connectionOptions, context);
            case NetworkException e -> noResponse(e, connectionOptions, context);
            case ApiException e -> CommandException.failed(messageOf(e), null, e);
            default -> ofLocal(thrown);
        };
    }

    private static CommandException ofClient(ClientException thrown) {
        var hint = switch (thrown.failure()) {
            case Failure.Fenced _ -> "what this one had committed is not sent again";
            case Failure.NotUpgraded _ -> "when all of them run the new release, type: millrace cluster upgrade";
            case Failure.TooManyGaps gaps -> gaps.advice();
            case Failure.Conflict conflict -> conflict.advice();
            case Failure.OrderUnchosen _ ->
                "keep the order with --keep-order and a multiple of the present partitions, or give it up with"
                        + " --no-keep-order; in a file, that is keep-order: true or false";
            case Failure.OutOfRange value -> value.advice();
            case Failure.NoSuchQueue _ -> "see: millrace queue list";
            default -> null;
        };
        int exitCode = switch (thrown.failure()) {
            case Failure.NoSuchQueue _ -> ExitCode.NOT_FOUND;
            case Failure.OrderUnchosen _ -> ExitCode.USAGE;
            default -> ExitCode.FAILED;
        };
        return new CommandException(exitCode, messageOf(thrown), hint, thrown);
    }

    /// Explains an exception of a command that does not talk to a cluster.
    public static CommandException ofLocal(Exception thrown) {
        return switch (thrown) {
            case CommandException failure -> failure;
            case WakeupException e -> new CommandException(ExitCode.INTERRUPTED, "stopped", null, e);
            case InterruptException e -> new CommandException(ExitCode.INTERRUPTED, "stopped", null, e);
            case ConfigException e ->
                CommandException.usage(
                        "the Kafka client rejects its configuration: " + messageOf(e), "check --command-config", e);
            case KafkaException e
            when e.getCause() instanceof Exception cause && cause instanceof KafkaException -> ofLocal(cause);
            case KafkaException e when e.getCause() instanceof LoginException cause -> ofLogin(cause);
            case KafkaException e
            when messageOf(e).contains("No serviceName defined") ->
                CommandException.failed(
                        "a login with Kerberos needs the name of the service",
                        "add to --command-config: sasl.kerberos.service.name=kafka, or another sasl.mechanism than GSSAPI",
                        e);
            // Kafka's clients do not expect this error from a coordinator, and pass on only its text
            case KafkaException e
            when messageOf(e).contains(Errors.POLICY_VIOLATION.message()) ->
                CommandException.failed(
                        "the cluster refuses the request, usually because a memory budget is full: " + messageOf(e),
                        "for the cause, type: millrace why GROUP",
                        e);
            case FileSystemException e when e.getFile() != null -> ofFile(e, Path.of(e.getFile()));
            case IOException e -> CommandException.failed(messageOf(e), null, e);
            default ->
                CommandException.failed(
                        "unexpected " + thrown.getClass().getSimpleName() + ": " + messageOf(thrown),
                        "run it again with --debug for the stack trace",
                        thrown);
        };
    }

    /// The client has got no ticket or token, so it has not asked the cluster yet.
    private static CommandException ofLogin(LoginException thrown) {
        if (messageOf(thrown).contains("asked for a password"))
            return CommandException.failed(
                    "there is no Kerberos ticket, and no key to get one with",
                    "run kinit, or check keyTab and principal in --command-config",
                    thrown);
        return CommandException.failed(
                "cannot get a ticket or token for the login: " + messageOf(thrown),
                "check --command-config, and that the KDC or the identity provider can be reached",
                thrown);
    }

    /// Explains why a file cannot be read.
    public static CommandException ofFile(Exception thrown, Path path) {
        return switch (thrown) {
            case NoSuchFileException e -> new CommandException(ExitCode.NOT_FOUND, "no such file: " + path, null, e);
            case AccessDeniedException e -> CommandException.failed("no permission to read " + path, null, e);
            default -> CommandException.failed("cannot read " + path + ": " + messageOf(thrown), null, thrown);
        };
    }

    /// Explains a timeout. A node may respond while the cluster cannot, since changes need a controller, so this
    /// checks whether the node itself responds.
    private static CommandException noResponse(
            Exception thrown, ConnectionOptions connectionOptions, CommandContext context) {
        var bootstrap = connectionOptions.bootstrapAddresses(context);
        var within = " within " + DurationFormat.formatSeconds(connectionOptions.timeout()) + detailOf(thrown);
        if (connectionOptions.isReachable(context)) {
            return new CommandException(
                    ExitCode.UNREACHABLE,
                    "the cluster does not respond" + within,
                    (bootstrap.contains(",") ? "one of the nodes at " : "the node at ") + bootstrap
                            + " does; see whether the cluster has a controller: millrace cluster quorum",
                    thrown);
        }
        return new CommandException(
                ExitCode.UNREACHABLE,
                "no response from " + bootstrap + within,
                "does the port speak Kafka's protocol, and can its advertised address be reached from here?"
                        + (connectionOptions.usesKerberos() ? " Does the KDC know SERVICE/HOST for that address?" : "")
                        + " --timeout waits longer",
                thrown);
    }

    /// What TLS says, such as that a certificate is required. Empty if the exception has no cause.
    private static String causeOf(AuthenticationException refusal) {
        Throwable cause = refusal.getCause();
        while (cause != null && cause.getCause() != null) cause = cause.getCause();
        return cause == null ? "" : ": " + messageOf(cause);
    }

    /// The message of the exception, unless it only describes the internal call of the Kafka client.
    private static String detailOf(Exception thrown) {
        var message = messageOf(thrown);
        return message.contains("Call(") || message.contains("Call: ") ? "" : ": " + message;
    }

    /// The message of an exception on one line, or its type if it has none.
    public static String messageOf(Throwable thrown) {
        var message = thrown.getMessage();
        return message == null || message.isBlank()
                ? thrown.getClass().getSimpleName()
                : message.strip().replaceAll("\\s*\\R\\s*", " ");
    }
}
