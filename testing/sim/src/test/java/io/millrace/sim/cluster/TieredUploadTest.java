package io.millrace.sim.cluster;

import static io.millrace.sim.cluster.TieredCluster.requestsOf;
import static io.millrace.sim.store.StoreRequest.Method.DELETE;
import static io.millrace.sim.store.StoreRequest.Method.PUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.TopicRef;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.record.BatchBuilder;
import io.millrace.sim.store.StoreFault;
import io.millrace.sim.workload.LossyTopicWorkload;
import io.millrace.tiering.access.ObjectKeys;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Uploads, commits and deletions under the failures that have cost other systems records or left them orphans.
@Tag("full")
class TieredUploadTest {

    private static final String TOPIC = "orders";

    private final TieredCluster cluster = new TieredCluster();

    static List<Long> offsets(long first, long end) {
        return LongStream.range(first, end).boxed().toList();
    }

    @Test
    void objectsStayIfTheirCommitSucceedsWithoutAResponse() {
        startCommit();
        cutLeader((leader, other) -> cluster.nodes.simulation.network().cut(other, leader));
        cluster.await("the upload is committed", () -> cluster.remote(TOPIC).hasRecords());
        assertFalse(cluster.replica(TOPIC, 2).orElseThrow().tiers().remote().hasRecords(), "the leader does not know");
        var committed = cluster.bucket.keys(ObjectKeys.TOPICS).stream()
                .filter(key -> key.endsWith(".log"))
                .toList();
        cluster.runFor(10_000);
        assertRecovers(0, 5);
        assertTrue(cluster.objects().containsAll(committed));
    }

    @Test
    void segmentsStayIfTheCommitOfTheirUploadFails() {
        startCommit();
        cutLeader((leader, other) -> cluster.nodes.simulation.network().cut(leader, other));
        cluster.runFor(10_000);
        assertEquals(0, cluster.replica(TOPIC, 2).orElseThrow().tiers().local().startOffset());
        assertRecovers(0, 5);
    }

    /// Returns when the leader, which is not the controller, has sent its first manifest.
    private void startCommit() {
        assertNotEquals(2, cluster.nodes.controller());
        cluster.createTopic(TOPIC);
        cluster.write(TOPIC, 5);
        cluster.awaitRequest(requestsOf(PUT, ".manifest"));
    }

    private static void cutLeader(BiConsumer<Integer, Integer> cut) {
        List.of(1, 3).forEach(other -> cut.accept(2, other));
    }

    @Test
    void theUploadOfALeaderThatDiesIsDeleted() {
        var orphan = startLateUpload();
        cluster.nodes.node(2).host().kill();
        cluster.awaitLeader(TOPIC, 3);
        cluster.nodes.node(2).start();
        cluster.await("the upload arrives", () -> cluster.objects().contains(orphan));
        assertRecovers(0, 5);
        assertFalse(cluster.objects().contains(orphan));
    }

    @Test
    void anUploadThatArrivesAfterItsTopicWasDeletedIsDeleted() {
        var orphan = startLateUpload();
        cluster.submit(new DeleteTopics(List.of(new TopicRef.ByName(TOPIC))));
        cluster.await("the upload arrives", () -> cluster.objects().contains(orphan));
        cluster.settle();
        assertEquals(Set.of(), cluster.objects());
    }

    @Test
    void aFirstUploadIsDeletedIfTieringIsSwitchedOffBeforeItsCommit() {
        var orphan = startLateUpload();
        cluster.set(TOPIC, "remote.storage.enable", "false");
        replaceLeader();
        cluster.await("the upload arrives", () -> cluster.objects().contains(orphan));
        assertRecovers(0, 5);
        assertEquals(Set.of(), cluster.objects());
    }

    /// The checks of the simulation compare what arrives with the committed batches.
    @Test
    void anUploadThatOutlivesItsTimeoutAndItsSegmentHasItsOwnBytesAndIsDeleted() {
        cluster.createTopic(TOPIC);
        cluster.write(TOPIC, 5);
        cluster.fail(requestsOf(PUT, ".log"), StoreFault.STALLED);
        var late = cluster.awaitRequest(requestsOf(PUT, ".log")).key();
        cluster.heal();
        cluster.client.deleteRecords(TOPIC, 5);
        cluster.write(TOPIC, 5);
        cluster.await("the upload arrives", () -> cluster.objects().contains(late));
        assertRecovers(5, 10);
        assertFalse(cluster.objects().contains(late));
    }

    @Test
    void recordsThatAreDeletedDuringTheirUploadStayDeleted() {
        cluster.createTopic(TOPIC);
        cluster.write(TOPIC, 5);
        cluster.fail(request -> request.key().startsWith(ObjectKeys.TOPICS), StoreFault.SLOW);
        cluster.awaitRequest(requestsOf(PUT, ".log"));
        cluster.client.deleteRecords(TOPIC, 5);
        assertNull(cluster.remote(TOPIC).objects(), "the upload still runs");
        cluster.write(TOPIC, 5);
        assertRecovers(5, 10);
    }

    /// Returns the key of an upload whose body has been sent, and which arrives after its timeout.
    private String startLateUpload() {
        cluster.createTopic(TOPIC);
        cluster.write(TOPIC, 5);
        cluster.fail(requestsOf(PUT, ".log"), StoreFault.LATE);
        var key = cluster.awaitRequest(requestsOf(PUT, ".log")).key();
        cluster.runFor(1);
        cluster.heal();
        return key;
    }

    @Test
    void failedUploadsDoNotCountForTheRetentionBySize() {
        cluster.createColdTopic(TOPIC, 10, "retention.bytes=3000");
        cluster.fail(requestsOf(PUT, ".log"), StoreFault.CUT);
        cluster.write(TOPIC, 10);
        cluster.runFor(10_000);
        assertTrue(
                cluster.requests.stream().filter(requestsOf(PUT, ".log")).count() > 6,
                "more than 3000 bytes were sent");
        assertRecovers(0, 20);

        cluster.write(TOPIC, 20);
        cluster.await("retention deletes", () -> cluster.remote(TOPIC).startOffset() > 0);
    }

    @Test
    void largeRecordsInTheUploadedPartOfASegmentCountOnceForTheRetentionBySize() {
        cluster.createTopic(
                TOPIC, "retention.bytes=7000", "retention.ms=-1", "local.retention.ms=-1", "segment.ms=3600000");
        for (int i = 0; i < 5; i++) cluster.write(TOPIC, new BatchBuilder(), "k".repeat(800));
        cluster.settle();
        cluster.fail(requestsOf(PUT, ".log"), StoreFault.THROTTLED);
        cluster.write(TOPIC, 20);
        cluster.runFor(1_000);
        assertRecovers(0, 25);
    }

    @Test
    void ofTwoLeadersThatUploadTheSameRecordsOnlyOneCounts() {
        cluster.createTopic(TOPIC);
        cluster.write(TOPIC, 5);
        var overlapping = cluster.awaitRequest(requestsOf(PUT, ".log")).key();
        cluster.awaitRequest(requestsOf(PUT, ".manifest"));
        var paused = TestCluster.process(cluster.nodes.node(2)).process();
        paused.setPaused(true);
        cluster.awaitLeader(TOPIC, 3);
        cluster.write(TOPIC, 5);
        cluster.awaitCold(TOPIC);
        paused.setPaused(false);
        assertRecovers(0, 10);
        assertFalse(cluster.objects().contains(overlapping));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 30})
    void aLeaderThatIsElectedUncleanlyContinuesAfterTheStore(int ownRecords) {
        var topic = LossyTopicWorkload.TOPIC;
        cluster.createTopic(topic, "min.insync.replicas=1");
        cluster.write(topic, 2);
        cluster.nodes.simulation.network().cut(3, 2);
        for (int i = 0; i < ownRecords; i++) cluster.append(topic, new BatchBuilder(), "only on node 2");
        cluster.runFor(50);
        cluster.nodes.node(2).host().kill();
        cluster.heal();
        cluster.awaitLeader(topic, 3);
        cluster.write(topic, 8);
        cluster.awaitCold(topic);
        cluster.nodes.node(3).host().kill();
        cluster.nodes.node(2).start();
        cluster.await(
                "only node 2 is up",
                () -> cluster.nodes.registration(2).isActive()
                        && !cluster.nodes.partition(topic).hasLeader());
        long uploadedEnd = cluster.remote(topic).endOffset();

        cluster.submit(new ElectLeaders(Election.UNCLEAN, List.of(new TopicPartitionRef(topic, 0))));
        cluster.awaitLeader(topic, 2);
        assertEquals(uploadedEnd, cluster.leader(topic).logEndOffset());
        cluster.write(topic, 2);
        cluster.nodes.node(3).start();
        cluster.settle();
        assertEquals(offsets(0, uploadedEnd + 2), cluster.client.readAll(topic, 0));
    }

    @Test
    void compactionDoesNotRenewOldRecords() {
        cluster.createTopic(TOPIC, "cleanup.policy=compact,delete", "retention.ms=3000", "min.cleanable.dirty.ratio=0");
        cluster.write(TOPIC, 1);

        for (int i = 0; i < 6; i++) {
            cluster.runFor(1_000);
            cluster.write(TOPIC, new BatchBuilder(), "busy");
        }

        assertTrue(cluster.remote(TOPIC).startOffset() > 0);
    }

    @Test
    void aNewLeaderStartsWhereRetentionHasLeftOff() {
        cluster.createColdTopic(TOPIC, 40, "retention.bytes=2000");
        cluster.await("retention deletes", () -> cluster.remote(TOPIC).startOffset() > 0);
        cluster.runFor(3_000);
        long start = cluster.remote(TOPIC).startOffset();
        replaceLeader();
        assertRecovers(start, 40);
    }

    @Test
    void objectsStayUntilAManifestWithoutThemIsCommitted() {
        cluster.createColdTopic(TOPIC, 20);
        cluster.settle();
        var before = cluster.objects();
        cluster.fail(requestsOf(PUT, ".manifest"), StoreFault.THROTTLED);
        cluster.client.deleteRecords(TOPIC, 15);
        cluster.runFor(5_000);
        assertTrue(cluster.objects().containsAll(before));
        cluster.heal();
        cluster.await("objects are deleted", () -> !cluster.objects().containsAll(before));
        assertRecovers(15, 20);
    }

    @Test
    void aDeletionWithinAnObjectSurvivesNewPagesAndANewLeader() {
        cluster.createColdTopic(TOPIC, 5);
        cluster.client.deleteRecords(TOPIC, 2);
        cluster.write(TOPIC, 60);
        cluster.settle();
        assertTrue(cluster.objects().stream().anyMatch(key -> key.endsWith(".page")));
        replaceLeader();
        assertRecovers(2, 65);
        assertEquals(
                Errors.OFFSET_OUT_OF_RANGE.code(),
                cluster.client.fetch(TOPIC, 1).errorCode());
    }

    @Test
    void theLastSegmentOfAnIdlePartitionIsUploadedAndExpires() {
        cluster.createTopic(TOPIC, "segment.ms=3600000", "retention.ms=5000");
        cluster.write(TOPIC, 1);
        cluster.nodes.await(
                "it is uploaded within the maximum loss",
                2_000,
                () -> cluster.remote(TOPIC).hasRecords());
        cluster.await(
                "it expires",
                () -> cluster.remote(TOPIC).startOffset() == 1
                        && cluster.objects().isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"THROTTLED", "IGNORED"})
    void objectsGoAlthoughSomeDeletionsFail(StoreFault fault) {
        cluster.createColdTopic(TOPIC, 30);
        cluster.settle();
        var stuck = Collections.min(cluster.objects());
        cluster.fail(request -> request.method() == DELETE && request.key().equals(stuck), fault);
        cluster.client.deleteRecords(TOPIC, 30);
        cluster.runFor(5_000);
        assertNotEquals(Set.of(), cluster.objects());
        cluster.heal();
        cluster.await("all objects are deleted", () -> cluster.objects().isEmpty());
    }

    @Test
    void uploadsThatAreSwitchedOffAndOnLeaveNoGap() {
        cluster.createColdTopic(TOPIC, 10);
        cluster.set(TOPIC, "remote.log.copy.disable", "true");
        cluster.runFor(100);
        cluster.write(TOPIC, 10);
        cluster.runFor(3_000);
        assertEquals(10, cluster.remote(TOPIC).endOffset());
        cluster.set(TOPIC, "remote.log.copy.disable", "false");
        cluster.awaitCold(TOPIC);
        assertRecovers(0, 20);
    }

    @Test
    void tieringThatIsSwitchedOffAndOnBeginsAgainWithTheLocalRecords() {
        cluster.createColdTopic(TOPIC, 10, "remote.log.delete.on.disable=true");
        cluster.set(TOPIC, "remote.storage.enable", "false");
        cluster.runFor(100);
        cluster.write(TOPIC, 10);
        cluster.await("all objects are deleted", () -> cluster.objects().isEmpty());
        cluster.set(TOPIC, "remote.storage.enable", "true");
        cluster.awaitCold(TOPIC);
        assertRecovers(10, 20);
    }

    @Test
    void theFirstUploadOfACompactedLogContinuesAfterAnOutage() {
        cluster.createTopic(
                TOPIC, "cleanup.policy=compact", "min.compaction.lag.ms=600000", "remote.log.copy.disable=true");
        cluster.write(TOPIC, 100);
        cluster.set(TOPIC, "remote.log.copy.disable", "false");
        cluster.await("some objects are stored", () -> cluster.objects().size() >= 7);
        var stored = cluster.objects();
        cluster.fail(_ -> true, StoreFault.THROTTLED);
        cluster.runFor(10_000);
        assertNull(cluster.remote(TOPIC).objects());
        assertRecovers(0, 100);
        assertTrue(cluster.objects().containsAll(stored));
    }

    @Test
    void recordsThatAreNotUploadedKeepTheirAgeWhenTheyMove() {
        cluster.createTopic(TOPIC, "remote.storage.enable=false", "retention.ms=60000");
        cluster.write(TOPIC, 3);
        cluster.runFor(40_000);
        cluster.submit(new ReassignPartitions(List.of(new Reassignment(new TopicPartitionRef(TOPIC, 0), List.of(1)))));
        cluster.awaitLeader(TOPIC, 1);
        cluster.runFor(10_000);
        assertEquals(0, cluster.leader(TOPIC).logStartOffset());
        cluster.runFor(25_000);
        assertEquals(3, cluster.leader(TOPIC).logStartOffset());
    }

    @ParameterizedTest
    @ValueSource(strings = {"remote.copy.lag.ms", "remote.copy.lag.bytes"})
    void uploadsWaitForTheCopyLag(String setting) {
        cluster.createTopic(
                TOPIC,
                "local.retention.ms=-1",
                "retention.ms=-1",
                "segment.ms=1",
                "remote.copy.lag.ms=9000000",
                "remote.copy.lag.bytes=9000000");
        cluster.write(TOPIC, 5);
        cluster.runFor(20_000);
        assertNull(cluster.remote(TOPIC).objects());
        cluster.set(TOPIC, setting, "1");
        cluster.await("an upload", () -> cluster.remote(TOPIC).objects() != null);
    }

    @Test
    void aMovedReplicaCopiesOnlyTheTail() {
        cluster.createTopic(TOPIC, "local.retention.ms=-1", "retention.ms=-1");
        cluster.write(TOPIC, 20);
        cluster.settle();
        cluster.write(TOPIC, 2);
        cluster.fail(_ -> true, StoreFault.DROPPED);
        cluster.submit(new ReassignPartitions(List.of(new Reassignment(new TopicPartitionRef(TOPIC, 0), List.of(1)))));
        cluster.awaitLeader(TOPIC, 1);
        assertEquals(20, cluster.leader(TOPIC).tiers().local().startOffset());
        assertRecovers(0, 22);
    }

    private void replaceLeader() {
        cluster.nodes.node(2).host().kill();
        cluster.awaitLeader(TOPIC, 3);
        cluster.nodes.node(2).start();
    }

    /// When the faults have ended, the store gets all records and loses its orphans, and consumers read these
    /// offsets.
    private void assertRecovers(long first, long end) {
        cluster.heal();
        cluster.settle();
        assertEquals(first, cluster.client.offsetOf(TOPIC, ListOffsetsRequest.EARLIEST_TIMESTAMP));
        assertEquals(offsets(first, end), cluster.client.readAll(TOPIC, first));
    }
}
