package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The store of a running [OrderPipeline] is copied at random moments, and each copy is restored.
@MillraceOnly("Kafka has no restore")
@Tag("nightly")
@Tag("object-store")
@Weight(3)
class ConsistentRestoreScenario {

    private static final String TOKEN = "ab".repeat(32);
    private static final Map<String, String> SETTINGS =
            Map.of("object.store.max.loss.ms", "4000", "transaction.state.log.num.partitions", "4");

    private final long seed = Long.getLong("millrace.seed", System.nanoTime());
    private final List<Long> acknowledgedMs = new CopyOnWriteArrayList<>();
    private final List<String> flushed = new ArrayList<>();

    @Test
    @Timeout(600)
    void anExactlyOncePipelineGoesOnFromAnyMoment(@TempDir Path folder) throws Exception {
        System.out.println("-Dmillrace.seed=" + seed);
        var copies = IntStream.range(0, Integer.getInteger("millrace.restores", 4))
                .mapToObj(index -> folder.resolve("copy" + index))
                .toList();
        runAndCopy(Files.createDirectory(folder.resolve("store")), copies);
        for (var copy : copies) {
            try (var node = BrokerProcess.launchSecured(
                    SETTINGS,
                    "--restore-from",
                    "file://" + copy,
                    "--take-over",
                    Files.readString(copy.resolve("cluster")).strip())) {
                var report = Files.readString(node.awaitReady().dataDir().resolve("restore.txt"));
                System.out.print(report);
                assertConsistent(node);
                assertReportedTimes(node, report);
                assertFalse(report.contains("WARNING"), report);
                if (copy.equals(copies.getFirst())) assertGoesOn(node);
                if (copy.equals(copies.getLast())) {
                    assertTrue(node.values("shipped").containsAll(flushed), "what was committed before the flush");
                    assertRestoresReminders(node);
                }
            }
        }
    }

    private void runAndCopy(Path store, List<Path> copies) throws Exception {
        var random = new Random(seed);
        var url = "file://" + store;
        try (var first = BrokerProcess.launchSecured(SETTINGS, "--object-store", url, "--token", TOKEN, "--new-cluster")
                        .awaitReady();
                var _ = BrokerProcess.launchSecured(
                                SETTINGS, "--object-store", url, "--token", TOKEN, "--join", first.clusterAddress())
                        .awaitReady()) {
            OrderPipeline.createTopics(first);
            try (var pipeline = new OrderPipeline(first, seed)) {
                pipeline.feed(acknowledgedMs);
                Await.until("the first output", () -> !first.values("shipped").isEmpty());
                awaitOrdersFor(10_000);
                for (var copy : copies) {
                    awaitOrdersFor(random.nextInt(200, 3_000));
                    if (copy.equals(copies.getLast())) {
                        flushed.addAll(first.values("shipped"));
                        first.run("storage", "flush");
                    }
                    copy(store, copy);
                }
            }
        }
    }

    private void awaitOrdersFor(long durationMs) {
        long endMs = System.currentTimeMillis() + durationMs;
        Await.until("more orders", () -> acknowledgedMs.getLast() > endMs);
    }

    /// The backups first, so that the copy has all that they name. Old backups vanish meanwhile.
    private static void copy(Path store, Path copy) throws IOException {
        for (var name : List.of("backups", "cluster", "topics", "delayed")) {
            Files.walkFileTree(store.resolve(name), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    var target = copy.resolve(store.relativize(file));
                    Files.createDirectories(target.getParent());
                    try {
                        Files.createLink(target, file);
                        return FileVisitResult.CONTINUE;
                    } catch (IOException e) {
                        return visitFileFailed(file, e);
                    }
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                    if (failure instanceof NoSuchFileException) return FileVisitResult.CONTINUE;
                    throw failure;
                }
            });
        }
    }

    private static void assertConsistent(BrokerProcess node) throws Exception {
        var paying = offsets(node, "paying");
        var paid = consumed(node, "orders", paying);
        assertFalse(paid.isEmpty());
        assertEquals(paid, sorted(node.values("paid")), "paid");
        assertEquals(consumed(node, "paid", offsets(node, "shipping")), sorted(node.values("shipped")), "shipped");

        var ledger = new TreeMap<Integer, Long>();
        for (var record : TestTopics.readCommitted(node.bootstrap(), "ledger"))
            ledger.put(
                    Integer.valueOf(new String(record.key(), UTF_8)), Long.valueOf(new String(record.value(), UTF_8)));
        assertEquals(paying, ledger, "ledger");

        var soon = paid.stream().filter(OrderPipeline::isRemindedSoon).toList();
        var waiting = "millrace_delayed_records %d.0".formatted(paid.size() - soon.size());
        Await.until("the reminders", () -> node.values("reminders").size() >= soon.size());
        Await.until(
                waiting,
                () -> SchemaRequests.get(node.httpUri("/metrics"))
                        .body()
                        .lines()
                        .anyMatch(waiting::equals));
        assertEquals(soon, sorted(node.values("reminders")), "reminders");
    }

    /// No order is lost that was acknowledged before the time in the report.
    private void assertReportedTimes(BrokerProcess node, String report) {
        var orders = new HashSet<>(node.values("orders"));
        var times = Pattern.compile("orders-\\d: .*, up to (\\S+)")
                .matcher(report)
                .results()
                .map(match -> Instant.parse(match.group(1)).toEpochMilli())
                .toList();
        for (int order = 0; order < acknowledgedMs.size(); order++)
            assertTrue(
                    orders.contains("" + order)
                            || acknowledgedMs.get(order) >= times.get(order % OrderPipeline.PARTITIONS),
                    "order " + order);
    }

    private void assertGoesOn(BrokerProcess node) throws Exception {
        var orders = sorted(node.values("orders"));
        try (var _ = new OrderPipeline(node, seed)) {
            Await.until("all orders", () -> node.values("shipped").size() >= orders.size());
        }
        assertEquals(orders, sorted(node.values("shipped")));
        assertConsistent(node);
        node.run("storage", "verify", "--deep");
    }

    private static void assertRestoresReminders(BrokerProcess node) throws Exception {
        node.run("storage", "flush");
        node.run("topic", "delete", "reminders", "--yes");
        node.run("topic", "restore", "reminders");
        assertConsistent(node);
    }

    private static Map<Integer, Long> offsets(BrokerProcess node, String group) throws Exception {
        var offsets = new TreeMap<Integer, Long>();
        try (var admin = node.admin()) {
            admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .forEach((partition, offset) -> offsets.put(partition.partition(), offset.offset()));
        }
        return offsets;
    }

    private static List<String> consumed(BrokerProcess node, String topic, Map<Integer, Long> offsets) {
        return TestTopics.readCommitted(node.bootstrap(), topic).stream()
                .filter(record -> record.offset() < offsets.getOrDefault(record.partition(), 0L))
                .map(record -> new String(record.value(), UTF_8))
                .sorted()
                .toList();
    }

    private static List<String> sorted(List<String> values) {
        return values.stream().sorted().toList();
    }
}
