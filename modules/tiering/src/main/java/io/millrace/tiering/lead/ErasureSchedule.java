package io.millrace.tiering.lead;

import io.millrace.logdir.LogSummary;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.model.ErasureDelay;
import io.millrace.replica.Replica;
import io.millrace.tiering.access.StoreAccess;
import java.util.concurrent.TimeUnit;

/// When the leader of a partition runs an [ObjectErasure], during one leader epoch.
///
/// It waits for the [ErasureDelay], and until the backups have the start offset. So a restore of the cluster brings
/// back no offsets without their records.
final class ErasureSchedule {

    private final StoreAccess access;

    /// The first object has no records before this offset.
    private long erasedEnd;

    /// The start offset that the next erasure is for, and when it was first seen.
    private long deletedEnd;

    private long sinceNs;

    ErasureSchedule(StoreAccess access) {
        this.access = access;
    }

    /// The time until the next erasure; [LogSummary#NEVER] if the first object has no deleted records. Compaction
    /// replaces the objects of a compacted topic, which an undo could not tell from an erasure.
    ///
    /// @param startOffset the records before it are not needed any more
    long dueInMs(Replica replica, ManifestSummary summary, long startOffset) {
        // an older release would undo the deletion with the erased object
        if (!access.image().level().includes(ClusterLevel.CHECKED_STORE_CLOCK)) return LogSummary.NEVER;
        long nowNs = access.nowNs();
        long cleanEnd = Math.max(erasedEnd, summary.offsets().first());
        if (startOffset <= cleanEnd
                || replica.tiers().logConfig().compaction().isEnabled()
                || !replica.tiers().isEnabled()) return LogSummary.NEVER;
        if (deletedEnd <= cleanEnd) {
            deletedEnd = startOffset;
            sinceNs = nowNs;
        }
        long waitMs = Math.max(
                access.config().lookback().toMillis(),
                ErasureDelay.forBytes(summary.oldest().bytes()));
        return waitMs - TimeUnit.NANOSECONDS.toMillis(nowNs - sinceNs);
    }

    /// The records before this offset are to be erased.
    long endOffset() {
        return deletedEnd;
    }

    void onErased(long endOffset) {
        erasedEnd = endOffset;
    }
}
