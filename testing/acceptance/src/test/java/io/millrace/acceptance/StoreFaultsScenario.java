package io.millrace.acceptance;

import static io.millrace.acceptance.TestTopics.get;
import static io.millrace.acceptance.TieredTopic.SEGMENT_RECORDS;
import static io.millrace.acceptance.TieredTopic.numbers;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.store.Listing;
import io.millrace.store.S3Server;
import io.millrace.store.StoreCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Nodes and stores that are killed, missing or set up wrongly cost no record, and the log says what is wrong.
@MillraceOnly("Kafka needs a plugin for an object store")
@Tag("full")
@Tag("object-store")
@Weight(3)
class StoreFaultsScenario {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(names = {"MINIO", "SEAWEEDFS"})
    void theStoreAndTheNodeAreKilledDuringUploads(S3Server.Kind kind) throws Exception {
        try (var server = new S3Server(kind, directory);
                var node = BrokerProcess.start(TieredTopic.nodeSettings(S3Server.url("cluster"), server.settings()));
                var admin = TestTopics.admin(node)) {
            var topic = new TieredTopic(admin, node.bootstrap(), 1, Map.of()).produce(30 * SEGMENT_RECORDS);
            node.awaitLog(server.endpoint() + " cannot be reached");
            assertEquals(0, topic.offset(OffsetSpec.earliestLocal()));
            assertEquals(numbers(0, topic.count()), topic.read(0));

            server.start();
            killDuringUploads(topic, server::kill9);
            topic.produce(SEGMENT_RECORDS);
            server.start();
            killDuringUploads(topic, node::kill9);
            node.restart();
            topic.awaitTiered(topic.count() - 2 * SEGMENT_RECORDS);
            assertEquals(numbers(0, topic.count()), topic.read(0));
        }
    }

    /// Produces faster than the node uploads, and kills as soon as more is in the store.
    private static void killDuringUploads(TieredTopic topic, Runnable kill) {
        long before = topic.offset(OffsetSpec.latestTiered());
        topic.produce(1); // all earlier records may be in the store already
        Await.until("an upload", () -> topic.offset(OffsetSpec.latestTiered()) > before);
        topic.set(Map.of("remote.log.copy.disable", "true"));
        long uploaded = topic.produce(20 * SEGMENT_RECORDS).offset(OffsetSpec.latestTiered());
        topic.set(Map.of("remote.log.copy.disable", "false"));
        Await.until("the next upload", () -> topic.offset(OffsetSpec.latestTiered()) > uploaded);
        kill.run();
    }

    @Test
    void aNewReplicaCopiesOnlyTheTailAndItsReadersWaitForTheStore() throws Exception {
        try (var server = new S3Server(S3Server.Kind.MINIO, directory).start();
                var first = BrokerProcess.start(withoutBalancing(server));
                var second = first.join();
                var admin = TestTopics.admin(first)) {
            var topic = new TieredTopic(admin, first.bootstrap(), 1, Map.of("local.retention.bytes", "-2"));
            topic.produce(10 * SEGMENT_RECORDS).awaitTiered(0);
            boolean isOnFirst =
                    Files.exists(first.dataDir().resolve(topic.partition().toString()));
            var target = isOnFirst ? second : first;

            server.kill9();
            var move = new NewPartitionReassignment(List.of(isOnFirst ? 2 : 1));
            get(admin.alterPartitionReassignments(Map.of(topic.partition(), Optional.of(move)))
                    .all());
            Await.until(
                    "the move",
                    () -> get(admin.listPartitionReassignments().reassignments())
                            .isEmpty());
            Await.until("the new leader", () -> topic.offset(OffsetSpec.earliestLocal()) >= 9 * SEGMENT_RECORDS);
            var segments = TempDirectories.find(
                    target.dataDir().resolve(topic.partition().toString()), ".log");
            assertEquals(1, segments.size(), segments.toString());
            assertEquals(0, topic.offset(OffsetSpec.earliest()));

            int tail = topic.count();
            assertEquals(numbers(tail, tail + 10), topic.produce(10).read(tail));
            try (var consumer = topic.consumer(0)) {
                assertEquals(0, consumer.poll(Duration.ofSeconds(3)).count());
                server.start();
                assertEquals(numbers(0, topic.count()), topic.readToEnd(consumer));
            }
        }
    }

    private static Map<String, String> withoutBalancing(S3Server server) {
        var settings = TieredTopic.nodeSettings(S3Server.url("cluster"), server.settings());
        settings.put("cluster.balance", "false");
        return settings;
    }

    @Test
    @Tag("nightly")
    void theLeaderOfThreeReplicasIsKilledDuringUploads() throws Exception {
        try (var server = new S3Server(S3Server.Kind.MINIO, directory).start();
                var first = BrokerProcess.start(withoutBalancing(server));
                var second = first.join();
                var third = first.join();
                var admin = TestTopics.admin(first.bootstrap() + "," + second.bootstrap())) {
            var nodes = List.of(first, second, third);
            var topic = new TieredTopic(admin, first.bootstrap() + "," + second.bootstrap(), 3, Map.of());
            for (int round = 0; round < 3; round++) {
                Millrace.run(first.bootstrap(), "cluster", "wait");
                var described = TestTopics.getValue(
                        get(admin.describeTopics(List.of(topic.name())).allTopicNames()), topic.name());
                var leader =
                        nodes.get(described.partitions().getFirst().leader().id() - 1);
                killDuringUploads(topic, leader::kill9);
                topic.produce(SEGMENT_RECORDS).awaitTiered(topic.count() - 2 * SEGMENT_RECORDS);
                assertEquals(numbers(0, topic.count()), topic.read(0));
                leader.restart();
            }
        }
    }

    @Test
    void aStartSaysWhatIsWrongAndGoesOn() {
        try (var server = new S3Server(S3Server.Kind.MINIO, directory).start();
                var foreign = server.open("foreign");
                var node = BrokerProcess.start(
                        TieredTopic.nodeSettings(S3Server.url("foreign"), withoutCredentials(server)));
                var admin = TestTopics.admin(node)) {
            node.awaitLog("there are no credentials");
            var topic = new TieredTopic(admin, node.bootstrap(), 1, Map.of()).produce(2 * SEGMENT_RECORDS);

            node.restartWith(Map.of(
                    "object.store.access.key.id",
                    S3Server.ACCESS_KEY_ID,
                    "object.store.secret.access.key",
                    "misspelt"));
            node.awaitLog("the secret does not belong to the access key");
            assertFalse(node.process().errorLines().toString().contains("misspelt"));

            StoreCalls.value(foreign.put("cluster", "another\n"));
            node.restartWith(server.settings());
            node.awaitLog("it belongs to cluster another");
            assertEquals(numbers(0, topic.count()), topic.read(0));
            assertEquals(List.of(new Listing.Entry("cluster", 8)), foreign.listAll(""));

            StoreCalls.value(foreign.delete("cluster"));
            topic.awaitTiered(100);
            node.restartWith(Map.of("object.store.url", ""));
            node.awaitLog("this node has no object store, but the cluster has records of " + topic.name());
            assertEquals(0, topic.offset(OffsetSpec.earliest()));
        }
    }

    private static Map<String, String> withoutCredentials(S3Server server) {
        return Map.of("object.store.endpoint", server.endpoint());
    }
}
