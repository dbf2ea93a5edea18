package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.DeliveryLimits;
import io.millrace.coordinator.delivery.InFlightRecords;
import org.jspecify.annotations.Nullable;

/// Divides the record locks of a partition between the members of a share group. Belongs to the loop of the partition.
///
/// A member gets its part of the locks of all its partitions, from as few partitions as possible: each costs a read and
/// a write. Without such parts, a quick member could have all records, and the others would have nothing to do.
final class LockShares {
    /// After all locks were taken for so long, members without records may exceed a limit that is not strict: the
    /// member that has the locks may hang.
    static final long EXCESS_AFTER_MS = 100;

    /// They may exceed it up to this factor.
    private static final int MAX_EXCESS = 4;

    private final DeliverySource source;

    /// When a member last found a free lock.
    private long lastFreeMs;

    LockShares(DeliverySource source) {
        this.source = source;
        this.lastFreeMs = source.context().nowMs();
    }

    /// How many records a request may still get here.
    int countFor(AcquireRequest request, int members) {
        var settings = source.settings();
        long locks = settings.limits().maxRecordLocks();
        if (settings.isLockLimitStrict()) return (int) Math.ceilDiv(locks, members);
        return Math.clamp(Math.ceilDiv(locks * request.partitions(), members) - request.taken(), 0, (int) locks);
    }

    /// The limits for a member; null if it has to wait for [#EXCESS_AFTER_MS].
    @Nullable
    DeliveryLimits limitsFor(String member, int members, InFlightRecords records) {
        var settings = source.settings();
        var limits = settings.limits();
        long nowMs = source.context().nowMs();
        if (records.freeLocks(limits) > 0) lastFreeMs = nowMs;
        if (records.freeLocks(limits) > 0 || settings.isLockLimitStrict() || records.hasAny(member)) return limits;
        if (nowMs - lastFreeMs < EXCESS_AFTER_MS) return null;
        long locks = records.acquiredCount() + Math.ceilDiv(limits.maxRecordLocks(), members);
        return limits.withMaxRecordLocks((int) Math.min(widestLimits().maxRecordLocks(), locks));
    }

    /// No member gets wider limits.
    DeliveryLimits widestLimits() {
        var settings = source.settings();
        var limits = settings.limits();
        return settings.isLockLimitStrict() ? limits : limits.withMaxRecordLocks(MAX_EXCESS * limits.maxRecordLocks());
    }
}
