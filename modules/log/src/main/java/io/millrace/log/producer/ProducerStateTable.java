package io.millrace.log.producer;

import io.millrace.log.compaction.CleaningPlan;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.logdir.ProducerBudget;
import io.millrace.model.Clock;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.DelayProducers;
import io.millrace.model.record.OneTimeProducers;
import io.millrace.model.record.ProducerIdRanges;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The state of all idempotent and transactional producers of a log: detects duplicate and out-of-order
/// batches, and tracks open transactions.
///
/// Kafka's rules, per producer id: an older epoch is rejected; a newer one starts with sequence 0; within an
/// epoch sequences have no gaps; a retry of one of the last five batches is answered with its original offsets.
/// An unknown producer may start with any sequence, because it may have been forgotten; the leader makes sure
/// that no earlier batch is on its way. [RecentProducers] limits the memory.
///
/// The state includes appended batches that are not written yet.
public final class ProducerStateTable {

    /// What to do with a batch.
    public sealed interface Check {

        /// It is new, and has to be appended.
        record Fresh() implements Check {}

        /// It was appended before, at these offsets. `appendTimeMs` is the largest timestamp of the original
        /// batch, which is its append time if the topic uses `LogAppendTime`.
        record Duplicate(OffsetRange offsets, long appendTimeMs) implements Check {}

        /// It was appended before, but its offsets are forgotten: all that is known is that they are before
        /// `endOffset`.
        record ForgottenDuplicate(long endOffset) implements Check {}

        /// It is rejected.
        record Refused(Errors code, String reason) implements Check {}
    }

    private static final Check FRESH = new Check.Fresh();
    private static final long MAX_INACTIVE_MS = TimeUnit.DAYS.toMillis(3650);

    private final Clock clock;
    private final RecentProducers states;
    private final UnstableTransactions unstableTransactions = new UnstableTransactions();

    // see TransactionPosition
    private long markerEnd;
    private long committedEnd;

    private long firstTransactionOffset = Long.MAX_VALUE;

    /// A table that takes memory of `budget` until [#releaseBudget].
    public ProducerStateTable(Clock clock, ProducerBudget budget) {
        this.clock = clock;
        this.states = new RecentProducers(budget);
    }

    /// A temporary table for a replay. It knows all open transactions, but only the latest other producers.
    public ProducerStateTable(Clock clock) {
        this(clock, ProducerBudget.standalone(clock.monotonicNs()));
    }

    /// Checks whether `batch` is new, a duplicate or invalid. Does not change the state.
    public Check check(RecordBatch batch) {
        if (!batch.hasProducerId() || batch.isMarker()) return FRESH;
        var state = states.find(batch.producerId());
        if (state == null) return FRESH;

        var duplicate = state.findDuplicate(batch);
        if (duplicate != null) return duplicate;
        if (batch.producerEpoch() < state.epoch()) {
            return new Check.Refused(
                    Errors.INVALID_PRODUCER_EPOCH,
                    "producer %d has epoch %d, but the batch has the older epoch %d"
                            .formatted(batch.producerId(), state.epoch(), batch.producerEpoch()));
        }
        if (!batch.isTransactional() && state.isInTransaction(batch.producerEpoch())) {
            return new Check.Refused(
                    Errors.INVALID_TXN_STATE,
                    "producer %d has an open transaction, but the batch is not transactional"
                            .formatted(batch.producerId()));
        }
        boolean isNext = batch.producerEpoch() > state.epoch()
                ? batch.baseSequence() == 0
                : state.isNextSequence(batch.baseSequence());
        if (isNext) return FRESH;
        if (state.isForgottenDuplicate(batch)) return new Check.ForgottenDuplicate(state.oldestLastOffset() + 1);
        return new Check.Refused(
                Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                "the last batch of producer %d ended with sequence %d in epoch %d, this one starts with %d in epoch %d"
                        .formatted(
                                batch.producerId(),
                                state.lastSequence(),
                                state.epoch(),
                                batch.baseSequence(),
                                batch.producerEpoch()));
    }

    /// Whether `batch` continues a sequence of which nothing is known, so that [#check] cannot detect a gap.
    public boolean lacksPredecessor(RecordBatch batch) {
        if (!batch.hasProducerId() || batch.baseSequence() <= 0) return false;
        var state = states.find(batch.producerId());
        return state == null || state.lastSequence() < 0;
    }

    /// Whether `batch` would add a producer.
    public boolean isOfNewProducer(RecordBatch batch) {
        return batch.hasProducerId() && states.find(batch.producerId()) == null;
    }

    /// Whether the batch of an unknown producer may be in the log already, see [EvictedProducers]. The original of
    /// a transactional batch would have opened a transaction, which prevents the eviction.
    public boolean mayBeRetryOfEvicted(RecordBatch batch) {
        return !batch.isTransactional() && states.mayBeRetryOfEvicted(batch, clock.monotonicNs());
    }

    /// Asks for the memory for another producer.
    public boolean tryAdmit() {
        return states.tryAdmit(clock.monotonicNs());
    }

    /// All known producers, in no particular order.
    public List<ProducerView> activeProducers() {
        return states.stream().map(ProducerState::view).toList();
    }

    /// The batches that each known producer may retry, by producer id.
    public Map<Long, CleaningPlan.RetriableBatches> retriableBatches() {
        var batches = new HashMap<Long, CleaningPlan.RetriableBatches>();
        states.stream()
                .forEach(state -> batches.put(
                        state.producerId,
                        new CleaningPlan.RetriableBatches(
                                state.oldestLastOffset(), state.lastOffset(), state.epoch())));
        return batches;
    }

    /// Updates the state after a batch was appended. Batches without a producer id are ignored. A control batch
    /// must have its record.
    ///
    /// @return the transaction that this batch aborted, if any
    public @Nullable AbortedTransaction onAppended(RecordBatch batch, long nowNs) {
        if (!batch.hasProducerId()) {
            if (TransactionMarker.isProducerReset(batch))
                states.forgetIf(state -> ProducerIdRanges.isShared(state.producerId));
            return null;
        }
        var state = states.find(batch.producerId());
        boolean isNew = state == null;
        if (state == null) state = new ProducerState(batch.producerId(), batch.producerEpoch());
        long oldTxnFirstOffset = state.txnFirstOffset();
        if (batch.isTransactional() || batch.isMarker())
            firstTransactionOffset = Math.min(firstTransactionOffset, batch.baseOffset());
        if (batch.isMarker()) onMarker(batch, state);
        state.onAppended(batch, nowNs);
        put(state, isNew);
        if (state.txnFirstOffset() == oldTxnFirstOffset) return null;
        if (oldTxnFirstOffset != ProducerState.NONE) return onTransactionEnded(oldTxnFirstOffset, batch);
        unstableTransactions.onBegin(state.txnFirstOffset());
        return null;
    }

    private void onMarker(RecordBatch control, ProducerState before) {
        markerEnd = control.endOffset();
        var marker = TransactionMarker.parse(control);
        if (marker != null && marker.isCommit()) committedEnd = Math.max(committedEnd, before.lastOffset() + 1);
    }

    private void put(ProducerState state, boolean isNew) {
        states.put(state, isNew);
        if (isNew) states.evict(Long.MAX_VALUE, clock.monotonicNs());
    }

    private @Nullable AbortedTransaction onTransactionEnded(long firstOffset, RecordBatch control) {
        unstableTransactions.onEnd(firstOffset, control.lastOffset());
        var marker = TransactionMarker.parse(control);
        if (marker == null || marker.isCommit()) return null;
        long stableOffset = Math.min(unstableTransactions.firstOpen(), control.endOffset());
        return new AbortedTransaction(control.producerId(), firstOffset, control.lastOffset(), stableOffset);
    }

    /// The first offset of the first transaction that is open, or whose marker is not committed;
    /// `Long.MAX_VALUE` when there is none. The last stable offset is based on it.
    ///
    /// @param highWatermark of the partition
    public long firstUnstableOffset(long highWatermark) {
        return unstableTransactions.firstUnstable(highWatermark);
    }

    /// Takes over the recently completed transactions of `other`.
    public void copyCompletedTransactions(ProducerStateTable other) {
        unstableTransactions.copyCompleted(other.unstableTransactions);
    }

    /// The state of a producer; null when it is unknown.
    public @Nullable ProducerView find(long producerId) {
        var state = states.find(producerId);
        return state == null ? null : state.view();
    }

    /// Whether a transaction of this producer is open in this epoch.
    public boolean isInTransaction(long producerId, short epoch) {
        var state = states.find(producerId);
        return state != null && state.isInTransaction(epoch);
    }

    /// Where the transactions stand now.
    public TransactionPosition position(long highWatermark, long lastStableOffset) {
        var open = new TreeMap<Long, Long>();
        if (hasOpenTransactions())
            states.stream()
                    .filter(state -> state.txnFirstOffset() != ProducerState.NONE)
                    .forEach(state -> open.put(state.producerId, state.txnFirstOffset()));
        return new TransactionPosition(highWatermark, lastStableOffset, markerEnd, committedEnd, open);
    }

    /// No transaction of a known producer begins before this offset; `Long.MAX_VALUE` if there has been none.
    public long firstTransactionOffset() {
        return firstTransactionOffset;
    }

    /// False if no transaction has ended, or only those of producers that had expired when the log was opened.
    public boolean hasMarkers() {
        return markerEnd > 0;
    }

    /// Null if no producer of delayed records is known.
    public @Nullable LastDelivery lastDelivery() {
        return states.stream()
                .filter(state -> DelayProducers.isDelayProducer(state.producerId))
                .max(Comparator.comparingLong(ProducerState::lastOffset))
                .map(state -> new LastDelivery(state.producerId, state.lastSequence(), state.lastOffset() + 1))
                .orElse(null);
    }

    public boolean hasOpenTransactions() {
        return unstableTransactions.firstOpen() != UnstableTransactions.NONE;
    }

    /// Whether any known producer has or had a transaction.
    public boolean hasTransactions() {
        return states.stream()
                .anyMatch(state ->
                        state.coordinatorEpoch() != ProducerState.NONE || state.txnFirstOffset() != ProducerState.NONE);
    }

    /// Removes the producers that have been inactive longest: after `inactiveMs`, or earlier if memory is short.
    /// Unlike [#expire], it does not visit the others.
    public void evict(long inactiveMs) {
        states.evict(TimeUnit.MILLISECONDS.toNanos(inactiveMs), clock.monotonicNs());
    }

    /// Removes producers that were inactive for `inactiveMs` or longer and have no open transaction, and
    /// [OneTimeProducers] after their own time.
    public void expire(long inactiveMs) {
        long nowNs = clock.monotonicNs();
        long oneTimeMs = Math.min(inactiveMs, OneTimeProducers.EXPIRATION.toMillis());
        states.forgetIf(state -> {
            long limitMs = OneTimeProducers.isOneTime(state.producerId) ? oneTimeMs : inactiveMs;
            return TimeUnit.NANOSECONDS.toMillis(nowNs - state.lastSeenNs()) >= limitMs;
        });
    }

    /// Returns the memory to the budget, because the log is closed. The table can still be read.
    public void releaseBudget() {
        states.releaseBudget();
    }

    void clear() {
        states.clear();
        unstableTransactions.resetTo(0, List.of());
        markerEnd = 0;
        committedEnd = 0;
        firstTransactionOffset = Long.MAX_VALUE;
    }

    public List<ProducerSnapshot.Entry> toSnapshot() {
        var entries = new ArrayList<ProducerSnapshot.Entry>();
        addSnapshotEntries(entries::add);
        return entries;
    }

    /// The content of a snapshot file.
    public ByteBuffer encodeSnapshot() {
        int count = states.stream().mapToInt(ProducerState::snapshotEntryCount).sum();
        return ProducerSnapshot.encode(count + states.evicted().size(), this::addSnapshotEntries);
    }

    private void addSnapshotEntries(Consumer<ProducerSnapshot.Entry> entries) {
        long nowNs = clock.monotonicNs();
        long nowMs = clock.wallMs();
        for (var bounds : states.evicted())
            entries.accept(bounds.toEntry(nowMs - TimeUnit.NANOSECONDS.toMillis(nowNs - bounds.lastSeenNs())));
        states.stream()
                .forEachOrdered(state -> state.addSnapshotEntries(
                        entries, nowMs - TimeUnit.NANOSECONDS.toMillis(nowNs - state.lastSeenNs())));
    }

    /// Replaces the state by that of a snapshot. The producer that was active last is treated as last seen at
    /// `lastNs`, and the others as much earlier as they were in the snapshot. So later changes of the wall
    /// clock do not matter.
    ///
    /// @param offset the offset of the snapshot
    /// @param lastNs on the monotonic clock
    public void restore(List<ProducerSnapshot.Entry> entries, long offset, long lastNs) {
        states.clear();
        int[] lastEntries = ProducerSnapshot.lastEntriesByTime(entries);
        long newestMs = entries.isEmpty()
                ? 0
                : entries.get(lastEntries[lastEntries.length - 1]).timestampMs();
        for (int index : lastEntries) {
            var last = entries.get(index);
            long earlierMs = Math.clamp(newestMs - last.timestampMs(), 0, MAX_INACTIVE_MS);
            long lastSeenNs = lastNs - TimeUnit.MILLISECONDS.toNanos(earlierMs);
            if (last.isOfEvictedProducers()) {
                states.addEvicted(EvictedProducers.of(last, lastSeenNs));
                continue;
            }
            var state = new ProducerState(last.producerId(), last.epoch());
            for (var entry : ProducerSnapshot.entriesOfProducer(entries, index)) state.restore(entry, lastSeenNs);
            put(state, true);
        }
        markerEnd = hasTransactions() ? offset : 0;
        committedEnd = markerEnd;
        firstTransactionOffset = hasMarkers() ? 0 : Long.MAX_VALUE;
        unstableTransactions.resetTo(
                offset,
                states.stream()
                        .map(ProducerState::txnFirstOffset)
                        .filter(first -> first != ProducerState.NONE)
                        .toList());
    }
}
