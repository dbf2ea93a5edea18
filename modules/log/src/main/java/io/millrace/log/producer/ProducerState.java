package io.millrace.log.producer;

import io.millrace.model.OffsetRange;
import io.millrace.model.record.OneTimeProducers;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import java.util.List;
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

    final long producerId;
    private short epoch;
    private int coordinatorEpoch = NONE;
    private long txnFirstOffset = NONE;
    private long lastSeenNs;

    /// The largest timestamp of the last batch or marker, or [#NONE].
    private long lastTimestampMs = NONE;

    // A ring of batches; the newest lies before `next`.
    private final int[] firstSequences;
    private final int[] lastSequences;
    private final long[] firstOffsets;
    private final long[] lastOffsets;
    private final long[] timestampsMs;
    private int next;
    private int count;

    /// How many sequences up to the last one are known to have been appended in this epoch, without a gap.
    private int consecutive;

    ProducerState(long producerId, short epoch) {
        this.producerId = producerId;
        this.epoch = epoch;
        int capacity = OneTimeProducers.isOneTime(producerId) ? 1 : MAX_BATCHES;
        firstSequences = new int[capacity];
        lastSequences = new int[capacity];
        firstOffsets = new long[capacity];
        lastOffsets = new long[capacity];
        timestampsMs = new long[capacity];
    }

    /// Updates the state after a batch was appended. A transaction marker must have its record.
    void onAppended(RecordBatch batch, long nowNs) {
        if (batch.producerEpoch() != epoch) {
            epoch = batch.producerEpoch();
            count = 0;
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
        addBatch(
                batch.baseSequence(),
                batch.lastSequence(),
                batch.baseOffset(),
                batch.lastOffset(),
                batch.maxTimestampMs());
    }

    private void addBatch(int firstSequence, int lastSequence, long firstOffset, long lastOffset, long timestampMs) {
        int sequences = distance(firstSequence, lastSequence) + 1;
        boolean continues = count > 0 && isNextSequence(firstSequence);
        consecutive = continues ? Math.min(consecutive + sequences, MAX_CONSECUTIVE) : sequences;
        firstSequences[next] = firstSequence;
        lastSequences[next] = lastSequence;
        firstOffsets[next] = firstOffset;
        lastOffsets[next] = lastOffset;
        timestampsMs[next] = timestampMs;
        next = (next + 1) % firstSequences.length;
        if (count < firstSequences.length) count++;
    }

    /// Adds a batch from a snapshot. The batches of a producer come oldest first.
    void restore(ProducerSnapshot.Entry entry, long nowNs) {
        if (entry.epoch() != epoch) count = 0;
        epoch = entry.epoch();
        coordinatorEpoch = entry.coordinatorEpoch();
        txnFirstOffset = entry.txnFirstOffset();
        lastSeenNs = nowNs;
        lastTimestampMs = entry.timestampMs();
        if (entry.lastSequence() < 0) return;
        int firstSequence = (entry.lastSequence() - entry.offsetDelta()) & Integer.MAX_VALUE;
        long firstOffset = entry.lastOffset() - entry.offsetDelta();
        addBatch(firstSequence, entry.lastSequence(), firstOffset, entry.lastOffset(), entry.timestampMs());
    }

    /// The offsets of the batch if it is a retry of a remembered one; else null.
    ProducerStateTable.Check.@Nullable Duplicate findDuplicate(RecordBatch batch) {
        if (batch.producerEpoch() != epoch) return null;
        int first = batch.baseSequence();
        int last = batch.lastSequence();
        for (int i = 1; i <= Math.min(count, MAX_IN_FLIGHT); i++) {
            int slot = slot(i);
            if (firstSequences[slot] == first && lastSequences[slot] == last) {
                var offsets = new OffsetRange(firstOffsets[slot], lastOffsets[slot] + 1);
                return new ProducerStateTable.Check.Duplicate(offsets, timestampsMs[slot]);
            }
        }
        return null;
    }

    /// Whether the batch was appended so long ago that its offsets are forgotten.
    ///
    /// A producer can retry it: while the old leader does not know that it has been replaced, it does not respond,
    /// and the producer sends many later batches to the new leader. That has the old ones, too.
    boolean isForgottenDuplicate(RecordBatch batch) {
        if (count == 0 || batch.producerEpoch() != epoch) return false;
        int sinceEnd = distance(batch.lastSequence(), lastSequence());
        int sinceStart = distance(batch.baseSequence(), lastSequence()) + 1;
        return sinceEnd >= rememberedSequences(Math.min(count, MAX_IN_FLIGHT))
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
        if (count == 0) return true;
        int last = lastSequence();
        return sequence == last + 1 || (sequence == 0 && last == Integer.MAX_VALUE);
    }

    short epoch() {
        return epoch;
    }

    /// The last sequence; -1 when nothing was appended in this epoch.
    int lastSequence() {
        return count == 0 ? -1 : lastSequences[slot(1)];
    }

    /// The last offset of the newest batch; -1 when nothing was appended in this epoch.
    long lastOffset() {
        return count == 0 ? -1 : lastOffsets[slot(1)];
    }

    /// The last offset of the oldest remembered batch; -1 when nothing was appended in this epoch.
    long oldestLastOffset() {
        return count == 0 ? -1 : lastOffsets[slot(count)];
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
    void addSnapshotEntries(List<ProducerSnapshot.Entry> entries, long lastSeenMs) {
        if (count == MAX_BATCHES && consecutive > rememberedSequences(count)) entries.add(forgottenBatches());
        for (int i = count; i > 1; i--) entries.add(entry(slot(i), timestampsMs[slot(i)], -1));
        if (count > 0) {
            entries.add(entry(slot(1), lastSeenMs, txnFirstOffset));
        } else {
            entries.add(new ProducerSnapshot.Entry(
                    producerId, epoch, -1, -1, 0, lastSeenMs, coordinatorEpoch, txnFirstOffset));
        }
    }

    /// Stands for all earlier batches of which only the sequences are known. A reader soon forgets it, because of
    /// the newer entries, and continues to count the sequences.
    private ProducerSnapshot.Entry forgottenBatches() {
        int oldest = slot(count);
        return new ProducerSnapshot.Entry(
                producerId,
                epoch,
                (firstSequences[oldest] - 1) & Integer.MAX_VALUE,
                firstOffsets[oldest] - 1,
                consecutive - rememberedSequences(count) - 1,
                timestampsMs[oldest],
                coordinatorEpoch,
                NONE);
    }

    /// How many sequences the last `batches` batches span.
    private int rememberedSequences(int batches) {
        return distance(firstSequences[slot(batches)], lastSequence()) + 1;
    }

    private ProducerSnapshot.Entry entry(int slot, long timestampMs, long txnFirst) {
        int delta = (int) (lastOffsets[slot] - firstOffsets[slot]);
        return new ProducerSnapshot.Entry(
                producerId,
                epoch,
                lastSequences[slot],
                lastOffsets[slot],
                delta,
                timestampMs,
                coordinatorEpoch,
                txnFirst);
    }

    private int slot(int age) {
        return Math.floorMod(next - age, firstSequences.length);
    }
}
