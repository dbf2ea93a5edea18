package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The life of a cluster without faults, from a settings file of Kafka to the last stop.
@Tag("full")
@Tag("cluster")
@Weight(3)
@MillraceOnly("it reads the logs of the nodes")
class OrdinaryOperationsScenario {

    private static final String MIN_IN_SYNC = "min.insync.replicas";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void noNodeLogsAnError() throws Exception {
        var settings = Map.of(
                MIN_IN_SYNC,
                "2",
                "cluster.session.timeout.ms",
                "60000",
                "offsets.topic.num.partitions",
                "6",
                "broker.rack",
                "a");
        try (var cluster = Cluster.start(3, new Millrace(), settings)) {
            useTopics(cluster);

            cluster.stop(1);
            assertNoErrors(cluster.node(1));
            cluster.node(1).setup().settings().put(MIN_IN_SYNC, "3");
            cluster.restart(1);
            cluster.awaitReady(1);
            cluster.node(1).awaitLog("millrace config set min.insync.replicas=3 --broker default");
            cluster.awaitHealthy();

            cluster.joinWithoutWaiting("--rack", "b");
            awaitVoters(cluster, List.of(1, 2, 4));
            cluster.run("node", "remove", "4", "--yes");
            cluster.node(4).process().awaitExit(Await.DEFAULT_TIMEOUT);

            awaitVoters(cluster, List.of(1, 2, 3));

            for (int id = 1; id <= 3; id++) cluster.node(id).signal("TERM");
            for (int id = 1; id <= 4; id++) {
                cluster.node(id).process().awaitExit(Await.DEFAULT_TIMEOUT);
                assertNoErrors(cluster.node(id));
            }
        }
    }

    /// Writes to topics with one replica, commits an offset, moves one topic and deletes the other.
    private static void useTopics(Cluster cluster) throws Exception {
        var names = List.of(ORDERS.topic(), "drafts");
        try (var admin = cluster.node(1).admin()) {
            var created = admin.createTopics(names.stream()
                    .map(name -> new NewTopic(name, Map.of(0, List.of(1))))
                    .toList());
            assertEquals(
                    "2",
                    TestTopics.get(created.config("drafts")).get(MIN_IN_SYNC).value());
            try (var producer = cluster.node(1).producer(Map.of())) {
                for (var name : names)
                    producer.send(new ProducerRecord<>(name, "first")).get();
            }
            var offsets = Map.of(ORDERS, new OffsetAndMetadata(1));
            TestTopics.get(admin.alterConsumerGroupOffsets("billing", offsets).all());
            var move = Optional.of(new NewPartitionReassignment(List.of(2, 3)));
            TestTopics.get(
                    admin.alterPartitionReassignments(Map.of(ORDERS, move)).all());
            TestTopics.get(admin.deleteTopics(List.of("drafts")).all());
            Await.until(
                    "the end of the move",
                    () -> TestTopics.get(admin.listPartitionReassignments().reassignments())
                            .isEmpty());
        }
    }

    private static void awaitVoters(Cluster cluster, List<Integer> expected) {
        try (var admin = cluster.node(1).admin()) {
            Await.until(
                    "the voters " + expected,
                    () -> TestTopics.get(admin.describeMetadataQuorum().quorumInfo()).voters().stream()
                            .map(QuorumInfo.ReplicaState::replicaId)
                            .toList()
                            .equals(expected));
        }
    }

    private static void assertNoErrors(BrokerProcess node) {
        assertEquals(
                List.of(),
                node.log().stream().filter(line -> line.contains(" ERROR ")).toList());
    }
}
