package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A cluster that was begun with one node: when others join, everything gets copies on them without a command.
@MillraceOnly("Kafka does not move partitions by itself")
@Tag("full")
@Tag("cluster")
@Weight(3)
class GrowingClusterScenario {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String GROUP = "billing";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Map<TopicPartition, OffsetAndMetadata> POSITION = Map.of(ORDERS, new OffsetAndMetadata(3));

    @Test
    void topicsAndOffsetsSurviveTheFirstNode() {
        try (var cluster = Cluster.start(1)) {
            cluster.run("produce", "orders", "an order", "--count", "10");
            cluster.run("topic", "create", "cache", "--replicas", "1");
            try (var admin = TestTopics.admin(cluster.bootstrap())) {
                TestTopics.get(admin.alterConsumerGroupOffsets(GROUP, POSITION).all());
                TestTopics.get(admin.fenceProducers(List.of("payments")).all()); // creates __transaction_state
            }
            cluster.join();
            cluster.join();
            Await.until("three copies of everything", TIMEOUT, () -> hasCopies(cluster));
            assertEquals(List.of(1), replicaCounts(cluster, "cache"));
            cluster.run("cluster", "wait");

            cluster.kill9(1);
            cluster.run("consume", "orders", "--from", "earliest", "--max", "10");
            try (var admin = TestTopics.admin(cluster.bootstrap())) {
                assertEquals(
                        POSITION,
                        TestTopics.get(admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata()));
            }
        }
    }

    private static boolean hasCopies(Cluster cluster) {
        return List.of("orders", "__consumer_offsets", "__transaction_state").stream()
                .flatMap(topic -> replicaCounts(cluster, topic).stream())
                .allMatch(count -> count == 3);
    }

    /// The number of replicas in sync of each partition.
    private static List<Integer> replicaCounts(Cluster cluster, String topic) {
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            TopicDescription described = TestTopics.get(Objects.requireNonNull(
                    admin.describeTopics(List.of(topic)).topicNameValues().get(topic)));
            return described.partitions().stream()
                    .map(partition -> partition.isr().size())
                    .toList();
        }
    }
}
