package io.millrace.client.produce;

import io.millrace.model.record.OneTimeProducers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.Uuid;

/// The idempotent producers with which this node writes. The leader of a partition recognizes their batches, so that a
/// batch can be sent again when the outcome of an earlier attempt is not known.
///
/// A producer has one batch in flight, and writes the next one when that is committed. So a partition has to remember
/// as many producers as requests write to it at once. Any thread may use this.
public final class IdempotentProducers {

    /// Of all partitions together. At the limit, those of the partition that was not written for the longest time are
    /// forgotten.
    private static final int MAX_IDLE = 20_000;

    /// Then a new producer takes over, so that the sequences of a batch never begin again with 0.
    private static final int MAX_SEQUENCE = 1 << 30;

    record Partition(Uuid topic, int index) {}

    /// @param sequence of the first message of its next batch
    record Producer(long id, int sequence) {}

    /// Producers without a batch in flight, the last used one last. Guarded by itself, as `idleCount`.
    private final Map<Partition, Deque<Producer>> idle = new LinkedHashMap<>(16, 0.75f, true);

    private int idleCount;

    /// A producer for the next batch to a partition.
    Producer take(Partition partition) {
        synchronized (idle) {
            var producers = idle.get(partition);
            if (producers != null) {
                var producer = producers.removeLast();
                if (producers.isEmpty()) idle.remove(partition);
                idleCount--;
                return producer;
            }
        }
        return newProducer();
    }

    private static Producer newProducer() {
        return new Producer(OneTimeProducers.id(ThreadLocalRandom.current().nextLong()), 0);
    }

    /// A new producer for the next batch to a partition that has lost records. The idle ones are forgotten: the
    /// partition would refuse their batches, too.
    Producer replaceAll(Partition partition) {
        synchronized (idle) {
            var lost = idle.remove(partition);
            if (lost != null) idleCount -= lost.size();
        }
        return newProducer();
    }

    /// The batch of a producer is committed. If that is not certain, the producer must not be used again.
    void release(Partition partition, Producer producer, int messages) {
        if (producer.sequence > MAX_SEQUENCE - messages) return;
        synchronized (idle) {
            idle.computeIfAbsent(partition, _ -> new ArrayDeque<>(1))
                    .addLast(new Producer(producer.id, producer.sequence + messages));
            idleCount++;
            while (idleCount > MAX_IDLE) {
                var oldest = idle.values().iterator();
                idleCount -= oldest.next().size();
                oldest.remove();
            }
        }
    }
}
