package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests writing over HTTP, with and without an `Idempotency-Key`.
@MillraceOnly("Kafka has no HTTP port")
@Tag("full")
@Tag("http")
@Weight(3)
class HttpWriteScenario {

    private static final String PATH = "topics/orders/messages";

    /// Messages with and without a key, a timestamp and a partition.
    private static final String MESSAGES = """
        [{"value": 1}, {"value": 2, "key": "a"}, {"value": 3, "timestamp": 1797889410120},
         {"value": 4, "partition": 1}, {"value": 5, "partition": 9}]\
        """;

    private static final int WRITERS = 4;

    private static JsonNode write(HttpApi api, int status, String body) {
        return api.expect(status, "POST", PATH, body);
    }

    /// The messages of the topic. After a crash its partitions first need new leaders.
    private static List<String> values(HttpApi api) {
        Await.until("all leaders", () -> api.send("GET", PATH, "").status() == 200);
        return api.get(PATH).at("/messages").findValuesAsText("value").stream()
                .sorted()
                .toList();
    }

    /// Any node may fail when all are up, and all of them vote.
    private static void awaitHealthy(HttpApi api) {
        Await.until("three voters without problems", () -> {
            var state = api.get("cluster");
            return state.at("/voters").size() == 3 && state.at("/problems").isEmpty();
        });
    }

    /// The response may have been lost, whatever happens to the nodes after that.
    @Test
    void aRepeatedRequestGetsTheFirstResponseFromAnyNodeAndAfterACrash() {
        try (var cluster = Cluster.start(3)) {
            HttpApi.of(cluster, 1).expect(201, "POST", "topics", """
                {"name": "orders", "num_partitions": 3, "replication_factor": 3}\
                """);
            awaitHealthy(HttpApi.of(cluster, 1));
            var first = HttpApi.of(cluster, 1).with("Idempotency-Key", "first");
            var atAnotherNode = HttpApi.of(cluster, 2).with("Idempotency-Key", "first");
            var response = write(first, 207, MESSAGES);
            assertEquals(response, write(first, 207, MESSAGES));
            assertEquals(response, write(atAnotherNode, 207, MESSAGES));
            var jobs = receiveJobsAtNode1(cluster);

            cluster.kill9(1);
            assertEquals(response, write(atAnotherNode, 207, MESSAGES));
            assertEquals(List.of("1", "2", "3", "4"), values(atAnotherNode));
            receiptsOutliveTheirNodeAndLeader(cluster, jobs);

            cluster.restart(1);
            awaitHealthy(HttpApi.of(cluster, 2));
            cluster.kill9(2);
            assertEquals(response, write(first, 207, MESSAGES));
            assertEquals(List.of("1", "2", "3", "4"), values(first));
        }
    }

    /// Returns one message of each of three leaders, for each of which the worker has waited.
    private static List<JsonNode> receiveJobsAtNode1(Cluster cluster) {
        var worker = new HttpWorker(HttpApi.of(cluster, 1), "jobs", "jobs");
        worker.api()
                .expect(
                        201,
                        "POST",
                        "topics",
                        "{\"name\": \"jobs\", \"num_partitions\": 3, \"replication_factor\": 3}");
        assertEquals(List.of(), worker.receive(1, 0, ""));
        var jobs = new ArrayList<JsonNode>();
        for (var partition : worker.api().get("topics/jobs").at("/partitions")) {
            var waiting = CompletableFuture.supplyAsync(() -> worker.receiveOne(", \"lock_ms\": 600000"));
            var job = "{\"value\": \"of node %s\", \"partition\": %s}"
                    .formatted(partition.at("/leader"), partition.at("/partition"));
            HttpApi.of(cluster, 3).expect(201, "POST", "topics/jobs/messages", job);
            jobs.add(waiting.join());
        }
        jobs.sort(Comparator.comparing(job -> job.at("/value").asText()));
        assertEquals(List.of("of node 1", "of node 2", "of node 3"), HttpWorker.values(jobs));
        // a lock is stored shortly after the delivery, but before the response to a renewal
        worker.acknowledgeAll(200, "renew", jobs);
        return jobs;
    }

    private static void receiptsOutliveTheirNodeAndLeader(Cluster cluster, List<JsonNode> jobs) {
        var worker = new HttpWorker(HttpApi.of(cluster, 2), "jobs", "jobs");
        assertEquals(List.of(200, 200, 200), worker.acknowledgeAll(200, "accept", jobs));
        worker.awaitNoLag();
    }

    @Test
    void eachRequestNeedsItsOwnKey() {
        try (var broker = BrokerProcess.start(Map.of())) {
            var api = HttpApi.of(broker);
            api.expect(201, "POST", "topics", "{\"name\": \"orders\", \"num_partitions\": 1}");
            var once = api.with("Idempotency-Key", "once");
            write(once, 201, "{\"value\": 1}");
            write(once, 422, "{\"value\": 2}");
            write(api.with("Idempotency-Key", "twice"), 201, "{\"value\": 1}");
            write(api, 201, "{\"value\": 1}");
            once.expect(400, "POST", PATH + "?acks=1", "{\"value\": 1}");
            once.expect(400, "POST", PATH + "?acks=0", "{\"value\": 1}");
            assertEquals(List.of("1", "1", "1"), values(api));

            broker.kill9();
            broker.restart();
            var afterCrash = HttpApi.of(broker);
            write(afterCrash.with("Idempotency-Key", "once"), 201, "{\"value\": 1}");
            assertEquals(List.of("1", "1", "1"), values(afterCrash));
        }
    }

    /// A leader that is replaced refuses what waits for its commit, or does not answer. The next one may have it.
    @Test
    void messagesAreWrittenOnceWhenLeadersChange() throws Exception {
        try (var cluster = Cluster.start(3)) {
            var api = HttpApi.of(cluster, 1);
            api.expect(201, "POST", "topics", """
                {"name": "orders", "num_partitions": 3, "replication_factor": 3}\
                """);
            awaitHealthy(api);
            var confirmed = new ConcurrentSkipListSet<String>();
            var isStopped = new AtomicBoolean();
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                var writers = new ArrayList<Future<?>>();
                for (int i = 0; i < WRITERS; i++) {
                    int writer = i;
                    writers.add(threads.submit(() -> {
                        for (int n = 0; !isStopped.get(); n++) {
                            var value = writer + "-" + n;
                            write(api, 201, "{\"value\": \"%s\"}".formatted(value));
                            confirmed.add(value);
                        }
                    }));
                }
                try {
                    List<Runnable> changes = List.of(() -> cluster.run("node", "drain", "2"), () -> cluster.kill9(3));
                    for (var change : changes) {
                        change.run();
                        int before = confirmed.size();
                        Await.until("more writes", () -> confirmed.size() > before + 100);
                    }
                } finally {
                    isStopped.set(true);
                }
                for (var writer : writers) writer.get();
            }
            var written = TestTopics.readAll(cluster.bootstrap(), "orders").stream()
                    .map(message -> new String(message.value(), UTF_8))
                    .toList();
            assertEquals(written.size(), Set.copyOf(written).size(), "messages were written twice");
            assertEquals(confirmed, Set.copyOf(written));
        }
    }
}
