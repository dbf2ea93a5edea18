package io.millrace.cli.command;

import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.jspecify.annotations.Nullable;

/// Says how a user gets the right that it lacks. Brokers say it too, but only in responses that have a message.
///
/// @param operation what the command does with topics and groups
/// @param topic     the name of a topic, if the error has none
public record MissingRights(Operation operation, String topic) {

    /// For commands that only look at topics, which the error names.
    static final MissingRights DESCRIBE = new MissingRights(Operation.DESCRIBE, "TOPIC");

    // The module `client` names what was refused only at the start of its message: see Failure.Refused.of.
    private static final Pattern TOPIC_SUBJECT = Pattern.compile("(?:group .+ in )?topic (\\S+): Topic authorization");
    private static final Pattern GROUP_SUBJECT = Pattern.compile("group (.+?)(?: in topic \\S+)?: Group authorization");

    /// The command for the administrator; null if the message has it, or the right is not known.
    ///
    /// @param user the name of the user, without a type
    @Nullable
    String hint(AuthorizationException refusal, String user) {
        if (MissingRight.isExplainedIn(ErrorExplanation.messageOf(refusal))) return null;
        var right = switch (refusal) {
            case TopicAuthorizationException e ->
                right(
                        user,
                        ResourceType.TOPIC,
                        e.unauthorizedTopics().stream()
                                .findFirst()
                                .or(() -> nameIn(e, TOPIC_SUBJECT))
                                .orElse(topic));
            case GroupAuthorizationException e ->
                right(
                        user,
                        ResourceType.GROUP,
                        e.groupId() == null ? nameIn(e, GROUP_SUBJECT).orElse("GROUP") : e.groupId());
            // a producer first asks for its id, which needs the right to write to any topic
            case ClusterAuthorizationException _
            when operation == Operation.WRITE -> right(user, ResourceType.TOPIC, topic);
            case TransactionalIdAuthorizationException _ -> right(user, ResourceType.TRANSACTIONAL_ID, "ID");
            default -> null;
        };
        if (right == null || right.command().isEmpty()) return null;
        var sources = right.isForCopies() ? "the user must be allowed to read the sources of its records, too; " : "";
        return sources + "an administrator grants the permission with: " + right.command();
    }

    private static Optional<String> nameIn(AuthorizationException refusal, Pattern subject) {
        var matcher = subject.matcher(ErrorExplanation.messageOf(refusal));
        return matcher.lookingAt() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    private MissingRight right(String user, ResourceType type, String name) {
        return new MissingRight("User:" + user, operation, type, name);
    }
}
