package io.millrace.replica;

import io.millrace.model.retention.GroupPosition;
import io.millrace.model.retention.HeldRecords;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Deletes the records of a partition that all groups of `retention.consumers` have consumed, and knows which
/// group keeps the others. Belongs to the partition's loop.
public final class ConsumedRecords {

    /// The other segments are deleted in the next call, so that requests are served in between.
    private static final int MAX_SEGMENTS_PER_CALL = 4;

    private final Partition partition;

    /// Null if no group consumes the topic, or none was found yet.
    private @Nullable GroupPosition slowest;

    ConsumedRecords(Partition partition) {
        this.partition = partition;
    }

    /// Deletes the records that the slowest group has consumed, up to the first open transaction. Does nothing
    /// if another node leads the partition, or if the setting has changed since the group was found: the new
    /// groups may be slower.
    ///
    /// @param consumers the value of `retention.consumers` for which the group was found
    /// @param slowest   empty if no group consumes the topic; then all records are kept
    public void delete(List<String> consumers, Optional<GroupPosition> slowest) {
        if (!partition.isLeader() || !partition.config().consumers().equals(consumers)) return;
        this.slowest = slowest.orElse(null);
        long end = Math.min(slowest.map(GroupPosition::offset).orElse(0L), partition.lastStableOffset());
        end = Math.min(end, partition.deletions().jobs().limitOfConsumers());
        end = Math.min(end, partition.mirror().firstNeededOffset());
        end = Math.min(end, partition.deletions().input().deletionLimit());
        end = partition.deletions().input().limitRetention(end);
        if (end <= partition.logStartOffset()) return;
        try {
            partition.deletions().deleteBefore(end);
        } catch (IOException e) {
            partition.goOffline(e);
        }
    }

    /// Frees the disk space of the segments that have only deleted records, on the leader and on followers.
    public void deleteSegments() {
        int deleted = 0;
        while (deleted < MAX_SEGMENTS_PER_CALL && partition.maintenance().deleteBeforeStart()) deleted++;
    }

    /// The records that the slowest group or queue keeps from being deleted; empty if there are none, or if this
    /// node does not lead the partition.
    public Optional<HeldRecords> held() {
        if (!partition.isLeader() || partition.isOffline()) return Optional.empty();
        if (partition.config().consumers().isEmpty())
            return partition.deletions().jobs().held();
        var group = slowest;
        long count = partition.highWatermark() - partition.logStartOffset();
        return group == null || count <= 0 ? Optional.empty() : Optional.of(new HeldRecords(group.group(), count));
    }
}
