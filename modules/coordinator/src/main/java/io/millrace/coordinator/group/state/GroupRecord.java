package io.millrace.coordinator.group.state;

import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.model.statemachine.Ephemeral;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state changes of a `GroupStateMachine`. A record contains the resulting state, so applying it needs no
/// decision.
///
/// Durable records correspond to Kafka's in `__consumer_offsets`. [Ephemeral] ones hold pending requests and other
/// state that a new coordinator starts without.
public sealed interface GroupRecord
        permits ConsumerGroupRecord,
                SplitRecord,
                ShareGroupRecord,
                StreamsGroupRecord,
                GroupRecord.OffsetCommitted,
                GroupRecord.OffsetPending,
                GroupRecord.OffsetDeleted,
                GroupRecord.GroupStored,
                GroupRecord.GroupDeleted,
                GroupRecord.TransactionEnded,
                GroupRecord.MemberChanged,
                GroupRecord.MemberRemoved,
                GroupRecord.PendingMemberAdded,
                GroupRecord.PendingMemberRemoved,
                GroupRecord.AssignmentTask,
                GroupRecord.ShareStateTask,
                GroupRecord.ClusterViewChanged,
                GroupRecord.StateChanged {

    /// The id of the group; empty for a record that concerns all groups.
    String group();

    /// A committed offset.
    record OffsetCommitted(String group, String topic, int partition, CommittedOffset offset) implements GroupRecord {}

    /// An offset that takes effect when the producer's open transaction is committed.
    record OffsetPending(OffsetCommitted offsetCommitted, ProducerIdAndEpoch producer) implements GroupRecord {

        @Override
        public String group() {
            return offsetCommitted.group();
        }
    }

    /// Deletes the offset of one partition, including those of open transactions.
    record OffsetDeleted(String group, String topic, int partition) implements GroupRecord {}

    /// A classic group as a new coordinator loads it. Without members it is empty, otherwise stable.
    ///
    /// @param protocolType empty for a group that only commits offsets
    /// @param protocol     null while there are no members
    /// @param leader       null while there are no members
    /// @param stateSinceMs when it entered its state, milliseconds since 1970; -1 if unknown
    record GroupStored(
            String group,
            String protocolType,
            int generation,
            @Nullable String protocol,
            @Nullable String leader,
            long stateSinceMs,
            List<StoredMember> members)
            implements GroupRecord {}

    /// A member in [GroupStored].
    ///
    /// @param subscription its metadata for the group's protocol
    /// @param assignment   from the leader
    record StoredMember(
            String id,
            @Nullable String instanceId,
            GroupCommand.Client client,
            int rebalanceTimeoutMs,
            int sessionTimeoutMs,
            OpaqueBytes subscription,
            OpaqueBytes assignment) {}

    /// Deletes a classic group, except for its offsets.
    record GroupDeleted(String group) implements GroupRecord {}

    /// A producer's transaction ended, for all groups. Not written, because the log contains the transaction
    /// marker.
    record TransactionEnded(long producerId, boolean isCommit) implements GroupRecord, Ephemeral {

        @Override
        public String group() {
            return "";
        }
    }

    /// Adds or replaces a classic member.
    record MemberChanged(String group, ClassicGroupMember member) implements GroupRecord, Ephemeral {}

    /// Removes a classic member.
    record MemberRemoved(String group, String memberId) implements GroupRecord, Ephemeral {}

    /// A new member got an id and is expected to rejoin with it.
    record PendingMemberAdded(String group, String memberId) implements GroupRecord, Ephemeral {}

    /// A pending member id has been used or has expired.
    record PendingMemberRemoved(String group, String memberId) implements GroupRecord, Ephemeral {}

    /// The background task that computes an assignment, at most one per group; null when it has finished.
    record AssignmentTask(String group, GroupTask.@Nullable ComputeAssignment task) implements GroupRecord, Ephemeral {}

    /// A background task that creates state of a share group has started, or else finished.
    record ShareStateTask(String group, boolean hasStarted) implements GroupRecord, Ephemeral {}

    /// New cluster metadata, for all groups.
    record ClusterViewChanged(ClusterView cluster) implements GroupRecord, Ephemeral {

        @Override
        public String group() {
            return "";
        }
    }

    /// New metadata of a classic group.
    ///
    /// @param reason why it changed, for the log
    record StateChanged(String group, ClassicGroupMetadata metadata, String reason) implements GroupRecord, Ephemeral {}
}
