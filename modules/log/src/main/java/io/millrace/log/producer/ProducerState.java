package io.millrace.log.producer;

import io.millrace.model.OffsetRange;
import io.millrace.model.record.OneTimeProducers;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The state of one idempotent producer: its epoch, its open transaction, and its last batches of that epoch
/// (up to six), to detect duplicates.
final class ProducerState {

    /// The most batches that a producer may have in flight, and may retry.
    private static final int MAX_IN_FLIGHT = 5;

    /// One more than can be retried: it is the last batch again when a new leader truncates uncommitted ones.
    /// Compaction keeps the batches that are remembered here.
    private static final int MAX_BATCHES = MAX_IN_FLIGHT + 1;

    /// Stands for no offset and no epoch.
    static final int NONE = -1;

    /// More than half of all sequences cannot be told from those to come.
    private static final int MAX_CONSECUTIVE = 1 << 30;

    // The numbers of a batch. The first has the last sequence in its upper half, and the offset delta in the lower.
    private static final int SEQUENCES = 0;
    private static final int LAST_OFFSET = 1;
    private static final int TIMESTAMP_MS = 2;
    private static final int BATCH_FIELDS = 3;
    private static final long[] NO_BATCHES = {};

    /// The heap of a producer without batches, with its entry in a map.
    private static final int EMPTY_BYTES = 136;

    /// The heap of a producer with all its batches.
    static final int MAX_BYTES = EMPTY_BYTES + MAX_BATCHES * BATCH_FIELDS * Long.BYTES;

    final long producerId;
    private short epoch;
    private int coordinatorEpoch = NONE;
    private long txnFirstOffset = NONE;
    private long lastSeenNs;

    /// The largest timestamp of the last batch or marker, or [#NONE].
    private long lastTimestampMs = NONE;

    /// The remembered batches, oldest first, each as [#BATCH_FIELDS] numbers. Most producers have a single batch,
    /// so the array has no spare capacity.
    private long[] batches = NO_BATCHES;

    /// How many sequences up to the last one are known to have been appended in this epoch, without a gap.
    private int consecutive;

    ProducerState(long producerId, short epoch) {
        this.producerId = producerId;
        this.epoch = epoch;
    }

    /// Updates the state after a batch was appended. A transaction marker must have its record.
    void onAppended(RecordBatch batch, long nowNs) {
        if (batch.producerEpoch() != epoch) {
            epoch = batch.producerEpoch();
            batches = NO_BATCHES;
        }
        lastSeenNs = nowNs;
        lastTimestampMs = batch.maxTimestampMs();
        if (batch.isMarker()) {
            txnFirstOffset = NONE;
            var marker = TransactionMarker.parse(batch);
            if (marker != null) coordinatorEpoch = marker.coordinatorEpoch();
            return;
        }
        // compaction empties only batches of completed transactions, whose markers may already be deleted
        boolean beginsTransaction = batch.isTransactional() && txnFirstOffset == NONE && batch.recordCount() > 0;
        if (beginsTransaction) txnFirstOffset = batch.baseOffset();
        int offsetDelta = (int) (batch.lastOffset() - batch.baseOffset());
        addBatch(batch.lastSequence(), offsetDelta, batch.lastOffset(), batch.maxTimestampMs());
    }

    private void addBatch(int lastSequence, int offsetDelta, long lastOffset, long timestampMs) {
        boolean continues = count() > 0 && isNextSequence((lastSequence - offsetDelta) & Integer.MAX_VALUE);
        consecutive = (int) Math.min((continues ? consecutive : 0L) + offsetDelta + 1, MAX_CONSECUTIVE);
        if (count() < capacity()) batches = Arrays.copyOf(batches, batches.length + BATCH_FIELDS);
        else System.arraycopy(batches, BATCH_FIELDS, batches, 0, batches.length - BATCH_FIELDS);
        int newest = slot(1);
        batches[newest + SEQUENCES] = ((long) lastSequence << Integer.SIZE) | Integer.toUnsignedLong(offsetDelta);
        batches[newest + LAST_OFFSET] = lastOffset;
        batches[newest + TIMESTAMP_MS] = timestampMs;
    }

    /// Adds a batch from a snapshot. The batches of a producer come oldest first.
    void restore(ProducerSnapshot.Entry entry, long nowNs) {
        if (entry.epoch() != epoch) batches = NO_BATCHES;
        epoch = entry.epoch();
        coordinatorEpoch = entry.coordinatorEpoch();
        txnFirstOffset = entry.txnFirstOffset();
        lastSeenNs = nowNs;
        lastTimestampMs = entry.timestampMs();
        if (entry.lastSequence() < 0) return;
        addBatch(entry.lastSequence(), entry.offsetDelta(), entry.lastOffset(), entry.timestampMs());
    }

    /// The offsets of the batch if it is a retry of a remembered one; else null.
    ProducerStateTable.Check.@Nullable Duplicate findDuplicate(RecordBatch batch) {
        if (batch.producerEpoch() != epoch) return null;
        int first = batch.baseSequence();
        int last = batch.lastSequence();
        for (int i = 1; i <= Math.min(count(), MAX_IN_FLIGHT); i++) {
            int slot = slot(i);
            if (firstSequenceAt(slot) == first && lastSequenceAt(slot) == last) {
                var offsets = new OffsetRange(firstOffsetAt(slot), batches[slot + LAST_OFFSET] + 1);
                return new ProducerStateTable.Check.Duplicate(offsets, batches[slot + TIMESTAMP_MS]);
            }
        }
        return null;
    }

    /// Whether the batch was appended so long ago that its offsets are forgotten.
    ///
    /// A producer can retry it: while the old leader does not know that it has been replaced, it does not respond,
    /// and the producer sends many later batches to the new leader. That has the old ones, too.
    boolean isForgottenDuplicate(RecordBatch batch) {
        if (count() == 0 || batch.producerEpoch() != epoch) return false;
        int sinceEnd = distance(batch.lastSequence(), lastSequence());
        int sinceStart = distance(batch.baseSequence(), lastSequence()) + 1;
        return sinceEnd >= rememberedSequences(Math.min(count(), MAX_IN_FLIGHT))
                && sinceStart > sinceEnd
                && sinceStart <= consecutive;
    }

    /// How many sequences `to` is after `from`. They continue with 0 after the largest int.
    private static int distance(int from, int to) {
        return (to - from) & Integer.MAX_VALUE;
    }

    /// Whether `sequence` is the next one in this epoch. If only a transaction marker is known, the producer's
    /// records may have been deleted, and any sequence is accepted.
    boolean isNextSequence(int sequence) {
        if (count() == 0) return true;
        int last = lastSequence();
        return sequence == last + 1 || (sequence == 0 && last == Integer.MAX_VALUE);
    }

    short epoch() {
        return epoch;
    }

    /// The last sequence; -1 when nothing was appended in this epoch.
    int lastSequence() {
        return count() == 0 ? -1 : lastSequenceAt(slot(1));
    }

    /// The last offset of the newest batch; -1 when nothing was appended in this epoch.
    long lastOffset() {
        return count() == 0 ? -1 : batches[slot(1) + LAST_OFFSET];
    }

    /// The last offset of the oldest remembered batch; -1 when nothing was appended in this epoch.
    long oldestLastOffset() {
        return count() == 0 ? -1 : batches[slot(count()) + LAST_OFFSET];
    }

    /// The first offset of its open transaction, or [#NONE].
    long txnFirstOffset() {
        return txnFirstOffset;
    }

    /// Whether it has a transaction open in this epoch.
    boolean isInTransaction(short producerEpoch) {
        return txnFirstOffset != NONE && epoch == producerEpoch;
    }

    /// The epoch of the coordinator that wrote its last transaction marker, or [#NONE].
    int coordinatorEpoch() {
        return coordinatorEpoch;
    }

    long lastSeenNs() {
        return lastSeenNs;
    }

    ProducerView view() {
        return new ProducerView(producerId, epoch, lastSequence(), lastTimestampMs, coordinatorEpoch, txnFirstOffset);
    }

    /// Adds its snapshot entries, oldest batch first. A reader that keeps only one entry per producer, such as
    /// Kafka's, keeps the last, which has the complete state.
    ///
    /// @param lastSeenMs when this broker last received something from the producer, on the wall clock
    void addSnapshotEntries(Consumer<ProducerSnapshot.Entry> entries, long lastSeenMs) {
        if (hasForgottenBatches()) entries.accept(forgottenBatches());
        for (int i = count(); i > 1; i--) entries.accept(entry(slot(i), batches[slot(i) + TIMESTAMP_MS], -1));
        if (count() > 0) {
            entries.accept(entry(slot(1), lastSeenMs, txnFirstOffset));
        } else {
            entries.accept(new ProducerSnapshot.Entry(
                    producerId, epoch, -1, -1, 0, lastSeenMs, coordinatorEpoch, txnFirstOffset));
        }
    }

    int snapshotEntryCount() {
        return Math.max(1, count()) + (hasForgottenBatches() ? 1 : 0);
    }

    private boolean hasForgottenBatches() {
        return count() == MAX_BATCHES && consecutive > rememberedSequences(count());
    }

    /// Stands for all earlier batches of which only the sequences are known. A reader soon forgets it, because of
    /// the newer entries, and continues to count the sequences.
    private ProducerSnapshot.Entry forgottenBatches() {
        int oldest = slot(count());
        return new ProducerSnapshot.Entry(
                producerId,
                epoch,
                (firstSequenceAt(oldest) - 1) & Integer.MAX_VALUE,
                firstOffsetAt(oldest) - 1,
                consecutive - rememberedSequences(count()) - 1,
                batches[oldest + TIMESTAMP_MS],
                coordinatorEpoch,
                NONE);
    }

    /// How many sequences the last `batchCount` batches span.
    private int rememberedSequences(int batchCount) {
        return distance(firstSequenceAt(slot(batchCount)), lastSequence()) + 1;
    }

    private ProducerSnapshot.Entry entry(int slot, long timestampMs, long txnFirst) {
        return new ProducerSnapshot.Entry(
                producerId,
                epoch,
                lastSequenceAt(slot),
                batches[slot + LAST_OFFSET],
                offsetDeltaAt(slot),
                timestampMs,
                coordinatorEpoch,
                txnFirst);
    }

    /// What remains of it if it is evicted before it is idle.
    EvictedProducers asEvicted() {
        long maxTimestampMs = lastTimestampMs;
        for (int i = 1; i <= count(); i++) maxTimestampMs = Math.max(maxTimestampMs, batches[slot(i) + TIMESTAMP_MS]);
        return new EvictedProducers(producerId, maxTimestampMs, lastSeenNs);
    }

    /// The size to which it can grow, so that the batches of admitted producers never force an eviction.
    int heapBytes() {
        return EMPTY_BYTES + capacity() * BATCH_FIELDS * Long.BYTES;
    }

    private int capacity() {
        return OneTimeProducers.isOneTime(producerId) ? 1 : MAX_BATCHES;
    }

    private int count() {
        return batches.length / BATCH_FIELDS;
    }

    /// Where a batch begins in [#batches]; the newest has the age 1.
    private int slot(int age) {
        return batches.length - age * BATCH_FIELDS;
    }

    private int lastSequenceAt(int slot) {
        return (int) (batches[slot + SEQUENCES] >> Integer.SIZE);
    }

    private int offsetDeltaAt(int slot) {
        return (int) batches[slot + SEQUENCES];
    }

    private int firstSequenceAt(int slot) {
        return (lastSequenceAt(slot) - offsetDeltaAt(slot)) & Integer.MAX_VALUE;
    }

    private long firstOffsetAt(int slot) {
        return batches[slot + LAST_OFFSET] - offsetDeltaAt(slot);
    }
}
