package io.millrace.client.group;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.Subject;
import io.millrace.client.plan.Permission;
import io.millrace.model.access.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;

/// The preconditions that the changes of a group share.
final class ChangeRules {

    private ChangeRules() {}

    /// An operation on the group, and reading the topics.
    static List<Permission> permissions(Operation operation, String group, Set<String> topics) {
        var permissions = new ArrayList<>(List.of(Permission.onGroup(operation, group)));
        for (var topic : topics) permissions.add(Permission.onTopic(Operation.READ, topic));
        return permissions;
    }

    static void requireNoMembers(String group, GroupDescription description) throws ClientException {
        if (!description.members().isEmpty()) check(group, Errors.NON_EMPTY_GROUP);
    }

    /// Throws the error with which the coordinator has refused a change.
    static void check(String group, Errors code) throws ClientException {
        if (code == Errors.NON_EMPTY_GROUP || code == Errors.UNKNOWN_MEMBER_ID)
            throw new ClientException(new Failure.Refused(Errors.NON_EMPTY_GROUP, "group " + group + " has members"));
        ClientException.check(code.code(), null, Subject.group(group));
    }

    /// One of the errors in a response, or `NONE`.
    static Errors errorOf(AbstractResponse response) {
        return response.errorCounts().keySet().stream()
                .filter(code -> code != Errors.NONE)
                .findAny()
                .orElse(Errors.NONE);
    }
}
