package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An unfinished job stays and a finished job goes, on topics that the queues do not have for themselves. A node
/// restarts between the first job and the creation of some queues, so nobody knows who has read their topics.
@Tag("full")
@Tag("queues")
@MillraceOnly("Kafka has no queues")
class QueueRestartScenario {

    private static final List<String> JOBS = List.of("a", "b", "c");

    @Test
    void theDefaultRetentionDeletesNoJobs() {
        var settings = Map.of("auto.create.topics.enable", "true", "log.retention.check.interval.ms", "200");
        try (var node = BrokerProcess.start(settings)) {
            for (var topic : List.of("jobs", "repaired", "plain", "orders", "timed"))
                node.run("produce", topic, "a", "b", "c", "--header", "region=eu");
            node.run("produce", "orders", "hidden", "--header", "region=us");
            for (var region : List.of("eu", "asia")) {
                node.run("topic", "view", "create", region, "--from", "orders", "--where", "region = '" + region + "'");
                node.run("queue", "create", region, "--topic", region);
            }
            node.run("topic", "view", "create", "late", "--from", "timed", "--where", "region = 'eu'");
            node.run("queue", "create", "late", "--topic", "late");
            node.run("produce", "timed", "hidden", "--header", "region=us");
            node.run("config", "set", "errors.deadletterqueue.copy.record.enable=false", "--group", "late");
            // as an earlier release has created it
            node.run("config", "unset", "share.queue.topics", "--group", "eu");
            Await.until(
                    "the topic of the queue is recorded",
                    () -> node.run("config", "get", "share.queue.topics", "--group", "eu")
                            .equals(List.of("eu")));
            node.terminate();
            node.restart();
            var api = HttpApi.of(node);
            api.expect(201, "POST", "queues", "{\"name\": \"jobs\", \"num_partitions\": 3}");
            api.expect(201, "POST", "queues", "{\"name\": \"repaired\", \"topic\": \"repaired\"}");
            api.expect(200, "POST", "queues", "{\"name\": \"repaired\", \"num_partitions\": 3}");

            node.run("config", "set", "retention.ms=1ms", "--topic", "timed", "--allow-loss");
            node.run("config", "set", "log.retention.ms=1ms", "--broker", "default", "--allow-loss");
            awaitEmpty(api, "plain");
            // a second round of the retention proves that the first has seen all topics
            node.run("produce", "plain", "d");
            awaitEmpty(api, "plain");
            awaitEmpty(api, "timed");
            assertEquals(JOBS, node.values("dlq.late").stream().sorted().toList());
            assertEquals(0, api.get("queues/late").get("deleted_unread").asInt());

            node.terminate();
            node.restart();
            node.run("produce", "plain", "e");
            awaitEmpty(api, "plain");
            Await.until(
                    "the queue is named",
                    () -> node.run("topic", "describe", "orders", "--json")
                            .toString()
                            .contains("\"group\":\"eu\""));
            assertEquals(JOBS, work(api, "eu"));
            assertEquals(JOBS, work(api, "jobs"));
            for (var queue : List.of("jobs", "repaired")) {
                node.run("produce", queue, "later", "--delay", "1h");
                var described = api.get("queues/" + queue);
                assertEquals(1, described.get("delayed").asInt());
                assertEquals(3, described.get("partitions").size());
            }
            awaitEmpty(api, "jobs");
            // the queue asia has no workers, but no jobs either
            awaitEmpty(api, "orders");
            assertEquals(JOBS, node.values("repaired").stream().sorted().toList());
            node.run("queue", "delete", "repaired", "--yes", "--allow-loss");
            awaitEmpty(api, "repaired");
        }
    }

    private static void awaitEmpty(HttpApi api, String topic) {
        Await.until(
                "no records in " + topic,
                () -> api.get("topics/" + topic + "/messages").get("messages").isEmpty());
    }

    /// Accepts as many jobs as were written, and returns their values.
    private static List<String> work(HttpApi api, String queue) {
        assertEquals(JOBS.size(), api.get("queues/" + queue).get("ready").asInt());
        return JOBS.stream()
                .map(_ -> {
                    var path = "share-groups/" + queue;
                    var job = api.expect(200, "POST", path + "/receive", "{\"max\": 1, \"wait_ms\": 20000}")
                            .at("/messages/0");
                    api.expect(200, "POST", path + "/accept", "{\"receipt\": %s}".formatted(job.get("receipt")));
                    return job.get("value").asText();
                })
                .sorted()
                .toList();
    }
}
