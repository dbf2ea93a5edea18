package io.millrace.acceptance;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.PartitionMemory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the sizes by which partitions are admitted and planned with the live heap of real nodes.
@MillraceOnly("Kafka admits any number of partitions")
@Tag("full")
@Tag("cluster")
@Weight(3)
class PartitionMemoryScenario {

    private static final int PARTITIONS = 200;

    /// Enough to fill the buffers of a partition. Each batch gets an entry in the indexes, as if it had 4 KB.
    private static final int RECORDS = 300;

    private static final int RECORDS_PER_TRANSACTION = 30;

    /// So large that each record gets a batch of its own.
    private static final String VALUE = "x".repeat(50);

    /// What the budget `producers` counts for the producer in each partition.
    private static final int PRODUCER_BYTES = 290;

    @Test
    void aReplicaTakesNoMoreThanIsAssumedAfterTransactionsAndReads() {
        var settings = Map.of(
                "cluster.session.timeout.ms", "60000",
                "partition.idle.ms", "600000");
        try (var cluster = Cluster.start(3, new Millrace(), settings)) {
            var node = cluster.node(1);
            use(cluster, "first", PARTITIONS / 8);
            var before = LiveHeap.of(node);
            use(cluster, "busy", PARTITIONS);

            long assumed = PartitionMemory.ACTIVE_REPLICA_BYTES + PartitionMemory.METADATA_BYTES + PRODUCER_BYTES;
            // what the last reads and writes have used is freed within seconds
            Await.until("a replica takes at most " + assumed + " bytes", Duration.ofMinutes(1), () -> {
                var each = LiveHeap.of(node).growthPer(PARTITIONS, before);
                System.out.println("a replica takes " + each);
                return each.bytes() <= assumed;
            });
        }
    }

    private static void use(Cluster cluster, String topic, int partitions) {
        try (var admin = cluster.node(1).admin()) {
            // a leader takes more than a follower
            var replicas = IntStream.range(0, partitions).boxed().collect(toMap(index -> index, _ -> List.of(1, 2, 3)));
            var created = new NewTopic(topic, replicas).configs(Map.of("index.interval.bytes", "0"));
            TestTopics.get(admin.createTopics(List.of(created)).all());
        }
        long timeMs = System.currentTimeMillis();
        try (var producer = cluster.node(1).producer(Map.of("transactional.id", "writer", "batch.size", 1))) {
            producer.initTransactions();
            for (int first = 0; first < RECORDS; first += RECORDS_PER_TRANSACTION) {
                producer.beginTransaction();
                for (int record = first; record < first + RECORDS_PER_TRANSACTION; record++)
                    for (int partition = 0; partition < partitions; partition++)
                        producer.send(new ProducerRecord<>(topic, partition, timeMs + record, null, VALUE));
                producer.flush();
                if (first == 0) producer.commitTransaction();
                else producer.abortTransaction();
            }
        }
        assertEquals(
                partitions * RECORDS_PER_TRANSACTION,
                TestTopics.readCommitted(cluster.bootstrap(), topic).size());
    }
}
