package io.millrace.replica.append;

import io.millrace.model.record.OneTimeProducers;
import io.millrace.model.record.RecordBatch;
import java.util.LinkedHashMap;

/// The sequence numbers with which producers must go on. If a batch was temporarily refused, the producer sends it
/// again. The batches that it had sent behind it must not be appended first, which only this class can tell for a
/// producer without state in the log (KIP-890).
///
/// Another node may have got the first batch. So a batch that starts in the middle of a sequence is refused once:
/// a producer retries in order, and thereby shows which batch is its oldest.
///
/// Keeps at most [#MAX_PRODUCERS] producers, those refused last.
public final class LowestSequences {

    static final int MAX_PRODUCERS = 1_000;

    private static final int NONE = Integer.MAX_VALUE;

    /// @param next the lowest later sequence that has had to wait since the last refusal, or [#NONE]
    private record Lowest(short epoch, int sequence, int next) {

        Lowest(RecordBatch batch) {
            this(batch.producerEpoch(), batch.baseSequence(), NONE);
        }

        Lowest min(Lowest other) {
            if (epoch != other.epoch) return epoch > other.epoch ? this : other;
            return sequence < other.sequence ? this : other;
        }
    }

    private final LinkedHashMap<Long, Lowest> refused = new LinkedHashMap<>();

    /// `batch` was temporarily refused.
    public void onRefused(RecordBatch batch) {
        long producer = batch.producerId();
        if (OneTimeProducers.isOneTime(producer)) return; // it has no later batches in flight
        var lowest = new Lowest(batch);
        var previous = refused.remove(producer);
        refused.put(producer, previous == null ? lowest : previous.min(lowest));
        if (refused.size() > MAX_PRODUCERS) refused.pollFirstEntry();
    }

    /// Whether no earlier batch of the same producer epoch has to be appended before `batch`.
    public boolean mayBeNext(RecordBatch batch) {
        var lowest = refused.get(batch.producerId());
        return lowest == null || lowest.epoch() != batch.producerEpoch() || batch.baseSequence() <= lowest.sequence();
    }

    /// Whether the producer has shown that it has no unacknowledged batch before `batch`.
    public boolean isOldestInFlight(RecordBatch batch) {
        if (OneTimeProducers.isOneTime(batch.producerId())) return true;
        var lowest = refused.get(batch.producerId());
        return lowest != null && lowest.epoch() == batch.producerEpoch() && lowest.sequence() == batch.baseSequence();
    }

    /// `batch` was refused because it may not be next. If it is retried without the earlier batch, the producer
    /// has given that up, or it was a late duplicate; then `batch` takes its place.
    public void onEarly(RecordBatch batch) {
        refused.computeIfPresent(
                batch.producerId(),
                (_, lowest) -> batch.baseSequence() == lowest.next()
                        ? new Lowest(batch)
                        : new Lowest(lowest.epoch(), lowest.sequence(), Math.min(lowest.next(), batch.baseSequence())));
    }

    public boolean contains(long producer) {
        return refused.containsKey(producer);
    }

    /// A batch of the producer was appended.
    public void remove(long producer) {
        refused.remove(producer);
    }

    /// Another leader may have appended the refused batches in the meantime.
    public void clear() {
        refused.clear();
    }

    public boolean isEmpty() {
        return refused.isEmpty();
    }
}
