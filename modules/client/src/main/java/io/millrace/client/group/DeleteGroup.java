package io.millrace.client.group;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.client.plan.Step;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Deletes a group without members, with its offsets.
public record DeleteGroup(String group) implements Step {

    @Override
    public String description() {
        return "delete group " + group;
    }

    @Override
    public List<Permission> permissions() {
        return List.of(Permission.onGroup(Operation.DELETE, group));
    }

    @Override
    public void validate(RequestSender kafka) throws IOException, InterruptedException {
        try {
            ChangeRules.requireNoMembers(group, GroupDescription.of(kafka, group));
        } catch (ClientException e) {
            // nobody should stop the members for a deletion that is forbidden anyway
            if (e.isMissingRight() || e.is(Errors.NON_EMPTY_GROUP)) PermissionCheck.require(kafka, permissions());
            // if the group reads a topic that is hidden from the user, the coordinator decides
            if (!e.is(Errors.TOPIC_AUTHORIZATION_FAILED)) throw e;
        }
    }

    @Override
    public List<Effect> effects() {
        return List.of(new Effect.GroupDeleted(group));
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        var code = new CoordinatorRequests(group).deleteGroup(kafka);
        if (code == Errors.GROUP_AUTHORIZATION_FAILED) PermissionCheck.require(kafka, permissions());
        ChangeRules.check(group, code);
    }
}
