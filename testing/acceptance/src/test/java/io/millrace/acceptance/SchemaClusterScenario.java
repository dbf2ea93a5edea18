package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Registers schemas at all nodes of a cluster, and kills the node that appends them.
@MillraceOnly("Kafka has no schema registry")
@Tag("full")
@Tag("http")
@Weight(3)
class SchemaClusterScenario {

    private static final int NODES = 3;
    private static final int SCHEMAS_AFTER_KILL = 10;

    private static int leader(Cluster cluster) {
        try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            var topic = admin.describeTopics(List.of("_schemas"))
                    .allTopicNames()
                    .get()
                    .get("_schemas");
            return Objects.requireNonNull(topic)
                    .partitions()
                    .getFirst()
                    .leader()
                    .id();
        } catch (ExecutionException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    @Test
    void noSchemaIsLostAndNoIdIsGivenTwiceWhenTheWriterIsKilled() throws Exception {
        try (var cluster = Cluster.start(NODES)) {
            var ids = new ConcurrentHashMap<String, Integer>();
            var failures = new ConcurrentLinkedQueue<String>();
            var isStopping = new AtomicBoolean();
            var clients = IntStream.rangeClosed(1, NODES)
                    .mapToObj(node -> Thread.ofVirtual().start(() -> {
                        for (int i = 0; !isStopping.get(); i++) {
                            if (!register(cluster, node, "n" + node + "-" + i, ids, failures)) return;
                        }
                    }))
                    .toList();
            Await.until("schemas of all nodes", () -> {
                assertTrue(failures.isEmpty(), failures::toString);
                return ids.size() >= 2 * NODES;
            });
            int killed = leader(cluster);
            cluster.kill9(killed);
            int before = ids.size();
            Await.until(
                    "schemas after the kill",
                    () -> ids.size() >= before + SCHEMAS_AFTER_KILL || failures.size() == NODES);
            isStopping.set(true);
            for (var client : clients) client.join();

            assertEquals(ids.size(), ids.values().stream().distinct().count(), ids.toString());
            for (int node = 1; node <= NODES; node++) {
                if (node == killed) continue;
                for (var entry : ids.entrySet()) {
                    var found = SchemaRequests.get(
                            cluster.httpUri(node, "/subjects/%s/versions/1".formatted(entry.getKey())));
                    assertEquals(entry.getValue(), SchemaRequests.id(found));
                }
            }
            assertTrue(failures.stream().allMatch(each -> each.startsWith("n" + killed + "-")), failures.toString());
        }
    }

    /// Returns whether that succeeded: only the killed node may refuse.
    private static boolean register(
            Cluster cluster, int node, String name, Map<String, Integer> ids, Queue<String> failures) {
        var versions = cluster.httpUri(node, "/subjects/%s/versions".formatted(name));
        try {
            var response = SchemaRequests.register(
                    versions, "{\"type\":\"enum\",\"name\":\"%s\",\"symbols\":[]}".formatted(name.replace('-', '_')));
            if (response.statusCode() == 200) ids.put(name, SchemaRequests.id(response));
            else failures.add(name + ": " + response.body());
            return response.statusCode() == 200;
        } catch (IOException e) {
            failures.add(name + ": " + e);
            return false;
        }
    }
}
