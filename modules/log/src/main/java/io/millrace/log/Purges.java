package io.millrace.log;

import io.millrace.logdir.OffsetCheckpoints;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.PurgePoint;

/// Keeps the [PurgePoint] of a log. Belongs to the log's loop.
///
/// Invariant: a tombstone or marker is missing in the files only if the checkpoint on the disk has a purge point after
/// it. That holds for what this log has purged, and for what was purged before this log copied it.
public final class Purges {

    private final PartitionDir partitionDir;
    private final OffsetCheckpoints checkpoints;
    private PurgePoint point;

    Purges(PartitionDir partitionDir, long logEnd) {
        this.partitionDir = partitionDir;
        this.checkpoints = partitionDir.checkpoints();
        this.point = new PurgePoint(
                checkpoints.purgedEnd(partitionDir.name()), partitionDir.clock().monotonicNs());
        lowerTo(logEnd);
    }

    public PurgePoint point() {
        return point;
    }

    /// This log is about to copy records from a log that is purged up to `end`.
    ///
    /// @return whether that is on the disk; if not, ask again before anything is copied
    public boolean inherit(long end) {
        raiseTo(end);
        if (checkpoints.writtenPurgedEnd(partitionDir.name()) >= end) return true;
        checkpoints.writeSoon(() -> {});
        return false;
    }

    /// Raises the purge point, and puts it into the next checkpoint even if it stays the same.
    void raiseTo(long end) {
        setEnd(Math.max(end, point.end()));
    }

    /// The offsets from `end` on will belong to other records, or are copied again.
    public void lowerTo(long end) {
        if (end < point.end()) setEnd(end);
    }

    private void setEnd(long end) {
        point = new PurgePoint(end, point.version());
        checkpoints.setPurgedEnd(partitionDir.name(), end);
    }

    /// Readers do not get the same tombstones and markers as before. The version is the time of that in nanoseconds,
    /// which no other log has.
    void nextVersion() {
        long nowNs = partitionDir.clock().monotonicNs();
        point = new PurgePoint(point.end(), Math.max(nowNs, point.version() + 1));
    }
}
