package io.millrace.metadata.controller;

import java.util.Map;

/// How far the log of a replica goes, as its node reports it for a [ReplicaComparison].
///
/// @param lastEpoch     the leader epoch of the last record; -1 if there is none
/// @param highWatermark what the replica knows to be committed; more may be
/// @param isIntact      whether none of the records is known to be corrupt
/// @param readableEnd   before `endOffset` if the last records are corrupt or missing
/// @param epochEnds     where the leader epochs before `lastEpoch` end, as far as that is above the high watermark
public record LogPosition(
        long startOffset,
        long endOffset,
        int lastEpoch,
        long highWatermark,
        boolean isIntact,
        long readableEnd,
        Map<Integer, Long> epochEnds) {

    /// Of a log whose earlier epochs are known to be committed.
    public LogPosition(
            long startOffset, long endOffset, int lastEpoch, long highWatermark, boolean isIntact, long readableEnd) {
        this(startOffset, endOffset, lastEpoch, highWatermark, isIntact, readableEnd, Map.of());
    }

    /// Of a log whose last record can be read.
    public LogPosition(long startOffset, long endOffset, int lastEpoch, long highWatermark, boolean isIntact) {
        this(startOffset, endOffset, lastEpoch, highWatermark, isIntact, endOffset);
    }

    /// Of a replica whose log cannot be opened, for example because its disk is gone.
    public static final LogPosition UNAVAILABLE = new LogPosition(-1, -1, -1, -1, false);

    /// Whether this log makes a better leader: it has a later last epoch, or is longer with the same. A later start
    /// offset shows a deletion that the other log has missed.
    boolean isAheadOf(LogPosition other) {
        if (lastEpoch >= 0 && other.lastEpoch >= 0 && lastEpoch != other.lastEpoch) return lastEpoch > other.lastEpoch;
        if (hasMoreReadableThan(other)) return true;
        if (other.hasMoreReadableThan(this)) return false;
        if (endOffset != other.endOffset) return endOffset > other.endOffset;
        if (isIntact != other.isIntact) return isIntact;
        return startOffset > other.startOffset;
    }

    /// Whether this log, which is ahead, has all committed records of `other`. A later epoch does not show that: the
    /// next leader may have committed the records of `other` without writing any of its own.
    boolean covers(LogPosition other) {
        return lastEpoch <= other.lastEpoch
                || other.lastEpoch < 0
                || epochEnds.getOrDefault(other.lastEpoch, highWatermark) >= other.endOffset;
    }

    /// A log keeps its end offset when it loses its last records, so a shorter log may have more of them.
    private boolean hasMoreReadableThan(LogPosition other) {
        return isIntact && endOffset > other.readableEnd;
    }
}
