package io.millrace.client.group;

import io.millrace.client.CoordinatorRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Step;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.List;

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
        ChangeRules.requireNoMembers(group, GroupDescription.of(kafka, group));
    }

    @Override
    public void run(RequestSender kafka) throws IOException, InterruptedException {
        ChangeRules.check(group, new CoordinatorRequests(group).deleteGroup(kafka));
    }
}
