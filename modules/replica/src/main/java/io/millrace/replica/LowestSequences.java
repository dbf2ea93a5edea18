package io.millrace.replica;

import io.millrace.model.record.OneTimeProducers;
import io.millrace.model.record.RecordBatch;
import java.util.LinkedHashMap;

/// The sequence numbers with which producers without state in the log must start. If the first batch of such a
/// producer was temporarily refused, the producer sends it again, and the batches it had sent behind it must not
/// be appended first (KIP-890).
///
/// Another node may have got the first batch. So a batch that starts in the middle of a sequence is refused once:
/// a producer retries in order, and thereby shows which batch is its oldest.
///
/// Keeps at most [#MAX_PRODUCERS] producers, those refused last.
final class LowestSequences {

    static final int MAX_PRODUCERS = 1_000;

    private record Lowest(short epoch, int sequence) {

        Lowest min(Lowest other) {
            if (epoch != other.epoch) return epoch > other.epoch ? this : other;
            return sequence <= other.sequence ? this : other;
        }
    }

    private final LinkedHashMap<Long, Lowest> refused = new LinkedHashMap<>();

    /// `batch` was temporarily refused.
    void onRefused(RecordBatch batch) {
        long producer = batch.producerId();
        if (OneTimeProducers.isOneTime(producer)) return; // it has no later batches in flight
        var lowest = new Lowest(batch.producerEpoch(), batch.baseSequence());
        var previous = refused.remove(producer);
        refused.put(producer, previous == null ? lowest : previous.min(lowest));
        if (refused.size() > MAX_PRODUCERS) refused.pollFirstEntry();
    }

    /// Whether no earlier batch of the same producer epoch has to be appended before `batch`.
    boolean mayBeNext(RecordBatch batch) {
        var lowest = refused.get(batch.producerId());
        return lowest == null || lowest.epoch() != batch.producerEpoch() || batch.baseSequence() <= lowest.sequence();
    }

    /// Whether the producer has shown that it has no unacknowledged batch before `batch`.
    boolean isOldestInFlight(RecordBatch batch) {
        return OneTimeProducers.isOneTime(batch.producerId())
                || new Lowest(batch.producerEpoch(), batch.baseSequence()).equals(refused.get(batch.producerId()));
    }

    boolean contains(long producer) {
        return refused.containsKey(producer);
    }

    /// The log has state of the producer.
    void remove(long producer) {
        refused.remove(producer);
    }

    /// Another leader may have appended the refused batches in the meantime.
    void clear() {
        refused.clear();
    }
}
