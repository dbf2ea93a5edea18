package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.store.FlakyBucket;
import io.millrace.store.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The commands that use the object store, with a store that fails as clouds do. It prints the time of each
/// command; to compare these times, set the system properties below.
@Tag("full")
@Tag("object-store")
@MillraceOnly("Kafka has no restore")
class FlakyStoreScenario {

    private static final int PARTITIONS = Integer.getInteger("flaky.partitions", 40);
    private static final int FAULT_PERCENT = Integer.getInteger("flaky.percent", 5);
    private static final Duration CHANGE_INTERVAL = Duration.ofMillis(Long.getLong("flaky.change.ms", 1_000));
    private static final String URL = S3Server.url("prod");

    @Test
    void everyCommandSucceedsAlthoughSomeRequestsFail() throws IOException {
        try (var bucket = new FlakyBucket(FAULT_PERCENT, System::nanoTime)) {
            bucket.setChangeInterval(CHANGE_INTERVAL);
            var settings = new HashMap<>(bucket.settings());
            var clusterId = fillAndLoseCluster(settings, bucket);

            try (var dryRun = BrokerProcess.launchSecured(settings, "--restore-from", URL, "--dry-run")) {
                int exitCode = timed("start --dry-run", () -> dryRun.process().awaitExit(Await.DEFAULT_TIMEOUT));
                assertEquals(0, exitCode, dryRun.process()::transcript);
            }
            try (var node = BrokerProcess.launchSecured(settings, "--restore-from", URL, "--take-over", clusterId)) {
                timed("start --restore-from", node::awaitReady);
                assertHasAllRecords(node);
                node.run("storage", "flush");
                run(node, "storage discard --yes");
                run(node, "topic delete orders --yes");
                run(node, "topic restore orders");
                assertHasAllRecords(node);
                node.run("topic", "delete", "orders", "--allow-loss");
                createTopic(node);
                run(node, "topic restore orders --merge");
                assertHasAllRecords(node);
            }
        }
    }

    /// Returns the id of the cluster.
    private static String fillAndLoseCluster(Map<String, String> settings, FlakyBucket bucket) throws IOException {
        try (var node = BrokerProcess.launchSecured(settings, "--object-store", URL)
                        .awaitReady();
                var admin = node.admin()) {
            createTopic(node);
            try (var producer = node.producer(Map.of())) {
                var sent = IntStream.range(0, PARTITIONS)
                        .mapToObj(index -> producer.send(new ProducerRecord<>("orders", index, "key", "" + index)))
                        .toList();
                for (var record : sent) assertDoesNotThrow(() -> record.get());
            }
            run(node, "storage flush");
            run(node, "storage backups");
            for (var command : List.of("storage verify", "storage verify --deep")) {
                var summary = run(node, command).getLast();
                assertTrue(summary.endsWith("0 missing, 0 corrupt, 0 orphaned"), summary);
            }
            Await.until("the metrics count each attempt", () -> countedRequests(node) == bucket.requests());
            return TestTopics.get(admin.describeCluster().clusterId());
        }
    }

    private static void createTopic(BrokerProcess node) {
        node.run("topic", "create", "orders", "--partitions", "" + PARTITIONS);
    }

    private static long countedRequests(BrokerProcess node) throws IOException {
        return SchemaRequests.get(node.httpUri("/metrics"))
                .body()
                .lines()
                .filter(line -> line.startsWith("millrace_object_store_requests_total"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private static void assertHasAllRecords(BrokerProcess node) {
        var values = timed("consume", () -> node.values("orders"));
        assertEquals(
                IntStream.range(0, PARTITIONS).boxed().toList(),
                values.stream().map(Integer::valueOf).sorted().toList());
    }

    @Test
    void aRestoreFromAStoreThatIsDownSaysThatItWaitsAndThenWhatIsWrong() throws IOException {
        try (var bucket = new FlakyBucket(100, System::nanoTime);
                var node = BrokerProcess.launchSecured(bucket.settings(), "--restore-from", URL)) {
            assertEquals(1, node.process().awaitExit(Await.DEFAULT_TIMEOUT));

            var output = node.process().transcript();
            assertTrue(output.contains("waiting for the store; failed requests that were repeated: "), output);
            assertTrue(output.contains("cannot restore from " + URL + ", and nothing was changed: "), output);
            assertTrue(bucket.requests() <= 20, bucket.requests() + " requests");
            assertFalse(Files.exists(node.dataDir()));
        }
    }

    private static List<String> run(BrokerProcess node, String command) {
        return timed(command, () -> node.run(command.split(" ", -1)));
    }

    private static <T> T timed(String name, Supplier<T> work) {
        long startNs = System.nanoTime();
        var result = work.get();
        System.out.printf("%s: %.1f s%n", name, (System.nanoTime() - startNs) / 1e9);
        return result;
    }
}
