package io.millrace.log.producer;

import io.millrace.model.record.RecordBatch;
import java.time.Duration;

/// Upper bounds for the producers that a log had to evict while they could still retry. A leader refuses the
/// batches within these bounds until such retries have timed out, so it stores none of them twice.
///
/// @param maxId          producers with higher ids need not wait
/// @param maxTimestampMs of their batches. A replay sees all producers as active, and only this shows their age.
/// @param lastSeenNs     on the monotonic clock
record EvictedProducers(long maxId, long maxTimestampMs, long lastSeenNs) {

    EvictedProducers {
        maxId = Math.max(0, maxId); // a client can make up a negative id
    }

    /// Whether one of them may have sent `batch` before. A retry has the timestamp of its original, or a later
    /// timestamp if a node sets it.
    boolean mayHaveSent(RecordBatch batch, Duration retryTime) {
        return batch.producerId() <= maxId && batch.maxTimestampMs() - retryTime.toMillis() <= maxTimestampMs;
    }

    EvictedProducers merge(EvictedProducers other) {
        return new EvictedProducers(
                Math.max(maxId, other.maxId),
                Math.max(maxTimestampMs, other.maxTimestampMs),
                lastSeenNs - other.lastSeenNs > 0 ? lastSeenNs : other.lastSeenNs);
    }

    /// To other readers of a snapshot, this is a producer without batches, with an id that no client has.
    ProducerSnapshot.Entry toEntry(long lastSeenMs) {
        return new ProducerSnapshot.Entry(~maxId, (short) 0, -1, maxTimestampMs, 0, lastSeenMs, -1, -1);
    }

    /// The bounds that cover a batch of a snapshot, or the result of [#toEntry].
    static EvictedProducers of(ProducerSnapshot.Entry entry, long lastSeenNs) {
        return entry.isOfEvictedProducers()
                ? new EvictedProducers(~entry.producerId(), entry.lastOffset(), lastSeenNs)
                : new EvictedProducers(entry.producerId(), entry.timestampMs(), lastSeenNs);
    }
}
