package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node restarts between the first job and the creation of its queue, so nobody knows who has read the topic.
@Tag("full")
@Tag("queues")
@MillraceOnly("Kafka has no queues")
class QueueRestartScenario {

    private static final List<String> JOBS = List.of("a", "b", "c");

    @Test
    void theDefaultRetentionDeletesNoJobs() {
        var settings = Map.of("auto.create.topics.enable", "true", "log.retention.check.interval.ms", "200");
        try (var node = BrokerProcess.start(settings)) {
            for (var topic : List.of("jobs", "repaired", "plain")) node.run("produce", topic, "a", "b", "c");
            node.terminate();
            node.restart();
            var api = HttpApi.of(node);

            api.expect(201, "POST", "queues", "{\"name\": \"jobs\", \"num_partitions\": 3}");
            api.expect(201, "POST", "queues", "{\"name\": \"repaired\", \"topic\": \"repaired\"}");
            api.expect(200, "POST", "queues", "{\"name\": \"repaired\", \"num_partitions\": 3}");
            node.run("config", "set", "log.retention.ms=1ms", "--broker", "default", "--allow-loss");
            awaitEmpty(api, "plain");
            // a second round of the retention proves that the first has seen all topics
            node.run("produce", "plain", "d");
            awaitEmpty(api, "plain");

            for (var queue : List.of("jobs", "repaired")) {
                assertEquals(JOBS, work(api, queue));
                node.run("produce", queue, "later", "--delay", "1h");
                var described = api.get("queues/" + queue);
                assertEquals(1, described.get("delayed").asInt());
                assertEquals(3, described.get("partitions").size());
            }

            // what the warning advises
            node.run("config", "set", "retention.consumers=jobs", "--topic", "jobs", "--allow-loss");
            awaitEmpty(api, "jobs");
            assertEquals(JOBS, node.values("repaired").stream().sorted().toList());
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
