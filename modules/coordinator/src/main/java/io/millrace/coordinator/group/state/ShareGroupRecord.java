package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Epoch;
import org.jspecify.annotations.Nullable;

/// The state changes of a [ShareGroup], under the names of Kafka's records in `__consumer_offsets`. A null value
/// deletes the entry, and is written as a tombstone.
public sealed interface ShareGroupRecord extends GroupRecord {

    /// Whether it is a tombstone.
    default boolean isDeletion() {
        return switch (this) {
            case ShareGroupMetadata(var _, var epoch) -> epoch == null;
            case ShareGroupMemberMetadata(var _, var _, var metadata) -> metadata == null;
            case ShareGroupTargetAssignmentMetadata(var _, var assignment) -> assignment == null;
            case ShareGroupTargetAssignmentMember(var _, var _, var target) -> target == null;
            case ShareGroupCurrentMemberAssignment(var _, var _, var currentAssignment) -> currentAssignment == null;
            case ShareGroupStatePartitionMetadata(var _, var partitions) -> partitions == null;
        };
    }

    /// The group epoch. Its tombstone deletes the whole group.
    record ShareGroupMetadata(String group, @Nullable Epoch epoch) implements ShareGroupRecord {}

    /// The metadata of a member.
    record ShareGroupMemberMetadata(String group, String memberId, ShareGroupMember.@Nullable Metadata metadata)
            implements ShareGroupRecord {}

    /// The epoch and time of the target assignment as a whole.
    record ShareGroupTargetAssignmentMetadata(
            String group, @Nullable Assignment assignment) implements ShareGroupRecord {}

    /// The target assignment of a member.
    record ShareGroupTargetAssignmentMember(
            String group, String memberId, @Nullable PartitionSet target) implements ShareGroupRecord {}

    /// The partitions and epoch of a member.
    record ShareGroupCurrentMemberAssignment(
            String group, String memberId, ShareGroupMember.@Nullable CurrentAssignment currentAssignment)
            implements ShareGroupRecord {}

    /// The partitions for which the group has state.
    record ShareGroupStatePartitionMetadata(
            String group, @Nullable StatePartitions partitions) implements ShareGroupRecord {}
}
