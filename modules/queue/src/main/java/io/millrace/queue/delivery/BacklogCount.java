package io.millrace.queue.delivery;

import io.millrace.model.DeliveryCounts;
import io.millrace.model.DeliveryStall;
import io.millrace.model.Promise;
import org.jspecify.annotations.Nullable;

/// Counts the unfinished records of a share group in a partition, for administrators. Belongs to the loop of the
/// partition.
///
/// Delayed records and views leave many offsets without a record, and records may have expired while no member
/// asked for them. In such topics it looks ahead first, so that neither is counted. What it does not get to in time
/// counts as ready, and the next count goes on from there. Other topics have such offsets from transactions and
/// redrives; there it only looks through a short backlog, in which they would be noticed.
final class BacklogCount {
    private static final long MAX_LOOKING_MS = 1_000;

    /// A backlog with so many offsets is looked through in any topic.
    private static final long SHORT_BACKLOG = 4_000;

    /// How many batches without a record it passes to find the oldest record.
    private static final int MAX_EMPTY_BATCHES = 16;

    private final DeliverySource source;
    private final LoadedSharePartition state;
    private final @Nullable DeliveryStall stall;
    private final long deadlineMs;

    BacklogCount(DeliverySource source, LoadedSharePartition state, @Nullable DeliveryStall stall) {
        this.source = source;
        this.state = state;
        this.stall = stall;
        this.deadlineMs = source.context().nowMs() + MAX_LOOKING_MS;
    }

    Promise<DeliveryCounts> run() {

        return lookAhead(-1).flatMap(_ -> findOldest(MAX_EMPTY_BATCHES)).map(this::counts);
    }

    /// @param lastFirst where the last read began
    private Promise<Boolean> lookAhead(long lastFirst) {
        state.endObsolete(source);
        var lookahead = state.lookahead();
        long first = lookahead.end();
        boolean isUseful =
                isWorthLooking() && first > lastFirst && first < source.endOffset() && lookahead.mayContinue();
        return isUseful && source.context().nowMs() < deadlineMs
                ? lookahead.advance().flatMap(_ -> lookAhead(first))
                : Promise.completed(true);
    }

    private boolean isWorthLooking() {
        return source.hasGaps()
                || source.settings().ttlMs() >= 0
                || state.records().unfinishedCount(source.endOffset()) <= SHORT_BACKLOG;
    }

    private Promise<Long> findOldest(int attempts) {
        long start = state.records().startOffset();
        if (attempts == 0 || start >= source.endOffset()) return Promise.completed(DeliveryCounts.NO_TIME);
        return new TraitsReader(source).readOne(start).flatMap(read -> {
            if (!(read instanceof TraitsReader.Found found)) return Promise.completed(DeliveryCounts.NO_TIME);
            if (!found.records().isEmpty()) return Promise.completed(found.firstTimeMs());
            state.records().skip(start, found.end());
            return findOldest(attempts - 1);
        });
    }

    private DeliveryCounts counts(long oldestMs) {
        var records = state.records();
        long inFlight = records.acquiredCount();
        long others = inFlight + records.pausedCount() + records.deadCount();
        long ready = Math.max(0, records.unfinishedCount(source.endOffset()) - others);
        return new DeliveryCounts(
                ready,
                inFlight,
                records.pausedCount(),
                records.deadCount(),
                oldestMs,
                stall,
                source.headers().ignored(),
                records.deleted());
    }
}
