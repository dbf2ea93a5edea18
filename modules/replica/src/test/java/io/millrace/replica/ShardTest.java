package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.PartitionState;
import io.millrace.replica.Shard.LookupResult;
import io.millrace.replica.config.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ShardTest extends ReplicaTest {

    private static final Uuid ORDERS = ReplicaFixture.ORDERS;

    private LookupResult.Unavailable unavailable(Errors code) {
        return new LookupResult.Unavailable(code);
    }

    @Test
    void requestsWaitWhileAPartitionOpens() {
        fixture.createOrders(2);
        var first = fixture.shard.find(ORDERS, 0);
        var second = fixture.shard.find(ORDERS, 0);
        var open = fixture.shard.whenOpen(List.of(ORDERS, new Uuid(9, 9)));
        assertNull(fixture.shard.partitionIfOpen(ORDERS, 0));
        assertFalse(first.isDone() || open.isDone());

        fixture.runUntilIdle();
        var partition = fixture.shard.partitionIfOpen(ORDERS, 0);
        assertNotNull(partition);
        assertEquals(new LookupResult.Local(partition), first.value());
        assertEquals(first.value(), second.value());
        assertTrue(open.value());
        assertEquals(2, fixture.shard.partitions().size());
        assertEquals(first.value(), fixture.shard.find(ORDERS, 0).value(), "an open partition is returned at once");
        assertTrue(fixture.shard.whenOpen(List.of(ORDERS)).isDone());
    }

    @Test
    void unavailablePartitionsAreRefusedWithTheFittingError() {
        fixture.createOrders(1);
        fixture.change(new PartitionCreated(ORDERS, 1, PartitionState.ofReplicas(List.of(2))));
        fixture.runUntilIdle();
        assertEquals(
                unavailable(Errors.UNKNOWN_TOPIC_ID),
                fixture.shard.find(new Uuid(9, 9), 0).value());
        assertEquals(
                unavailable(Errors.UNKNOWN_TOPIC_OR_PARTITION),
                fixture.shard.find(ORDERS, 2).value());
        assertEquals(
                unavailable(Errors.UNKNOWN_TOPIC_OR_PARTITION),
                fixture.shard.find(ORDERS, -1).value());
        assertEquals(
                unavailable(Errors.NOT_LEADER_OR_FOLLOWER),
                fixture.shard.find(ORDERS, 1).value());
        assertNull(fixture.shard.partitionIfOpen(ORDERS, 1));
        assertNull(fixture.shard.partitionIfOpen(ORDERS, -1));
    }

    @Test
    void partitionsThatAreAddedOpenToo() {
        fixture.orders();
        fixture.change(new PartitionCreated(ORDERS, 1, PartitionState.ofReplicas(List.of(1))));
        var added = fixture.shard.find(ORDERS, 1);
        fixture.runUntilIdle();
        assertInstanceOf(LookupResult.Local.class, added.value());
    }

    @Test
    void aPartitionThatCannotBeOpenedIsOfflineAndGoesWithItsTopic() throws IOException {
        var files = dir.resolve("orders-0");
        Files.createDirectories(files);
        Files.createFile(files.resolve("00000000000000000000.log"));
        fixture.createOrders(1);
        var waiting = fixture.shard.find(ORDERS, 0);
        fixture.runUntilIdle();
        assertEquals(unavailable(Errors.KAFKA_STORAGE_ERROR), waiting.value());
        assertEquals(
                unavailable(Errors.KAFKA_STORAGE_ERROR),
                fixture.shard.find(ORDERS, 0).value());
        assertNull(fixture.shard.partitionIfOpen(ORDERS, 0));
        assertEquals(List.of(), fixture.shard.partitions());
        assertTrue(fixture.shard.whenOpen(List.of(ORDERS)).isDone());

        fixture.change(new TopicDeleted(ORDERS));
        assertTrue(Files.exists(files), "the owner of these files is unknown");
        assertEquals(
                unavailable(Errors.UNKNOWN_TOPIC_ID),
                fixture.shard.find(ORDERS, 0).value());
    }

    @Test
    void theFilesOfABrokenPartitionGoWithItsTopic() throws IOException {
        fixture.orders();
        fixture.close();
        fixture = new ReplicaFixture(dir);
        fixture.disk.failsReads = true;
        fixture.createOrders(1);
        fixture.loop.endIteration();
        fixture.files.runAll();
        fixture.disk.failsReads = false;
        fixture.loop.endIteration();
        assertEquals(
                unavailable(Errors.KAFKA_STORAGE_ERROR),
                fixture.shard.find(ORDERS, 0).value());
        fixture.change(new TopicDeleted(ORDERS));
        assertOnlyRenamedFiles();
    }

    private void assertOnlyRenamedFiles() throws IOException {
        fixture.files.runAll();
        try (var entries = Files.list(dir)) {
            var names = entries.map(path -> path.getFileName().toString())
                    .filter(name -> name.startsWith("orders-"))
                    .toList();
            assertEquals(1, names.size(), names::toString);
            assertTrue(names.getFirst().endsWith("-delete"), names.getFirst());
        }
    }

    @Test
    void deletingATopicDeletesItsFilesAndAnswersAllRequests() throws IOException {
        var partition = fixture.orders();
        var bytes = fixture.batch();
        var waiting = partition.append(bytes, (short) -1, fixture.release(bytes));
        var notified = new ArrayList<String>();
        partition.addListener(() -> notified.add("notified"));
        fixture.change(new TopicDeleted(ORDERS));

        assertTrue(waiting.isDone());
        assertEquals(1, fixture.released);
        assertEquals(List.of("notified"), notified);
        assertTrue(partition.checkLeaderEpoch(-1) != Errors.NONE, "nothing can be read there any more");
        assertOnlyRenamedFiles();
        assertEquals(List.of(), fixture.shard.partitions());
        fixture.loop.endIteration();

        var again = new Uuid(5, 5);
        fixture.change(
                new TopicCreated(again, "orders"),
                new PartitionCreated(again, 0, PartitionState.ofReplicas(List.of(1))));
        fixture.runUntilIdle();
        var fresh = fixture.shard.partitionIfOpen(again, 0);
        assertNotNull(fresh);
        assertEquals(0, fresh.logEndOffset());
    }

    @Test
    void aLargeTopicIsDeletedInSeveralLoopIterations() throws IOException {
        fixture.createOrders(120);
        fixture.runUntilIdle();
        var last = fixture.shard.partitionIfOpen(ORDERS, 119);
        assertNotNull(last);
        fixture.change(new TopicDeleted(ORDERS));

        assertNull(fixture.shard.partitionIfOpen(ORDERS, 119), "it cannot be looked up any more");
        assertEquals(Errors.NONE, last.checkLeaderEpoch(-1), "it is not stopped yet");
        fixture.runUntilIdle();
        assertEquals(Errors.KAFKA_STORAGE_ERROR, last.checkLeaderEpoch(-1));
        assertEquals(120, countDeletedDirectories());
    }

    private long countDeletedDirectories() throws IOException {
        try (var entries = Files.list(dir)) {
            return entries.filter(path -> path.toString().endsWith("-delete")).count();
        }
    }

    @Test
    void aNewTopicOfTheSameNameWaitsForTheDeletionOfTheOldFiles() throws IOException {
        fixture.orders();
        var again = new Uuid(5, 5);
        fixture.change(
                new TopicDeleted(ORDERS),
                new TopicCreated(again, "orders"),
                new PartitionCreated(again, 0, PartitionState.ofReplicas(List.of(1))));
        var waiting = fixture.shard.find(again, 0);
        assertFalse(waiting.isDone());
        fixture.runUntilIdle();
        assertInstanceOf(Shard.LookupResult.Local.class, waiting.value());
        assertNotNull(fixture.shard.partitionIfOpen(again, 0));
    }

    @Test
    void aTopicDeletedWhileItOpensLeavesNothing() throws IOException {
        fixture.createOrders(1);
        fixture.loop.endIteration();
        fixture.files.runAll();
        var waiting = fixture.shard.find(ORDERS, 0);
        fixture.change(new TopicDeleted(ORDERS));
        assertFalse(waiting.isDone());
        fixture.loop.endIteration();
        assertEquals(unavailable(Errors.UNKNOWN_TOPIC_ID), waiting.value());
        assertOnlyRenamedFiles();
    }

    /// Otherwise the node would never become ready: it waits until every partition that it had is open.
    @Test
    void aTopicDeletedBeforeItsPartitionsAreOpenedLeavesNothingAndCompletesWhenOpen() throws IOException {
        fixture.createOrders(120);
        fixture.runUntilIdle();
        fixture.close();
        fixture = new ReplicaFixture(dir);
        fixture.createOrders(120);
        var open = fixture.shard.whenOpen(List.of(ORDERS));
        fixture.files.runAll();
        fixture.change(new TopicDeleted(ORDERS));
        assertFalse(open.isDone());
        fixture.runUntilIdle();
        assertTrue(open.isDone());
        assertEquals(120, countDeletedDirectories());
    }

    @Test
    void aTopicDeletedWhileItsLogFailsToOpenLeavesNothing() throws IOException {
        fixture.orders();
        fixture.close();
        fixture = new ReplicaFixture(dir);
        fixture.disk.failsReads = true;
        fixture.createOrders(1);
        var waiting = fixture.shard.find(ORDERS, 0);
        fixture.files.runAll();
        fixture.disk.failsReads = false;
        fixture.change(new TopicDeleted(ORDERS));
        fixture.runUntilIdle();
        assertEquals(unavailable(Errors.UNKNOWN_TOPIC_ID), waiting.value());
        assertOnlyRenamedFiles();
    }

    @Test
    void aTopicDeletedWhileItsLogIsBeingClosedLeavesNothing() throws IOException {
        fixture.orders();
        fixture.change(new PartitionChanged(ORDERS, 0, PartitionState.ofReplicas(List.of(2))));
        var waiting = fixture.shard.find(ORDERS, 0);
        fixture.change(new TopicDeleted(ORDERS));
        assertFalse(waiting.isDone());
        fixture.runUntilIdle();
        assertEquals(unavailable(Errors.UNKNOWN_TOPIC_ID), waiting.value());
        assertOnlyRenamedFiles();
    }

    @Test
    void newSettingsReachThePartitionsAlsoThoseThatAreOpening() throws IOException {
        var partition = fixture.orders();
        assertTrue(partition.deletions().areAllowed());
        fixture.configure("cleanup.policy", "compact");
        assertFalse(partition.deletions().areAllowed());
        fixture.close();

        fixture = new ReplicaFixture(dir);
        fixture.createOrders(1);
        fixture.loop.endIteration();
        fixture.files.runAll();
        fixture.configure("retention.ms", "1000");
        fixture.loop.endIteration();
        var opening = fixture.shard.partitionIfOpen(ORDERS, 0);
        assertNotNull(opening);
        var bytes = fixture.batch();
        opening.append(bytes, (short) 1, fixture.release(bytes));
        fixture.loop.endIteration();
        fixture.loop.advanceTime(2_000);
        var done = new ArrayList<String>();
        for (int round = 0; round < 2; round++) {
            fixture.shard.applyRetention(() -> done.add("done"));
            fixture.runUntilIdle();
            fixture.files.later();
            fixture.runUntilIdle();
        }
        assertEquals(List.of("done", "done"), done);
        assertEquals(3, opening.logStartOffset(), "deleted once the next segment was synced");
    }

    @Test
    void retentionHandlesOnePartitionPerLoopIteration() {
        fixture.createOrders(3);
        fixture.runUntilIdle();
        var done = new ArrayList<String>();
        fixture.shard.applyRetention(() -> done.add("done"));
        assertTrue(fixture.loop.runOneTask());
        assertTrue(fixture.loop.runOneTask());
        assertEquals(List.of(), done);
        assertTrue(fixture.loop.runOneTask());
        assertEquals(List.of("done"), done);
        assertFalse(fixture.loop.runOneTask());
    }

    /// A topic may have thousands of partitions, and a change of one must not take time for each.
    @Test
    void onlyChangedPartitionsAreUpdated() {
        fixture.createOrders(2);
        fixture.runUntilIdle();
        var unchanged = open(0).leadership();
        var state = open(1).state();
        fixture.change(new PartitionChanged(ORDERS, 1, state.nextEpoch()));
        assertEquals(state.leaderEpoch() + 1, open(1).state().leaderEpoch());
        assertSame(unchanged, open(0).leadership());
    }

    @Test
    void thePartitionsOfATopicShareItsSettings() {
        fixture.createOrders(2, "retention.ms", "1000");
        fixture.runUntilIdle();
        assertSame(open(0).config(), open(1).config());
        fixture.change(new PartitionCreated(ORDERS, 2, PartitionState.ofReplicas(List.of(1))));
        fixture.configure("retention.ms", "2000");
        fixture.runUntilIdle();
        assertEquals(open(0).config(), open(2).config());
        assertNotEquals(TopicConfig.DEFAULT, open(2).config());
    }

    @Test
    void theSettingsOfAnotherNodeHaveNoEffect() {
        fixture.createOrders(1);
        fixture.runUntilIdle();
        var config = open(0).config();
        fixture.change(new ConfigSet(ConfigResource.broker(ReplicaFixture.NODE + 1), "log.retention.ms", "7"));
        assertSame(config, open(0).config());
        fixture.change(new ConfigSet(ConfigResource.broker(ReplicaFixture.NODE), "log.retention.ms", "7"));
        assertNotSame(config, open(0).config());
    }

    private Partition open(int index) {
        return Objects.requireNonNull(fixture.shard.partitionIfOpen(ORDERS, index));
    }

    @Test
    void whenAtCompletesWithTheImage() {
        var second = fixture.shard.whenImageAt(2);
        var first = fixture.shard.whenImageAt(1);
        fixture.createOrders(1);
        assertEquals(1, first.value().index());
        assertFalse(second.isDone());
        fixture.configure("retention.ms", "1000");
        assertEquals(2, second.value().index());
        assertSame(fixture.shard.image(), fixture.shard.whenImageAt(1).value());
    }
}
