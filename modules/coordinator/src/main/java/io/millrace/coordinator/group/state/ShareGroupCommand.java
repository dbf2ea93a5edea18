package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupCommand.Client;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The commands about share groups (KIP-932). `ShareGroupRules` chooses the rules for each.
public sealed interface ShareGroupCommand extends GroupCommand {

    /// The id of the group.
    String group();

    /// ShareGroupHeartbeat (KIP-932). Answered by [GroupResponse.HeartbeatAccepted].
    ///
    /// @param epoch  the member epoch of the last response, or
    ///     [#JOIN_GROUP_EPOCH][ConsumerGroupMember#JOIN_GROUP_EPOCH] or
    ///     [#LEAVE_GROUP_EPOCH][ConsumerGroupMember#LEAVE_GROUP_EPOCH]
    /// @param rack   null if unchanged
    /// @param topics subscribed by name; null if unchanged
    record ShareGroupHeartbeat(
            long token,
            String group,
            String memberId,
            int epoch,
            Client client,
            @Nullable String rack,
            @Nullable Set<String> topics)
            implements ShareGroupCommand {}

    /// ShareGroupDescribe, for one group. Answered by [GroupResponse.ShareGroupDescribed].
    record DescribeShareGroup(long token, String group) implements ShareGroupCommand {}

    /// DescribeShareGroupOffsets, for one group. Answered by [GroupResponse.ShareStateFound].
    record FindShareState(long token, String group) implements ShareGroupCommand {}

    /// AlterShareGroupOffsets: the group gets state in these partitions. It is created if it does not exist. Answered
    /// by [GroupResponse.Done].
    ///
    /// @param isRestore whether the partitions are being restored. Nobody can read them, so the group may have
    ///                  members
    record AddShareState(long token, String group, PartitionSet partitions, boolean isRestore)
            implements ShareGroupCommand {

        public AddShareState(long token, String group, PartitionSet partitions) {
            this(token, group, partitions, false);
        }
    }

    /// DeleteShareGroupOffsets: deletes the group's state in these topics. Answered by
    /// [GroupResponse.ShareOffsetsDeleted].
    record DeleteShareOffsets(long token, String group, Set<Uuid> topicIds) implements ShareGroupCommand {}

    /// A background task has created state of a share group.
    ///
    /// @param partitions those that have state now; it failed for the others
    record ShareStateCreated(String group, PartitionSet partitions) implements ShareGroupCommand {}

    /// A background task has deleted state of a share group, or has failed to.
    ///
    /// @param codes for each topic; `NONE` if all its state is deleted
    record ShareStateDeleted(GroupTask.DeleteShareState task, Map<Uuid, Errors> codes) implements ShareGroupCommand {

        @Override
        public String group() {
            return task.group();
        }
    }

    /// Continues to delete state of a share group: the last attempt has failed, or the coordinator is a new one.
    record ResumeStateDeletion(String group) implements ShareGroupCommand {}
}
