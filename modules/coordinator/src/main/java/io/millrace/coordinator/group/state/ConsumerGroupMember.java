package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.model.InsertionOrdered;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// An immutable snapshot of one member of a [ConsumerGroup].
///
/// @param metadata          subscription and client details, from its heartbeats
/// @param currentAssignment partitions it holds, and the epoch it has reached
public record ConsumerGroupMember(String id, Metadata metadata, CurrentAssignment currentAssignment)
        implements GroupMember {

    /// The epoch in a heartbeat that joins the group.
    public static final int JOIN_GROUP_EPOCH = 0;

    /// The epoch in a heartbeat that leaves the group.
    public static final int LEAVE_GROUP_EPOCH = -1;

    /// The epoch in a heartbeat of a static member that leaves temporarily.
    public static final int LEAVE_GROUP_STATIC_EPOCH = -2;

    /// The member's metadata, from its heartbeats.
    ///
    /// @param instanceId `group.instance.id` of a static member; null for a dynamic one
    /// @param rack       null if the client sent none
    /// @param topics     subscribed by name
    /// @param regex      regular expression for more topics; empty for none
    /// @param assignor   preferred server-side assignor; null for any
    /// @param classic    for members that use the classic protocol; null for others
    public record Metadata(
            @Nullable String instanceId,
            @Nullable String rack,
            GroupCommand.Client client,
            int rebalanceTimeoutMs,
            Set<String> topics,
            String regex,
            @Nullable String assignor,
            @Nullable ClassicMetadata classic) {

        static final Metadata EMPTY =
                new Metadata(null, null, new GroupCommand.Client("", ""), -1, Set.of(), "", null, null);

        public Metadata {
            // most members read one topic, and a hash set would be a sixth of their heap
            topics = topics.size() == 1
                    ? Collections.singleton(topics.iterator().next())
                    : InsertionOrdered.copyOf(new TreeSet<>(topics));
        }
    }

    /// Additional metadata of a member that uses the classic protocol.
    public record ClassicMetadata(int sessionTimeoutMs, List<AssignmentProtocol> protocols) {}

    /// The member's progress towards its target assignment.
    ///
    /// @param epoch         of the assignment it has reached; or [#LEAVE_GROUP_STATIC_EPOCH]
    /// @param previousEpoch the epoch before, still accepted if the last response was lost
    /// @param assigned      partitions it may consume
    /// @param revoking      partitions it must revoke, and has not confirmed yet
    public record CurrentAssignment(
            int epoch, int previousEpoch, State state, OwnedPartitions assigned, OwnedPartitions revoking) {

        static final CurrentAssignment NONE =
                new CurrentAssignment(JOIN_GROUP_EPOCH, -1, State.STABLE, OwnedPartitions.EMPTY, OwnedPartitions.EMPTY);

        boolean holds(Uuid topic, int partition) {
            return assigned.holds(topic, partition) || revoking.holds(topic, partition);
        }

        /// Moves to the next epoch, or stays in the current one.
        public CurrentAssignment advanceTo(
                int nextEpoch, State state, OwnedPartitions assigned, OwnedPartitions revoking) {
            return new CurrentAssignment(nextEpoch, epoch, state, assigned, revoking);
        }
    }

    /// The state of a member's reconciliation, with Kafka's number.
    public enum State {
        /// It has its whole target assignment.
        STABLE(0),
        /// It must revoke partitions.
        REVOKING(1),
        /// Partitions of its target are still held by other members, or wait for a split.
        AWAITING(2);

        private final int number;

        State(int number) {
            this.number = number;
        }

        public int number() {
            return number;
        }

        /// Unknown numbers of later releases are treated as [#AWAITING], in which the member asks for more
        /// partitions.
        public static State of(int number) {
            for (var state : values()) if (state.number == number) return state;
            return AWAITING;
        }
    }

    public static ConsumerGroupMember newMember(String id) {
        return new ConsumerGroupMember(id, Metadata.EMPTY, CurrentAssignment.NONE);
    }

    public ConsumerGroupMember with(Metadata metadata) {
        return new ConsumerGroupMember(id, metadata, currentAssignment);
    }

    public ConsumerGroupMember with(CurrentAssignment currentAssignment) {
        return new ConsumerGroupMember(id, metadata, currentAssignment);
    }

    @Override
    public Set<String> topics() {
        return metadata.topics();
    }

    @Override
    public long metadataBytes() {
        return RecordSizeLimits.bytes(metadata);
    }

    public boolean isClassic() {
        return metadata.classic() != null;
    }

    public boolean isReconciled(int epoch) {
        return currentAssignment.state() == State.STABLE && currentAssignment.epoch() == epoch;
    }

    /// Its own session timeout if it uses the classic protocol, else that of the group.
    int sessionTimeoutMs(int groupTimeoutMs) {
        return metadata.classic() == null ? groupTimeoutMs : metadata.classic().sessionTimeoutMs();
    }

    /// Whether a heartbeat with `epoch` is accepted: the current epoch, or the one before if the last response
    /// was lost and the member owns no partition outside its assignment.
    public boolean acceptsEpoch(int epoch, @Nullable PartitionSet owned) {
        if (epoch == JOIN_GROUP_EPOCH || epoch == currentAssignment.epoch()) return true;
        return epoch < currentAssignment.epoch()
                && epoch == currentAssignment.previousEpoch()
                && owned != null
                && currentAssignment.assigned().holdsAll(owned);
    }

    /// All partitions it holds, including those that it must revoke.
    public PartitionSet heldPartitions() {
        return currentAssignment.assigned().with(currentAssignment.revoking()).partitions();
    }

    /// The topics that a regular expression matched.
    ///
    /// @param topics  names of the matching topics
    /// @param version of the [ClusterView] that was searched
    /// @param timeMs  when it was resolved, milliseconds since 1970
    public record ResolvedRegex(Set<String> topics, long version, long timeMs) {

        public ResolvedRegex {
            topics = InsertionOrdered.copyOf(new TreeSet<>(topics));
        }
    }
}
