package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The main job on three nodes, short enough for `mvn verify`: a group turns orders into invoices in transactions,
/// before and after a leader is killed. Then all nodes are killed, and come back with every record.
@Tag("cluster")
@MillraceOnly("the tests start Kafka only as a single node")
@Weight(3)
class MainJobScenario {

    private static final String ORDERS = "orders";
    private static final String INVOICES = "invoices";
    private static final int NODES = 3;
    private static final int PARTITIONS = 3;
    private static final int ORDERS_PER_ROUND = 300;

    @Test
    void everyOrderGetsOneInvoiceAcrossAFailoverAndAKillOfAllNodes() throws Exception {
        try (var cluster = Cluster.start(NODES)) {
            createTopics(cluster);
            produceOrders(cluster, 0);
            writeInvoices(cluster);

            int leader = leaderOfFirstPartition(cluster);
            cluster.kill9(leader);
            produceOrders(cluster, ORDERS_PER_ROUND);
            writeInvoices(cluster);

            for (int node = 1; node <= NODES; node++) if (node != leader) cluster.kill9(node);
            for (int node = 1; node <= NODES; node++) cluster.restart(node);
            for (int node = 1; node <= NODES; node++) cluster.awaitReady(node);
            assertValues(cluster, ORDERS, "order ");
            assertValues(cluster, INVOICES, "invoice for order ");
        }
    }

    private static void createTopics(Cluster cluster) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            var topics = List.of(
                    new NewTopic(ORDERS, PARTITIONS, (short) NODES), new NewTopic(INVOICES, PARTITIONS, (short) NODES));
            TestTopics.get(admin.createTopics(topics).all());
        }
    }

    private static int leaderOfFirstPartition(Cluster cluster) {
        try (var producer = producer(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            return producer.partitionsFor(ORDERS).getFirst().leader().id();
        }
    }

    private static void produceOrders(Cluster cluster, int first) throws ExecutionException, InterruptedException {
        try (var producer = producer(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            var acks = IntStream.range(first, first + ORDERS_PER_ROUND)
                    .mapToObj(i -> producer.send(new ProducerRecord<>(ORDERS, i % PARTITIONS, null, "order " + i)))
                    .toList();
            for (var ack : acks) ack.get();
        }
    }

    /// A new member goes on at the offsets of the group. It aborts its first transaction, and commits the second.
    private static void writeInvoices(Cluster cluster) {
        Map<String, Object> member = Map.of(
                "bootstrap.servers", cluster.bootstrap(),
                "group.id", "billing",
                "group.protocol", "consumer",
                "auto.offset.reset", "earliest",
                "enable.auto.commit", "false");
        try (var consumer = new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer());
                var producer =
                        producer(Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", "bills"))) {
            consumer.subscribe(List.of(ORDERS));
            var orders = new ArrayList<ConsumerRecord<String, String>>();
            var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
            Await.until("the orders of this round", () -> {
                var records = consumer.poll(Duration.ofMillis(100));
                records.forEach(orders::add);
                offsets.putAll(records.nextOffsets());
                return orders.size() >= ORDERS_PER_ROUND;
            });
            producer.initTransactions();
            for (boolean commits : List.of(false, true)) {
                producer.beginTransaction();
                for (var order : orders) sendInvoice(producer, order);
                producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
                producer.flush();
                if (commits) producer.commitTransaction();
                else producer.abortTransaction();
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the commit fails if a record has failed
    private static void sendInvoice(KafkaProducer<String, String> producer, ConsumerRecord<String, String> order) {
        producer.send(new ProducerRecord<>(INVOICES, order.partition(), null, "invoice for " + order.value()));
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void assertValues(Cluster cluster, String topic, String prefix) {
        assertEquals(
                IntStream.range(0, 2 * ORDERS_PER_ROUND)
                        .mapToObj(i -> prefix + i)
                        .sorted()
                        .toList(),
                TestTopics.values(cluster.bootstrap(), topic).stream().sorted().toList());
    }
}
