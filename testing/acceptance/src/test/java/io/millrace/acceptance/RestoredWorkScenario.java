package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.File;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Records that have yet to be processed or delivered survive a restore.
@MillraceOnly("Kafka has no restore")
@Tag("nightly")
@Tag("object-store")
class RestoredWorkScenario {

    private static final Map<String, String> SETTINGS = Map.of(
            "object.store.max.loss.ms",
            "10000",
            "object.store.delete.delay.ms",
            "1000",
            "object.store.backup.retention.ms",
            "0");
    private static final TopicPartition PURGED = new TopicPartition("purged", 0);
    private static final TopicPartition CONSUMED = new TopicPartition("consumed", 0);
    private static final int REMINDERS = 20_000;

    @TempDir
    Path bucket;

    @Test
    void aGroupThatGoesBackFindsItsDeletedInput() throws Exception {
        try (var node = start();
                var admin = node.admin();
                var producer = node.producer(Map.of("transactional.id", "worker"));
                var consumer = new KafkaConsumer<>(
                        Map.<String, Object>of("bootstrap.servers", node.bootstrap(), "group.id", "workers"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            create(admin, "purged", Map.of());
            create(admin, "consumed", Map.of("retention.consumers", "workers"));
            create(admin, "output", Map.of("remote.copy.lag.ms", "3600000"));
            producer.initTransactions();
            awaitBackups(2);
            try (var source = node.producer(Map.of())) {
                for (var topic : List.of("purged", "consumed"))
                    source.send(new ProducerRecord<>(topic, "order")).get();
            }
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("output", "paid")).get();
            producer.sendOffsetsToTransaction(
                    Map.of(PURGED, new OffsetAndMetadata(1), CONSUMED, new OffsetAndMetadata(1)),
                    consumer.groupMetadata());
            producer.commitTransaction();
            admin.deleteRecords(Map.of(PURGED, RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            Await.until(
                    "the input is deleted",
                    () -> !consumer.beginningOffsets(List.of(PURGED, CONSUMED)).containsValue(0L));
            awaitBackups(5);
        }
        try (var node = BrokerProcess.launchSecured(
                        SETTINGS, "--restore-from", "file://" + bucket, "--take-over", owner())
                .awaitReady()) {
            assertEquals(List.of(), node.values("output"));
            assertEquals(List.of("order"), node.values("purged"));
            assertEquals(List.of("order"), node.values("consumed"));
        }
    }

    @Test
    void deletedRecordsThatNoGroupNeedsLeaveTheStore() throws Exception {
        try (var node = start();
                var admin = node.admin();
                var producer = node.producer(Map.of("transactional.id", "worker"))) {
            create(admin, "purged", Map.of());
            producer.initTransactions();
            run(node, "produce", "purged", "order");
            admin.deleteRecords(Map.of(PURGED, RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            assertTrue(filesIn("topics").anyMatch(name -> name.endsWith(".log")));
            Await.until("the object is deleted", () -> filesIn("topics").noneMatch(name -> name.endsWith(".log")));
        }
    }

    @Test
    void anInterruptedRestoreOfATopicIsRepeatedForItsDelayedRecords() throws Exception {
        try (var node = start();
                var admin = node.admin()) {
            create(admin, "reminders", Map.of("delivery.delay", "on"));
            try (var producer = node.producer(Map.of())) {
                for (int i = 0; i < REMINDERS; i++) {
                    var reminder = new ProducerRecord<String, String>("reminders", "x".repeat(1_000));
                    reminder.headers().add("deliver-after", "24h".getBytes(StandardCharsets.UTF_8));
                    var _ = producer.send(reminder);
                }
            }
            run(node, "storage", "flush");
            long bytes = delayLogBytes(node);
            try (var http = HttpClient.newHttpClient()) {
                var _ = http.sendAsync(
                        HttpRequest.newBuilder(node.httpUri("/api/v1/storage/restore"))
                                .header("Content-Type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofString(
                                        "{\"topic\": \"reminders\", \"as\": \"copy\"}"))
                                .build(),
                        HttpResponse.BodyHandlers.discarding());
                Await.until("some delayed records are stored", () -> delayLogBytes(node) > bytes + bytes / 20);
                node.killAndRestart();
            }
            run(node.awaitReady(), "topic", "restore", "reminders", "--as", "copy");
            var waiting = "millrace_delayed_records %d.0".formatted(2 * REMINDERS);
            Await.until(
                    waiting,
                    () -> SchemaRequests.get(node.httpUri("/metrics"))
                            .body()
                            .lines()
                            .anyMatch(waiting::equals));
        }
    }

    private BrokerProcess start() {
        return BrokerProcess.launchSecured(SETTINGS, "--object-store", "file://" + bucket)
                .awaitReady();
    }

    private static void create(Admin admin, String topic, Map<String, String> settings) {
        TestTopics.get(admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings)))
                .all());
    }

    private static void run(BrokerProcess node, String... arguments) {
        CliRun.at(node.bootstrap(), new byte[0], arguments).exits(0);
    }

    private String owner() throws IOException {
        return Files.readString(bucket.resolve("cluster")).strip();
    }

    private void awaitBackups(int count) {
        var seen = new HashSet<>(filesIn("backups").toList());
        int wanted = seen.size() + count;
        Await.until("further backups", () -> {
            filesIn("backups").forEach(seen::add);
            return seen.size() >= wanted;
        });
    }

    private static long delayLogBytes(BrokerProcess node) {
        return NewerBackupScenario.filesIn(node.dataDir().toFile())
                .filter(name -> name.contains("__delayed_records") && name.endsWith(".log"))
                .mapToLong(name -> new File(name).length())
                .sum();
    }

    private Stream<String> filesIn(String folder) {
        return NewerBackupScenario.filesIn(bucket.resolve(folder).toFile());
    }
}
