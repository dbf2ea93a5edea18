package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests topics, nodes and the state of the cluster over HTTP.
@MillraceOnly("Kafka has no HTTP port")
@Tag("full")
@Tag("http")
@Weight(2)
class HttpAdminScenario {

    @TempDir
    private Path directory;

    @Test
    void aTopicIsCreatedChangedAndDeleted() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var api = HttpApi.of(broker);
            var created = api.expect(201, "POST", "topics", """
                {"name": "orders", "num_partitions": 2, "config": {"retention.ms": 3600000}}\
                """);
            assertEquals("[0,1]", values(created.at("/partitions"), "partition"));
            assertEquals("3600000", created.at("/config/retention.ms").asText());
            assertEquals(
                    409, api.send("POST", "topics", "{\"name\": \"orders\"}").status());

            api.expect(201, "POST", "topics/orders/messages", "{\"value\": 1, \"partition\": 1}");
            var topic = api.get("topics/orders");
            assertEquals("[0,1]", values(topic.at("/partitions"), "latest_offset"));
            assertEquals("[0,0]", values(topic.at("/partitions"), "earliest_offset"));
            assertTrue(topic.at("/size_bytes").asLong() > 0, topic::toString);
            assertEquals("topic", source(topic, "retention.ms"));
            assertEquals("default", source(topic, "retention.bytes"));

            var change = """
                {"num_partitions": 3, "config": {"retention.ms": null, "cleanup.policy": "compact"}}\
                """;
            api.expect(409, "PATCH", "topics/orders", change);
            var changed = api.expect(200, "PATCH", "topics/orders?allow_loss=true", change);
            assertEquals("[0,1,2]", values(changed.at("/partitions"), "partition"));
            assertEquals("compact", changed.at("/config/cleanup.policy").asText());
            assertTrue(changed.at("/config/retention.ms").isMissingNode(), changed::toString);
            assertEquals("[3]", values(api.get("topics").at("/topics"), "num_partitions"));

            api.expect(200, "DELETE", "topics/orders", "");
            api.expect(404, "GET", "topics/orders", "");
        }
    }

    @Test
    void listsHavePagesAndTheFiguresOfEachObject() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var api = HttpApi.of(broker);
            for (var name : List.of("a", "b", "c"))
                api.expect(201, "POST", "queues", "{\"name\": \"%s\", \"num_partitions\": 2}".formatted(name));
            for (var topic : List.of("b", "b", "c", "dlq.c"))
                api.expect(201, "POST", "topics/" + topic + "/messages", "{\"value\": 1}");

            assertEquals("[0,2,1]", values(api.get("queues").at("/queues"), "ready"));
            assertEquals("[0,0,1]", values(api.get("queues").at("/queues"), "dead"));
            assertEquals("[2]", values(api.get("topics/b/consumers").at("/groups"), "lag"));
            Map.of("topics", "/topics/0/name", "queues", "/queues/0/name", "consumer-groups", "/groups/0/group_id")
                    .forEach((list, name) -> {
                        var page = api.get(list + "?after=a&max=1");
                        assertEquals("b", page.at(name).asText());
                        assertTrue(page.at("/more").asBoolean());
                        assertTrue(api.get(list + "?after=b").at("/more").isMissingNode());
                        api.expect(400, "GET", list + "?max=0", "");
                    });
            assertEquals("[2,1]", values(api.get("topics?names=dlq.a,missing,c").at("/topics"), "num_partitions"));
            assertTrue(api.get("topics?sizes=false").at("/topics/0/size_bytes").isNull());
        }
    }

    @Test
    void aTopicBeyondTheHeapIsRefusedWithTheRemedy() throws IOException {
        int port = Ports.free();
        var settings = "listeners=PLAINTEXT://127.0.0.1:%d\nhttp.listen=127.0.0.1:%d\nlog.dirs=%s"
                .formatted(Ports.free(), port, directory.resolve("data"));
        try (var _ = Millrace.start(directory, settings, "-Xmx90m")) {
            var api = new HttpApi(path -> URI.create("http://127.0.0.1:" + port + path), Map.of());

            var detail = api.send("POST", "topics", "{\"name\": \"wide\", \"num_partitions\": 10000}")
                    .at("/detail");

            assertTrue(detail.contains("10,000 replicas") && detail.contains("-Xmx"), detail);
        }
    }

    /// A change of settings and partitions is refused as a whole.
    @Test
    void aRefusedChangeChangesNothing() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var api = HttpApi.of(broker);
            api.expect(201, "POST", "topics", "{\"name\": \"orders\", \"num_partitions\": 2}");
            api.expect(400, "PATCH", "topics/orders", """
                {"num_partitions": 1, "config": {"retention.ms": 3600000}}\
                """);
            api.expect(400, "PATCH", "topics/orders", """
                {"num_partitions": 3, "config": {"retention.ms": "soon"}}\
                """);
            var topic = api.get("topics/orders");
            assertEquals(2, topic.at("/num_partitions").asInt());
            assertEquals("default", source(topic, "retention.ms"));
        }
    }

    @Test
    void aUserIsToldWhichRightIsMissing() throws IOException {
        var settings = Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS");
        try (var broker = BrokerProcess.start(settings)) {
            var password = Files.writeString(directory.resolve("password"), "bob-secret");
            Millrace.run(broker.bootstrap(), "user", "create", "bob", "--password-file", password.toString());
            var api = HttpApi.of(broker);
            api.expect(201, "POST", "topics", "{\"name\": \"orders\"}");
            var bob = api.as("bob", "bob-secret");
            var requests = Map.of(
                    "millrace acl allow bob describe topic orders",
                    bob.send("GET", "topics/orders", ""),
                    "millrace acl allow bob create topic bills",
                    bob.send("POST", "topics", "{\"name\": \"bills\"}"),
                    "millrace acl allow bob describe cluster",
                    bob.send("GET", "moves", ""),
                    "millrace acl allow bob delete group billing",
                    bob.send("DELETE", "consumer-groups/billing", ""),
                    "millrace acl allow bob describe-configs cluster",
                    bob.send("GET", "quotas", ""),
                    "millrace acl allow bob delete topic orders",
                    bob.send("DELETE", "topics/orders", ""));
            requests.forEach((command, refused) -> {
                assertEquals(403, refused.status(), refused::toString);
                assertEquals("an administrator grants it with: " + command, refused.at("/next"));
            });
            assertEquals("[]", bob.get("topics").at("/topics").toString());

            Millrace.run(broker.bootstrap(), "acl", "allow", "bob", "create", "topic", "bills");
            assertEquals(
                    "bills",
                    bob.expect(201, "POST", "topics", "{\"name\": \"bills\"}")
                            .at("/name")
                            .asText());
            Millrace.run(broker.bootstrap(), "acl", "allow", "bob", "describe", "topic", "bills");
            var topic = bob.get("topics/bills");
            assertTrue(topic.at("/settings").isNull() && topic.at("/size_bytes").isNull(), topic::toString);
            assertTrue(bob.get("cluster").at("/controller").isNull());
            assertTrue(bob.get("cluster").at("/fault_tolerance").isNull());
        }
    }

    @Test
    void theClusterSaysWhatIsWrong() {
        try (var cluster = Cluster.start(3)) {
            var api = HttpApi.of(cluster, 1);
            api.expect(201, "POST", "topics", """
                {"name": "orders", "num_partitions": 3, "replication_factor": 3}\
                """);
            api.expect(201, "POST", "topics", """
                {"name": "single", "num_partitions": 3, "replication_factor": 1}\
                """);
            assertEquals("[]", api.get("cluster").at("/problems").toString());
            assertEquals("[\"up\",\"up\",\"up\"]", values(api.get("nodes").at("/nodes"), "state"));

            cluster.kill9(3);
            Await.until(
                    "the fenced node",
                    () -> values(api.get("nodes").at("/nodes"), "state").equals("[\"up\",\"up\",\"fenced\"]"));
            Await.until(
                    "new leaders",
                    () -> api.get("cluster").at("/offline_partitions").asInt() == 1);
            Await.until(
                    "a risk",
                    () -> values(api.get("cluster").at("/fault_tolerance/risks"), "reason")
                            .contains("already-unwritable"));
            var state = api.get("cluster");
            assertEquals(
                    "[\"offline-partitions\",\"node\",\"under-replicated-partitions\"]",
                    values(state.at("/problems"), "kind"));
            assertTrue(state.at("/problems/0/next").asText().startsWith("start node 3,"), state::toString);
            assertEquals(2, state.at("/running_nodes").asInt());
            aMoveFromTheStoppedNodeIsListed(cluster, api);

            cluster.restart(3);
            Await.until(
                    "a healthy cluster",
                    () -> api.get("cluster").at("/problems").isEmpty());

            api.expect(200, "PATCH", "nodes/2", "{\"drained\": true}");
            Await.until(
                    "the drained node",
                    () -> values(api.get("cluster").at("/problems"), "kind").equals("[\"drained-node\"]"));
            api.expect(200, "PATCH", "nodes/2", "{\"drained\": false}");
            assertEquals("[]", api.get("cluster").at("/problems").toString());
            api.expect(404, "PATCH", "nodes/7", "{\"drained\": false}");

            var level = "{\"feature_level\": %d}";
            int current = api.get("cluster").at("/feature_level").asInt();
            api.expect(200, "PATCH", "cluster", level.formatted(current));
            api.expect(400, "PATCH", "cluster", level.formatted(current + 1));
        }
    }

    private static void aMoveFromTheStoppedNodeIsListed(Cluster cluster, HttpApi api) {
        int offline = api.get("topics/single")
                .at("/partitions")
                .findValuesAsText("leader")
                .indexOf("null");
        var move = Optional.of(new NewPartitionReassignment(List.of(1)));
        try (var admin = TestTopics.admin(cluster.bootstrap())) {
            TestTopics.get(admin.alterPartitionReassignments(Map.of(new TopicPartition("single", offline), move))
                    .all());
        }
        Await.until("the move", () -> !api.get("moves").at("/moves").isEmpty());
        var moves = api.get("moves").at("/moves");
        assertEquals("[[1]]", values(moves, "adding"));
        assertEquals("[[3]]", values(moves, "removing"));
    }

    private static String source(JsonNode topic, String setting) {
        for (var each : topic.at("/settings"))
            if (each.at("/name").asText().equals(setting))
                return each.at("/source").asText();
        throw new AssertionError("no setting " + setting);
    }

    /// A field of all elements of an array, as JSON.
    private static String values(JsonNode array, String field) {
        var values = new StringJoiner(",", "[", "]");
        for (var element : array) values.add(element.path(field).toString());
        return values.toString();
    }
}
