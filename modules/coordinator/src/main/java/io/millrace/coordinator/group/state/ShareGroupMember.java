package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.model.InsertionOrdered;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// An immutable snapshot of one member of a [ShareGroup].
///
/// @param metadata          subscription and client details, from its heartbeats
/// @param currentAssignment the partitions that it reads, and their epoch
public record ShareGroupMember(String id, Metadata metadata, CurrentAssignment currentAssignment)
        implements GroupMember {

    /// The member's metadata, from its heartbeats.
    ///
    /// @param rack   null if the client sent none
    /// @param topics subscribed by name
    public record Metadata(@Nullable String rack, GroupCommand.Client client, Set<String> topics) {

        static final Metadata EMPTY = new Metadata(null, new GroupCommand.Client("", ""), Set.of());

        public Metadata {
            topics = InsertionOrdered.copyOf(new TreeSet<>(topics));
        }
    }

    /// What the member was told to read. Other members may read the same partitions.
    ///
    /// @param epoch         of the target assignment that it comes from
    /// @param previousEpoch the epoch before, still accepted if the last response was lost
    public record CurrentAssignment(int epoch, int previousEpoch, PartitionSet partitions) {

        static final CurrentAssignment NONE =
                new CurrentAssignment(ConsumerGroupMember.JOIN_GROUP_EPOCH, -1, PartitionSet.EMPTY);
    }

    public static ShareGroupMember newMember(String id) {
        return new ShareGroupMember(id, Metadata.EMPTY, CurrentAssignment.NONE);
    }

    public ShareGroupMember with(Metadata metadata) {
        return new ShareGroupMember(id, metadata, currentAssignment);
    }

    public ShareGroupMember with(CurrentAssignment currentAssignment) {
        return new ShareGroupMember(id, metadata, currentAssignment);
    }

    @Override
    public Set<String> topics() {
        return metadata.topics();
    }

    @Override
    public long metadataBytes() {
        return RecordSizeLimits.bytes(metadata.topics());
    }

    /// Whether a heartbeat with `epoch` is accepted.
    public boolean acceptsEpoch(int epoch) {
        return epoch == ConsumerGroupMember.JOIN_GROUP_EPOCH
                || epoch == currentAssignment.epoch()
                || epoch == currentAssignment.previousEpoch();
    }
}
