package io.millrace.client.produce;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.model.RateLimit;
import io.millrace.model.record.OneTimeProducers;
import java.time.Duration;

/// Limits how many batches with an [IdempotencyKey] this node writes, because the replicas of their partitions
/// keep each of them in memory for a while. All of them take up to an eighth of the heap of a node. Any thread
/// may use it.
public final class RecognizedBatches {

    /// What a partition needs for one: the state of a producer with its entry in a map.
    private static final int BYTES = 300;

    /// Partitions look for expired producers only now and then.
    private static final Duration MAX_LIFE = OneTimeProducers.EXPIRATION.plusMinutes(5);

    private final RateLimit limit;
    private long usedUntilNs;

    /// @param heapBytes the size of the heap of each node
    public RecognizedBatches(long heapBytes, long nowNs) {
        // half of them may come at once, and as many during the life of the first ones
        double atOnce = heapBytes / 8.0 / BYTES / 2;
        this.limit = new RateLimit(atOnce / MAX_LIFE.toSeconds(), MAX_LIFE, MAX_LIFE);
        this.usedUntilNs = limit.unusedUntilNs(nowNs);
    }

    /// Counts batches that are about to be written.
    ///
    /// @param nodes how many nodes write with the same limit: all of their batches can be on the same replicas
    /// @throws ClientException when there are too many at the moment
    synchronized void add(int batches, int nodes, long nowNs) throws ClientException {
        if (RateLimit.excessNs(usedUntilNs, nowNs) > 0) throw new ClientException(new Failure.TooManyKeys());
        usedUntilNs = limit.use(usedUntilNs, (double) batches * nodes, nowNs);
    }
}
