package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.model.statemachine.Ephemeral;
import org.jspecify.annotations.Nullable;

/// The state changes of a [ConsumerGroup]. Durable ones have the form of Kafka's records in `__consumer_offsets`;
/// a null value deletes the entry, and is written as a tombstone.
public sealed interface ConsumerGroupRecord extends GroupRecord {

    /// Whether it cannot create a group: a tombstone or an ephemeral record.
    default boolean isIgnoredWithoutGroup() {
        return switch (this) {
            case GroupMetadata(var _, var epoch) -> epoch == null;
            case PartitionMetadata(var _, boolean exists) -> !exists;
            case MemberMetadata(var _, var _, var metadata) -> metadata == null;
            case CurrentMemberAssignment(var _, var _, var currentAssignment) -> currentAssignment == null;
            case TargetAssignmentMember(var _, var _, var target) -> target == null;
            case TargetAssignmentMetadata(var _, var assignment) -> assignment == null;
            case RegularExpression(var _, var _, var regex) -> regex == null;
            case RegexTask _, RejoinRequested _, MemberConnection _ -> true;
        };
    }

    /// The group epoch. Its tombstone deletes the whole group except for its offsets.
    record GroupMetadata(String group, @Nullable Epoch epoch) implements ConsumerGroupRecord {}

    /// A group epoch.
    ///
    /// @param number     incremented by each change that requires a new assignment
    /// @param topicsHash of the subscribed topics' metadata; 0 for none
    record Epoch(int number, long topicsHash) {}

    /// Topic metadata written by older Kafka releases. It is never used, and is deleted with the next group
    /// epoch.
    record PartitionMetadata(String group, boolean exists) implements ConsumerGroupRecord {}

    /// The metadata of a member.
    record MemberMetadata(String group, String memberId, ConsumerGroupMember.@Nullable Metadata metadata)
            implements ConsumerGroupRecord {}

    /// The partitions and epoch of a member.
    record CurrentMemberAssignment(
            String group, String memberId, ConsumerGroupMember.@Nullable CurrentAssignment currentAssignment)
            implements ConsumerGroupRecord {}

    /// The target assignment of a member.
    record TargetAssignmentMember(
            String group, String memberId, @Nullable PartitionSet target) implements ConsumerGroupRecord {}

    /// The epoch and time of the target assignment as a whole.
    record TargetAssignmentMetadata(String group, @Nullable Assignment assignment) implements ConsumerGroupRecord {}

    /// A target assignment without its partitions.
    ///
    /// @param epoch  group epoch for which it was computed
    /// @param timeMs when it was computed, milliseconds since 1970; 0 if another may follow at once
    record Assignment(int epoch, long timeMs) {}

    /// The topics that a regular expression matches.
    record RegularExpression(String group, String regex, ConsumerGroupMember.@Nullable ResolvedRegex resolved)
            implements ConsumerGroupRecord {}

    /// Whether a background task is resolving regular expressions, at most one per group.
    record RegexTask(String group, boolean isRunning) implements ConsumerGroupRecord, Ephemeral {}

    /// Whether a classic member was asked to rejoin; it has its rebalance timeout to do so.
    record RejoinRequested(String group, String memberId, boolean isRequested)
            implements ConsumerGroupRecord, Ephemeral {}

    /// The connection of a member's latest heartbeat.
    record MemberConnection(String group, String memberId, long connection) implements ConsumerGroupRecord, Ephemeral {}
}
