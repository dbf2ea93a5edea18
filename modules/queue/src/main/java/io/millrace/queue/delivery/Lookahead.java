package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.DeliveryOrder;
import io.millrace.coordinator.delivery.InFlightRecords;
import io.millrace.coordinator.delivery.OrderedRecords;
import io.millrace.coordinator.delivery.RecordObserver;
import io.millrace.model.Promise;
import io.millrace.replica.Shards;
import org.jspecify.annotations.Nullable;

/// Looks at the records of a partition before they are delivered. Offsets without a record for the group are
/// finished then. If the order of deliveries depends on the records, [OrderedRecords] learns what it needs.
/// Belongs to the loop of the partition.
///
/// With priorities it looks at the whole backlog, otherwise until enough records are ready. It goes on in the
/// background, one read at a time, as far as [LookaheadMemory] allows.
final class Lookahead {
    /// So much may a group take even if other groups have all the memory.
    private static final long MIN_BYTES = 256 << 10;

    /// For how long deliveries by priority wait until the whole backlog is known: when it is read for the first
    /// time, and later, after a burst.
    private static final long FIRST_CATCH_UP_MS = 5_000;

    private static final long CATCH_UP_MS = 700;
    private static final long NOT_BEHIND = Long.MIN_VALUE;

    private final DeliverySource source;
    private final InFlightRecords records;
    private final Runnable onProgress;
    private @Nullable OrderedRecords ordered;

    /// The settings for which `ordered` was made.
    private DeliveryOrder order = DeliveryOrder.PLAIN;

    private long ttlMs = -1;
    private boolean holdsDelayed;

    /// Without `ordered`: the offsets without a record are known up to here.
    private long end;

    private Promise<AcquireResult> step = Promise.completed(AcquireResult.NOTHING);
    private long accountedBytes;
    private long behindSinceMs = NOT_BEHIND;
    private boolean hasCaughtUp;
    private boolean isClosed;

    /// @param onProgress runs after each read
    Lookahead(DeliverySource source, InFlightRecords records, Runnable onProgress) {
        this.source = source;
        this.records = records;
        this.onProgress = onProgress;
    }

    /// What the order of deliveries depends on; null if that is only the offset. Begins anew if the settings have
    /// changed.
    @Nullable
    OrderedRecords ordered() {
        var settings = source.settings();
        if (settings.order().equals(order) && settings.ttlMs() == ttlMs && settings.holdsDelayed() == holdsDelayed)
            return ordered;
        order = settings.order();
        ttlMs = settings.ttlMs();
        holdsDelayed = settings.holdsDelayed();
        records.setObserver(RecordObserver.NONE);
        ordered = settings.isOrdered() ? new OrderedRecords(records, order) : null;
        hasCaughtUp = false;
        account();
        return ordered;
    }

    /// Where it looks next.
    long end() {
        var known = ordered();
        return known == null ? records.nextUnfinished(Math.max(end, records.firstNewOffset())) : known.end();
    }

    /// Whether the size of the state and the memory allow to look further.
    boolean mayContinue() {
        var known = ordered();
        if (end() >= records.endOffset() && !records.mayExtend()) return false;
        return known == null
                || known.sizeBytes() < MIN_BYTES
                || (!records.isStoredAsBatches() && source.memory().hasRoom(known.sizeBytes()));
    }

    /// Whether further records should be looked at before `wanted` records are selected.
    ///
    /// @param target later records need not be
    boolean isBehind(long target, int wanted) {
        var known = ordered();
        return known != null
                && (order.byPriority() || known.readyCount() < wanted)
                && end() < Math.min(target, source.endOffset())
                && mayContinue();
    }

    /// Whether a member should wait, because the backlog may have records with a higher priority.
    boolean mustCatchUp(long target, long nowMs) {
        if (!order.byPriority() || !isBehind(target, 1)) return false;
        if (behindSinceMs == NOT_BEHIND) behindSinceMs = nowMs;
        return nowMs - behindSinceMs < (hasCaughtUp ? CATCH_UP_MS : FIRST_CATCH_UP_MS);
    }

    /// Looks at the next records, or waits for the read in progress. The result is [AcquireResult#NOTHING], or
    /// says why nothing could be read.
    Promise<AcquireResult> advance() {
        if (!step.isDone()) return step;
        source.endDeleted(records);
        var reading = ordered();
        long first = end();
        step = new TraitsReader(source).read(first).map(read -> onRead(read, reading, first));
        return step;
    }

    /// A member has found no record at an offset, although one was known. So compaction has removed it, and
    /// probably further records of its key, each of which would cost the member a request.
    void onMissing(long offset) {
        if (ordered() == null || !step.isDone()) return;
        step = new TraitsReader(source).read(offset).map(read -> onRead(read, null, offset));
    }

    /// @param reading gets the records; null if only the offsets without a record matter
    @SuppressWarnings("ReferenceEquality") // whether the settings have replaced it meanwhile
    private AcquireResult onRead(TraitsReader.Result read, @Nullable OrderedRecords reading, long first) {
        if (isClosed) return AcquireResult.NOTHING;
        return switch (read) {
            case TraitsReader.Missing(var result) -> result;
            case TraitsReader.Found found -> {
                if (reading == null) skipGaps(first, found);
                else if (reading == ordered()) reading.add(found.records(), found.end());
                account();
                Shards.execute(source.shard(), this::continueInBackground);
                yield AcquireResult.NOTHING;
            }
        };
    }

    private void skipGaps(long first, TraitsReader.Found found) {
        long next = first;
        for (var record : found.records()) {
            if (record.offset() > next) records.skip(next, record.offset());
            next = record.offset() + 1;
        }
        if (found.end() > next) records.skip(next, found.end());
        end = found.end();
    }

    private void continueInBackground() {
        if (isClosed) return;
        if (isBehind(Long.MAX_VALUE, source.settings().limits().maxRecordLocks())) {
            var _ = advance();
        } else {
            hasCaughtUp = true;
            behindSinceMs = NOT_BEHIND;
        }
        onProgress.run();
    }

    /// Tells the node how much memory the known records take now.
    void account() {
        long bytes = ordered == null || isClosed ? 0 : ordered.sizeBytes();
        source.memory().add(bytes - accountedBytes);
        accountedBytes = bytes;
    }

    /// Whether it would take long to learn again what is known.
    boolean isLarge() {
        return accountedBytes > MIN_BYTES;
    }

    void close() {
        isClosed = true;
        account();
    }
}
