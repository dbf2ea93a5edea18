package io.millrace.acceptance;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.PartitionMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the sizes by which partitions are admitted and planned with the live heap of real nodes.
@MillraceOnly("Kafka admits any number of partitions")
@Tag("full")
@Tag("cluster")
@Weight(3)
class PartitionMemoryScenario {

    private static final int PARTITIONS = 200;

    private static final int DORMANT_PARTITIONS = 1_500;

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
            awaitAtMost(assumed, node, before, PARTITIONS);
        }
    }

    @Test
    void aReplicaThatHasGoneDormantTakesNoMoreThanIsAssumed() throws Exception {
        try (var node = BrokerProcess.start(Map.of("partition.idle.ms", "1000"))) {
            writeOnce(node, 100);
            Await.until("all replicas are dormant", () -> !LiveHeap.of(node).hasOpenLogs());
            var before = LiveHeap.of(node);
            writeOnce(node, DORMANT_PARTITIONS);
            awaitAtMost(PartitionMemory.dormantBytes(1, 1), node, before, DORMANT_PARTITIONS);
        }
    }

    /// What the last reads and writes have used is freed within seconds.
    private static void awaitAtMost(long assumedBytes, BrokerProcess node, LiveHeap before, int replicas) {
        Await.until("a replica takes at most " + assumedBytes + " bytes", Duration.ofMinutes(2), () -> {
            var each = LiveHeap.of(node).growthPer(replicas, before);
            System.out.println("a replica takes " + each);
            return each.bytes() <= assumedBytes;
        });
    }

    private static void writeOnce(BrokerProcess node, int partitions) throws Exception {
        var topic = TestTopics.create(node, "quiet", partitions);
        try (var producer = node.producer(Map.of())) {
            var sent = new ArrayList<Future<RecordMetadata>>();
            for (int partition = 0; partition < partitions; partition++)
                sent.add(producer.send(new ProducerRecord<>(topic, partition, null, VALUE)));
            for (var record : sent) assertEquals(0, record.get().offset());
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
                    for (int partition = 0; partition < partitions; partition++) {
                        var _ = producer.send(new ProducerRecord<>(topic, partition, timeMs + record, null, VALUE));
                    }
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
