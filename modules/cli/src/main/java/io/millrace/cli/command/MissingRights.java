package io.millrace.cli.command;

import io.millrace.client.Failure;
import io.millrace.client.Subject;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.util.Optional;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Says how a user gets the right that it lacks. Brokers say it too, but only in responses that have a message.
///
/// @param operation what the command does with topics and groups
/// @param topic     the name of a topic, if the error has none
public record MissingRights(Operation operation, String topic) {

    /// For commands that only look at topics, which the error names.
    static final MissingRights DESCRIBE = new MissingRights(Operation.DESCRIBE, "TOPIC");

    /// The command for the administrator; null if the refusal has advice already, or the right is not known.
    ///
    /// @param user the name of the user, without a type
    @Nullable
    String hint(Failure.Refused refusal, String user) {
        if (refusal.hasAdvice()) return null;
        var subject = refusal.subject();
        var right = switch (refusal.code()) {
            case TOPIC_AUTHORIZATION_FAILED -> right(user, ResourceType.TOPIC, subject, topic);
            case GROUP_AUTHORIZATION_FAILED -> right(user, ResourceType.GROUP, subject, "GROUP");
            case TRANSACTIONAL_ID_AUTHORIZATION_FAILED -> right(user, ResourceType.TRANSACTIONAL_ID, subject, "ID");
            // a producer first asks for its id, which needs the right to write to any topic
            case CLUSTER_AUTHORIZATION_FAILED ->
                operation == Operation.WRITE ? right(user, ResourceType.TOPIC, subject, topic) : null;
            default -> null;
        };
        if (right == null || right.command().isEmpty()) return null;
        var sources = right.isForCopies() ? "the user must be allowed to read the sources of its records, too; " : "";
        return sources + "an administrator grants the permission with: " + right.command();
    }

    /// The same for a refusal that one of Kafka's clients has thrown.
    @Nullable
    String hint(AuthorizationException refusal, String user) {
        var subject = switch (refusal) {
            case TopicAuthorizationException e ->
                e.unauthorizedTopics().stream().findFirst().map(Subject::topic).orElse(Subject.NONE);
            case GroupAuthorizationException e when e.groupId() != null -> Subject.group(e.groupId());
            default -> Subject.NONE;
        };
        var message = Optional.ofNullable(refusal.getMessage());
        return hint(Failure.Refused.of(Errors.forException(refusal), message, subject), user);
    }

    private MissingRight right(String user, ResourceType type, Subject subject, String defaultName) {
        return new MissingRight(
                "User:" + user, operation, type, subject.name(type).orElse(defaultName));
    }
}
