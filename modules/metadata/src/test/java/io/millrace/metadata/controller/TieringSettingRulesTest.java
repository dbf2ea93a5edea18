package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TieringSettingRulesTest {

    private static final ConfigResource ORDERS = ConfigResource.topic("orders");
    private static final Map<String, String> WITH_STORE = Map.of("object.store.url", "s3://records");

    private TestController cluster = TestController.createWithNodes(1);

    @BeforeEach
    void createTopic() {
        cluster.restartWith(WITH_STORE);
        cluster.create("orders", 1);
    }

    @Test
    void tieringNeedsAStore() {
        cluster.restartWith(Map.of());
        assertEquals(
                "remote.storage.enable=true needs an object store: start all nodes with --object-store URL.",
                set("remote.storage.enable", "true"));
        assertEquals("", set("remote.storage.enable", "false"));
        cluster.restartWith(WITH_STORE);
        assertEquals("", set("remote.storage.enable", "true"));
    }

    @Test
    void aReadOnlyClusterTiersNoTopicsOfItsOwn() {
        cluster.restartWith(Map.of("object.store.url", "s3://records", "object.store.read.only", "true"));
        assertTrue(set("remote.storage.enable", "true").contains("read-only"));
    }

    @Test
    void tieringNeedsACompleteUpgrade() {
        cluster = TestController.withNodes(1);
        createTopic();
        assertTrue(set("remote.storage.enable", "true").contains("millrace cluster upgrade"));
        assertEquals("", set("remote.storage.enable", "false"));
    }

    @Test
    void recordsInTheStoreAreDeletedOnlyOnRequest() {
        uploadRecords();
        assertTrue(set("remote.storage.enable", "false").contains("set remote.log.delete.on.disable=true"));
        assertEquals("", set("remote.log.copy.disable", "true"));
        assertEquals("", set("remote.log.delete.on.disable", "true"));
        assertEquals("", set("remote.storage.enable", "false"));
    }

    @Test
    void theSettingOfATopicWithObjectsCannotBeRemovedIfTheDefaultIsOff() {
        assertEquals("", set("remote.storage.enable", "true"));
        uploadRecords();
        cluster.restartWith(Map.of("object.store.url", "s3://records", "log.remote.storage.enable", "false"));
        assertTrue(set("remote.storage.enable", null).contains("has records in the object store"));
        assertEquals("", set("remote.log.delete.on.disable", "true"));
        assertTrue(set("remote.storage.enable", null).contains("has records in the object store"));
        cluster.restartWith(WITH_STORE);
        assertEquals("", set("remote.storage.enable", null));
    }

    @Test
    void localRetentionIsAtMostTheTotalRetention() {
        cluster.set(ConfigResource.ALL_BROKERS, "log.retention.ms", "5000");
        assertEquals(
                "local.retention.ms (5001) must not be more than retention.ms (5000), which counts the records on the"
                        + " disks too.",
                set("local.retention.ms", "5001"));
        assertTrue(set("local.retention.ms", "-1").contains("(no limit)"));
        assertEquals("", set("local.retention.ms", "5000"));
        assertEquals("", set("local.retention.bytes", "100"));
        assertTrue(set("retention.bytes", "99").startsWith("local.retention.bytes (100)"));
    }

    @Test
    void settingsFromBeforeTheStoreDoNotBlockOtherChanges() {
        cluster.restartWith(Map.of());
        assertEquals("", set("local.retention.ms", "-1"));
        cluster.restartWith(WITH_STORE);
        assertEquals("", set("segment.ms", "1000"));
        assertEquals("", set("retention.bytes", "1000"));
    }

    private void uploadRecords() {
        var objects = new ManifestSummary(
                new ObjectRef(new ObjectId(0, 1), 10, 0),
                new OffsetRange(0, 10),
                0,
                1,
                100,
                new ManifestSummary.Oldest(10, 100, 0),
                new ManifestSummary.Compaction(0, 100, 0, ManifestSummary.NEVER));
        var log = new RemoteLog(1, 0, objects);
        cluster.apply(List.of(new MetadataRecord.RemoteLogSet(new PartitionId(TestController.id("orders"), 0), log)));
    }

    /// The message of the refusal; empty if the change was made.
    private String set(String name, @Nullable String value) {
        var result = ((ControllerResponse.ConfigsAltered) cluster.set(ORDERS, name, value))
                .resources()
                .getFirst();
        return Objects.requireNonNullElse(result.message(), "");
    }
}
