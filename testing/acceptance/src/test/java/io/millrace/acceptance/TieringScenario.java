package io.millrace.acceptance;

import static io.millrace.acceptance.TestTopics.get;
import static io.millrace.acceptance.TieredTopic.SEGMENT_RECORDS;
import static io.millrace.acceptance.TieredTopic.numbers;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.store.Listing;
import io.millrace.store.S3Server;
import io.millrace.store.StoreCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// One node with a bucket: every reader gets the same records from the store as from the disk.
@Tag("full")
@Tag("object-store")
@MillraceOnly("Kafka needs a plugin for an object store")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Weight(2)
class TieringScenario {

    private static final int RECORDS = 3 * SEGMENT_RECORDS;

    private S3Server server;
    private StoreCalls bucket;
    private BrokerProcess node;
    private Admin admin;

    /// Its first two segments are only in the store, and its last records only on the disk. Tests do not change
    /// it.
    private TieredTopic bothTiers;

    @BeforeAll
    void start(@TempDir Path directory) {
        server = new S3Server(S3Server.Kind.S3PROXY, directory).start();
        bucket = server.open("cluster");
        node = BrokerProcess.start(TieredTopic.nodeSettings(S3Server.url("cluster"), server.settings()));
        admin = TestTopics.admin(node);
        bothTiers = topic(Map.of()).produce(RECORDS - 10).awaitTiered(2 * 100);
        bothTiers.set(Map.of("remote.log.copy.disable", "true"));
        bothTiers.produce(10);
    }

    @AfterAll
    void stop() {
        admin.close();
        node.close();
        bucket.close();
        server.close();
    }

    private TieredTopic topic(Map<String, String> settings) {
        return new TieredTopic(admin, node.bootstrap(), 1, settings);
    }

    @Test
    void aConsumerReadsBothTiersFromAnyOffset() {
        assertEquals(numbers(0, RECORDS), bothTiers.read(0));
        assertEquals(numbers(123, RECORDS), bothTiers.read(123));
    }

    @Test
    void offsetsAreFoundInBothTiers() {
        assertEquals(0, bothTiers.offset(OffsetSpec.earliest()));
        assertEquals(RECORDS - 11, bothTiers.offset(OffsetSpec.latestTiered()));
        assertEquals(RECORDS - 10, bothTiers.offset(OffsetSpec.earliestPendingUpload()));
        assertEquals(RECORDS - 1, bothTiers.offset(OffsetSpec.maxTimestamp()));
        long border = bothTiers.offset(OffsetSpec.earliestLocal());
        for (long offset : List.of(0L, 57L, border - 1, border, RECORDS - 1L))
            assertEquals(offset, bothTiers.offset(OffsetSpec.forTimestamp(TieredTopic.FIRST_TIMESTAMP_MS + offset)));
    }

    @Test
    void theRestApiReadsAndSearchesTheStore() {
        var api = HttpApi.of(node);
        var path = "topics/" + bothTiers.name();
        assertEquals(
                TieredTopic.value(57),
                api.get(path + "/messages?offset=57&max=1")
                        .at("/messages/0/value")
                        .asText());
        var since = path + "/messages?max=1&since=" + (TieredTopic.FIRST_TIMESTAMP_MS + 130);
        assertEquals(130, api.get(since).at("/messages/0/offset").asInt(-1));
        assertEquals(
                7,
                api.get(path + "/search?text=%237%23&order=oldest&max=1")
                        .at("/messages/0/offset")
                        .asInt(-1));
    }

    @Test
    void aViewShowsItsRecordsOfBothTiers() {
        Millrace.run(
                node.bootstrap(),
                "topic",
                "view",
                "create",
                "odd",
                "--from",
                bothTiers.name(),
                "--where",
                "tag = 'odd'");
        assertEquals(
                numbers(0, RECORDS).stream().filter(number -> number % 2 == 1).toList(),
                Millrace.run(node.bootstrap(), "consume", "odd").stream()
                        .map(TieredTopic::numberOf)
                        .toList());
    }

    @Test
    void aShareGroupGetsEachRecordOfBothTiers() {
        TestTopics.setGroupConfig(node, "workers", "share.auto.offset.reset", "earliest");
        var values = Millrace.run(
                node.bootstrap(),
                "consume",
                bothTiers.name(),
                "--share-group",
                "workers",
                "--follow",
                "--max",
                "" + RECORDS);
        assertEquals(
                numbers(0, RECORDS),
                values.stream().map(TieredTopic::numberOf).sorted().toList());
    }

    @Test
    void abortedRecordsInTheStoreStayHidden() {
        var topic = topic(Map.of());
        try (var producer = topic.producer(Map.of("transactional.id", topic.name()))) {
            producer.initTransactions();
            for (int transaction = 0; transaction < 3; transaction++) {
                producer.beginTransaction();
                topic.send(producer, SEGMENT_RECORDS);
                if (transaction == 1) producer.abortTransaction();
                else producer.commitTransaction();
            }
        }
        topic.awaitTiered(2 * SEGMENT_RECORDS + 2);
        var last = numbers(2 * SEGMENT_RECORDS, RECORDS);
        assertEquals(
                Stream.concat(numbers(0, SEGMENT_RECORDS).stream(), last.stream())
                        .toList(),
                topic.read(0));
        assertEquals(last, topic.read(SEGMENT_RECORDS + 50));
    }

    @Test
    void tieringIsSwitchedOnAndOffAndOnAgain() {
        var topic = topic(Map.of("remote.storage.enable", "false")).produce(RECORDS);
        assertEquals(-1, topic.offset(OffsetSpec.latestTiered()));
        topic.set(Map.of("remote.storage.enable", "true"));
        assertEquals(numbers(0, RECORDS), topic.awaitTiered(200).read(0));

        var refusal = assertThrows(AssertionError.class, () -> topic.set(Map.of("remote.storage.enable", "false")));
        assertInstanceOf(InvalidConfigurationException.class, refusal.getCause());
        topic.set(Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"));
        awaitNoRecordsBelow(topic.keyPrefix());
        int start = (int) topic.offset(OffsetSpec.earliest());
        assertEquals(start, topic.offset(OffsetSpec.earliestLocal()));

        topic.produce(RECORDS).set(Map.of("remote.storage.enable", "true"));
        assertEquals(
                numbers(start, 2 * RECORDS), topic.awaitTiered(RECORDS + 100).read(start));
    }

    @Test
    void recordsInTheStoreAreDeletedOnRequestAfterConsumptionAndWithTheirTopic() {
        var topic = topic(Map.of()).produce(RECORDS).awaitTiered(200);
        get(admin.deleteRecords(Map.of(topic.partition(), RecordsToDelete.beforeOffset(57)))
                .all());
        assertEquals(57, topic.offset(OffsetSpec.earliest()));
        assertEquals(numbers(57, RECORDS), topic.read(57));
        assertThrows(OffsetOutOfRangeException.class, () -> topic.read(56));

        get(admin.alterConsumerGroupOffsets("billing", Map.of(topic.partition(), new OffsetAndMetadata(150)))
                .all());
        topic.set(Map.of("retention.consumers", "billing"));
        Await.until("the deletion of consumed records", () -> topic.offset(OffsetSpec.earliest()) == 150);
        assertEquals(numbers(150, RECORDS), topic.read(150));

        var prefix = topic.keyPrefix();
        assertNotEquals(0, recordBytesBelow(prefix));
        get(admin.deleteTopics(List.of(topic.name())).all());
        awaitNoRecordsBelow(prefix);
    }

    @Test
    void aCompactedTopicIsCompactedInTheStore() {
        var topic = topic(Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0"));
        topic.produce(RECORDS).awaitTiered(200);
        Await.until("one record for each key", () -> topic.read(0).equals(numbers(RECORDS - 10, RECORDS)));
        var prefix = topic.keyPrefix();
        Await.until("the deletion of the old objects", () -> recordBytesBelow(prefix) < 200_000);
    }

    @Test
    void noAnswerAndNoLogHasTheCredentials() throws IOException {
        var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        var described = get(admin.describeConfigs(List.of(broker), new DescribeConfigsOptions().includeSynonyms(true))
                .all());
        var output = new StringBuilder();
        for (var entry : TestTopics.getValue(described, broker).entries())
            output.append(entry.value())
                    .append(entry.synonyms().stream()
                            .map(ConfigEntry.ConfigSynonym::value)
                            .toList());
        assertTrue(output.toString().contains(server.endpoint()));
        for (var path : List.of("/metrics", "/api/v1/cluster", "/api/v1/nodes")) {
            try (var body = node.httpUri(path).toURL().openStream()) {
                output.append(new String(body.readAllBytes(), UTF_8));
            }
        }
        output.append(node.process().lines()).append(node.process().errorLines());
        var invitation = Millrace.run(node.bootstrap(), "cluster", "invite", "--data", "" + node.dataDir());
        assertTrue(invitation.getFirst().contains("--object-store s3://records/cluster"), invitation.getFirst());
        output.append(invitation);
        for (var secret : List.of(S3Server.SECRET, S3Server.ACCESS_KEY_ID))
            assertFalse(output.toString().contains(secret), secret);
    }

    private void awaitNoRecordsBelow(String prefix) {
        Await.until("the deletion of " + prefix, () -> recordBytesBelow(prefix) == 0);
    }

    private long recordBytesBelow(String prefix) {
        return bucket.listAll(prefix).stream()
                .filter(object -> object.key().endsWith(".log"))
                .mapToLong(Listing.Entry::sizeBytes)
                .sum();
    }
}
