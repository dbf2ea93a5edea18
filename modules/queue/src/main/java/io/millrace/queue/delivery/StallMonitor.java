package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.DeliveryLimits;
import io.millrace.model.DeliveryStall;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out what keeps a share group from going on in a partition, and reports it in the log and as a metric.
/// Belongs to the loop of the partition.
final class StallMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(StallMonitor.class);

    /// Limits are reached for moments all the time. They count when nothing was delivered for this long.
    private static final long PATIENCE_MS = 5_000;

    private final DeliverySource source;
    private final SplitWait splits;
    private final DeliveryMetrics metrics;

    /// What holds the group up at the moment, and since when nothing was delivered meanwhile.
    private @Nullable DeliveryStall suspected;

    private long suspectedSinceMs;
    private @Nullable DeliveryStall reported;

    /// What the last read has found.
    private boolean isUnreadable;

    private boolean isAtOpenTransaction;

    StallMonitor(DeliverySource source, SplitWait splits, DeliveryMetrics metrics) {
        this.source = source;
        this.splits = splits;
        this.metrics = metrics;
    }

    void onRead(AcquireResult result) {
        if (result instanceof AcquireResult.Acquired) suspected = null;
        isUnreadable = result instanceof AcquireResult.Refused(var code)
                && (code == Errors.CORRUPT_MESSAGE || code == Errors.KAFKA_STORAGE_ERROR);
        isAtOpenTransaction = result.equals(RedrivenRecords.UNDECIDED);
    }

    /// Null if nothing holds the group up.
    @Nullable
    DeliveryStall stall() {
        return reported;
    }

    /// Called every second.
    ///
    /// @param state null while it is being read
    /// @param limits the widest that a member may have
    void check(@Nullable LoadedSharePartition state, DeliveryLimits limits) {
        long nowMs = source.context().nowMs();
        var cause = state == null ? DeliveryStall.STATE : cause(state, limits);
        if (cause != suspected) suspectedSinceMs = nowMs;
        suspected = cause;
        if (state != null && state.writer().isFailing()) report(DeliveryStall.STATE);
        else if (state != null && state.deadLetters().isFailing()) report(DeliveryStall.DEAD_LETTERS);
        else report(nowMs - suspectedSinceMs >= PATIENCE_MS ? cause : null);
    }

    private @Nullable DeliveryStall cause(LoadedSharePartition state, DeliveryLimits limits) {
        var records = state.records();
        var partition = source.partition();
        long firstNew = records.firstNewOffset();
        if (source.settings().isPaused()) return null;
        if (isUnreadable) return DeliveryStall.UNREADABLE;
        if (firstNew >= partition.highWatermark()) return null;
        if (splits.isHolding()) return DeliveryStall.SPLIT;
        if (records.freeLocks(limits) <= 0) return DeliveryStall.LOCKS;
        boolean hasOpenTransaction = partition.lastStableOffset() < partition.highWatermark();
        if (isAtOpenTransaction && hasOpenTransaction) return DeliveryStall.OPEN_TRANSACTION;
        if (state.hasAvailable(source, limits)) return null;
        if (!records.mayExtend()) return DeliveryStall.TOO_MANY_RETRIES;
        long next = state.lookahead().end();
        if (source.hasRecordsFrom(next)) return state.lookahead().mayContinue() ? null : DeliveryStall.LOOKAHEAD;
        return source.endOffset() < partition.highWatermark() ? DeliveryStall.OPEN_TRANSACTION : null;
    }

    private void report(@Nullable DeliveryStall stall) {
        if (stall == reported) return;
        var key = source.key();
        if (reported != null) metrics.removeStall(key, source.topic(), reported);
        reported = stall;
        if (stall == null) return;
        metrics.addStall(key, source.topic(), stall);
        LOG.warn(
                "share group {} is held up in partition {}-{}, because {}. {}",
                key.group(),
                source.topic(),
                key.partition(),
                stall.cause(),
                stall.advice());
    }

    void close() {
        report(null);
    }
}
