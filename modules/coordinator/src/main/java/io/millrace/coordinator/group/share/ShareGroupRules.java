package io.millrace.coordinator.group.share;

import io.millrace.coordinator.assign.Assignor;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.ShareGroupDescribed;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.ShareGroupCommand;
import io.millrace.coordinator.group.state.ShareGroupCommand.AddShareState;
import io.millrace.coordinator.group.state.ShareGroupCommand.DeleteShareOffsets;
import io.millrace.coordinator.group.state.ShareGroupCommand.DescribeShareGroup;
import io.millrace.coordinator.group.state.ShareGroupCommand.FindShareState;
import io.millrace.coordinator.group.state.ShareGroupCommand.ResumeStateDeletion;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareGroupHeartbeat;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareStateCreated;
import io.millrace.coordinator.group.state.ShareGroupCommand.ShareStateDeleted;
import io.millrace.model.statemachine.Decision;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Chooses the rules for each command about a share group.
public final class ShareGroupRules {

    private ShareGroupRules() {}

    /// @param group  null if it does not exist
    /// @param isFull whether there must not be more groups
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, ShareGroupCommand command, Context context, boolean isFull) {
        boolean mustNotCreate = group == null && isFull;
        return switch (command) {
            case ShareGroupHeartbeat heartbeat
            when mustNotCreate && heartbeat.epoch() == ConsumerGroupMember.JOIN_GROUP_EPOCH ->
                Decision.reply(heartbeat.token(), new Refused(Errors.POLICY_VIOLATION));
            case ShareGroupHeartbeat heartbeat -> ShareHeartbeatRules.decide(group, heartbeat, context);
            case DescribeShareGroup describe -> decide(group, describe);
            case FindShareState find -> ShareStateRules.decide(group, find);
            case AddShareState add
            when mustNotCreate -> Decision.reply(add.token(), new Refused(Errors.POLICY_VIOLATION));
            case AddShareState add -> ShareStateRules.decide(group, add, context.cluster());
            case DeleteShareOffsets delete -> ShareStateRules.decide(group, delete);
            case ShareStateCreated created -> ShareStateRules.decide(group, created, context.cluster());
            case ShareStateDeleted deleted -> ShareStateRules.decide(group, deleted);
            case ResumeStateDeletion _ -> ShareStateRules.resume(group);
        };
    }

    private static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, DescribeShareGroup describe) {
        if (!(group instanceof ShareGroup shareGroup))
            return Decision.reply(describe.token(), notAShareGroup(group, describe.group()));
        var response = new ShareGroupDescribed(
                shareGroup.id(),
                shareGroup.kafkaState(),
                shareGroup.epoch().number(),
                shareGroup.assignment().epoch(),
                Assignor.SIMPLE.kafkaName(),
                List.copyOf(shareGroup.members().values()));
        return Decision.reply(describe.token(), response);
    }

    /// The refusal of a request about share groups; its reason is Kafka's.
    static Refused notAShareGroup(@Nullable Group group, String id) {
        return group == null
                ? Refused.groupNotFound(id)
                : new Refused(Errors.GROUP_ID_NOT_FOUND, "Group %s is not a share group.".formatted(id));
    }
}
