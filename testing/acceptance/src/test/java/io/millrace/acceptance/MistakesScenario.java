package io.millrace.acceptance;

import static io.millrace.acceptance.TestTopics.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two teams share three nodes. While their applications run, the shop makes one mistake after the other, and
/// undoes each with the command of the manual. Nobody flushes, and the store gets nothing by itself in that time.
@MillraceOnly("Kafka has no backups")
@Tag("full")
@Tag("object-store")
@Weight(3)
class MistakesScenario {

    private static final String SHOP = """
            owner: shop
            topics: [{name: orders, partitions: 2, config: {retention.ms: %s}}, {name: counts, partitions: 2}]
            views: [{name: orders.plain, from: orders, where: NOT region = 'EU'}]
            queues: [{name: packers, topic: orders}, {name: mails, retries: 7, partitions: 1}]
            """;

    private static final long MONTH_MS = Duration.ofDays(30).toMillis();

    private final Path folder;
    private final Cluster cluster;
    private final List<AutoCloseable> running = new ArrayList<>();
    private final Map<String, RunningClient> readers = new LinkedHashMap<>();

    MistakesScenario(@TempDir Path folder, @TempDir Path store) {
        this.folder = folder;
        this.cluster = Cluster.start(
                3,
                new Millrace(),
                Map.of("object.store.url", "file://" + store, "cluster.session.timeout.ms", "60000"));
    }

    @AfterEach
    void stopAll() throws Exception {
        for (var client : running) client.close();
        cluster.close();
    }

    @Test
    void everyMistakeIsUndoneWhileApplicationsRun() throws Exception {
        apply(0, "owner: billing\ntopics: [{name: invoices, partitions: 1}]", "");
        apply(0, SHOP.formatted(MONTH_MS), "");
        var streams = keep(StreamsScenario.WORD_COUNT.start(
                List.of(
                        cluster.bootstrap(),
                        "orders",
                        "counts",
                        folder.resolve("state").toString(),
                        "commit.interval.ms=500"),
                Map.of()));
        var invoices = keep(RunningClient.producer(cluster.bootstrap(), "invoices", "invoice", 1));
        var orders = keep(RunningClient.producer(cluster.bootstrap(), "orders", "order", 1));
        startReaders();
        streams.awaitLine("counted");
        awaitReaders();

        deleteTheTopic(orders);
        purgeTheTopic(orders);
        purgeAndDeleteAQueue();
        orders.stop();
        var written = RunningClient.valuesOf(orders);
        readers.forEach((name, reader) -> {
            Await.until(
                    "all orders at " + name,
                    () -> RunningClient.valuesOf(reader).containsAll(written));
            assertSameRecords(written, RunningClient.valuesOf(reader), name);
        });
        assertCounted(written.size());

        shortenTheRetention();
        assertSameRecords(written, cluster.node(1).values("orders"), "the topic");
        assertSameRecords(written, cluster.node(1).values("orders.plain"), "the view");
        readers.forEach((name, reader) -> {
            reader.stop();
            assertSameRecords(written, RunningClient.valuesOf(reader), name);
        });
        invoices.stop();
        assertEquals(RunningClient.valuesOf(invoices), cluster.node(1).values("invoices"));
        assertHas("nothing to change", apply(0, SHOP.formatted(MONTH_MS), " --prune --yes"));
        cli(0, "storage verify --deep");
    }

    /// They begin at offset 0, and would jump to the end if they lost their positions.
    private void startReaders() {
        var protocols = Map.of(
                "eager", Map.of("group.protocol", "classic"),
                "cooperative", Map.of("partition.assignment.strategy", CooperativeStickyAssignor.class.getName()),
                "modern", Map.of("group.protocol", "consumer"),
                "viewer", Map.<String, String>of());
        protocols.forEach((group, protocol) -> {
            var topic = group.equals("viewer") ? "orders.plain" : "orders";
            try (var admin = cluster.node(1).admin()) {
                var first = new OffsetAndMetadata(0);
                get(admin.alterConsumerGroupOffsets(
                                group, Map.of(new TopicPartition(topic, 0), first, new TopicPartition(topic, 1), first))
                        .all());
            }
            var settings = new HashMap<>(protocol);
            settings.putAll(Map.of(
                    "auto.offset.reset", "latest", "enable.auto.commit", "true", "auto.commit.interval.ms", "500"));
            readers.put(
                    group,
                    keep(RunningClient.consumer(ClientAccess.plaintext(cluster.bootstrap()), settings, group, topic)));
        });
        readers.put("packers", keep(RunningClient.worker(cluster.bootstrap(), "packers", "orders")));
    }

    /// The producer creates the topic again at once, and the consumers read on.
    private void deleteTheTopic(RunningClient producer) {
        try (var admin = cluster.node(2).admin()) {
            get(admin.deleteTopics(List.of("orders")).all());
        }
        RunningClient.awaitProgress(producer);
        readers.forEach((name, reader) -> {
            if (!name.equals("viewer")) RunningClient.awaitProgress(reader);
        });

        assertHas("created again", cli(0, "topic restore orders"));
        awaitReaders();
        assertHas("--deleted-since", cli(1, "topic restore orders"));
    }

    private void purgeTheTopic(RunningClient producer) {
        cli(0, "topic delete-records orders --before 5 --yes");
        RunningClient.awaitProgress(producer);
        assertFalse(cluster.node(1).values("orders").contains("order-0"));

        assertHas("orders-0: offsets 0 to", cli(0, "topic restore orders --deleted-since -1h"));
        awaitReaders();
    }

    /// A worker does later jobs before the purge is noticed.
    private void purgeAndDeleteAQueue() {
        cli(0, "produce mails a b");
        cli(0, "produce mails reminder --header deliver-after=1h");
        cli(0, "queue purge mails --yes");
        var worker = keep(RunningClient.worker(cluster.bootstrap(), "mails", "mails"));
        cli(0, "produce mails c");
        worker.awaitCount(1);
        cli(0, "topic restore mails --deleted-since -1h");
        worker.awaitCount(3);
        worker.stop();
        assertEquals(List.of("c", "a", "b"), RunningClient.valuesOf(worker));

        cli(0, "produce mails d");
        cli(0, "queue delete mails --yes");
        cli(0, "topic restore mails");
        var next = keep(RunningClient.worker(cluster.bootstrap(), "mails", "mails"));
        next.awaitCount(1);
        assertEquals(List.of("d"), RunningClient.valuesOf(next));
        assertEquals(
                1,
                cli(0, "topic delayed list mails")
                        .lines()
                        .filter(line -> line.contains("reminder"))
                        .count());
    }

    private void shortenTheRetention() throws IOException {
        var before = "@" + System.currentTimeMillis();
        assertHas("--allow-loss", apply(2, SHOP.formatted("30ms"), " --yes"));
        apply(0, SHOP.formatted("30ms"), " --allow-loss");
        Await.until("the loss", () -> cluster.node(1).values("orders").isEmpty());

        assertHas("from 30 to " + MONTH_MS, cli(0, "topic restore orders --deleted-since " + before));
    }

    /// Each order has the word "order" and a number of its own.
    private void assertCounted(int orders) {
        var settings = Map.<String, Object>of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest");
        var counts = new TreeMap<String, Long>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer())) {
            consumer.assign(List.of(new TopicPartition("counts", 0), new TopicPartition("counts", 1)));
            Await.until("all counts", Duration.ofSeconds(40), () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(count -> counts.put(count.key(), count.value()));
                return counts.size() > orders && counts.getOrDefault("order", 0L) >= orders;
            });
        }
        counts.values().removeIf(count -> count == 1);
        assertEquals(Map.of("order", (long) orders), counts);
    }

    private void awaitReaders() {
        RunningClient.awaitProgress(readers.values().toArray(RunningClient[]::new));
    }

    private <T extends AutoCloseable> T keep(T client) {
        running.add(client);
        return client;
    }

    private String apply(int exitCode, String file, String options) throws IOException {
        return cli(exitCode, "apply -f " + Files.writeString(folder.resolve("cluster.yaml"), file) + options);
    }

    private String cli(int exitCode, String command) {
        var run = CliRun.at(cluster.bootstrap(), new byte[0], command.split(" ", -1))
                .exits(exitCode);

        return run.out() + run.err();
    }

    private static void assertSameRecords(List<String> expected, List<String> actual, String where) {
        var extra = new ArrayList<>(actual);
        var missing = new ArrayList<String>();
        for (var value : expected) if (!extra.remove(value)) missing.add(value);
        assertEquals(
                Map.of("missing", List.of(), "repeated", List.of()),
                Map.of("missing", missing, "repeated", extra),
                where);
    }

    private static void assertHas(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }
}
