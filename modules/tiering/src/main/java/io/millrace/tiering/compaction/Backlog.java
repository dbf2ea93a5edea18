package io.millrace.tiering.compaction;

import io.millrace.log.config.CompactionConfig;
import io.millrace.tiering.format.RemoteObject;

/// How far the objects of a partition could be compacted, and whether that is due. Collects the objects in order.
final class Backlog {

    private final CompactionConfig config;
    private final long compactedEnd;
    private final long limitOffset;
    private final long nowMs;
    private long endOffset;
    private long cleanBytes;
    private long dirtyBytes;
    private boolean isOverdue;
    private boolean isComplete;

    /// @param limitOffset only objects before it may be compacted
    Backlog(CompactionConfig config, long compactedEnd, long limitOffset, long nowMs) {
        this.config = config;
        this.compactedEnd = compactedEnd;
        this.limitOffset = limitOffset;
        this.nowMs = nowMs;
    }

    void add(RemoteObject object) {
        var times = object.times();
        if (object.offsets().end() <= compactedEnd) {
            cleanBytes += object.recordBytes();
            isOverdue |= times.purgeMs() <= nowMs;
        } else {
            isComplete = object.offsets().end() > limitOffset || nowMs - times.lastAppendMs() < config.minLagMs();
            if (isComplete) return;
            dirtyBytes += object.recordBytes();
            isOverdue |= nowMs - times.firstAppendMs() > config.maxLagMs() || times.purgeMs() <= nowMs;
        }
        endOffset = object.offsets().end();
    }

    /// Whether no further object may be compacted.
    boolean isComplete() {
        return isComplete;
    }

    boolean isDue() {
        return isOverdue || isDirtyEnough(config, dirtyBytes, cleanBytes + dirtyBytes);
    }

    static boolean isDirtyEnough(CompactionConfig config, long dirtyBytes, long totalBytes) {
        return dirtyBytes > 0 && dirtyBytes > config.minDirtyRatio() * totalBytes;
    }

    /// The end of the last object that may be compacted.
    long endOffset() {
        return endOffset;
    }
}
