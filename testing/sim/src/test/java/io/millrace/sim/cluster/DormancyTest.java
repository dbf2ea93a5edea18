package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.OffsetCheckpoints;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.replica.Replica;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.sim.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Dormant partitions on three simulated nodes, one situation at a time.
@Tag("full")
class DormancyTest {

    private static final String TOPIC = "orders";
    private static final Path DIR = ClusterNode.DATA_DIR.resolve(TOPIC + "-0");
    private static final Path SEGMENT = LogFileNames.of(DIR, 0, LogFileNames.LOG_SUFFIX);

    private final TestSites sites = new TestSites(1);
    private final TestSite cluster =
            sites.start(3, Map.of("partition.idle.ms", "200", "log.scrub.interval.ms", "20000"));
    private final Site site = cluster.site;

    @Test
    void filesComeWithTheFirstRecord() {
        cluster.createTopic(TOPIC, 1);
        assertEquals(List.of(), cluster.read(TOPIC, 0));
        restart(leader());
        awaitInSync();
        assertTrue(nodes().noneMatch(node -> site.host(node).disk().hasDirectory(DIR)));

        cluster.write(TOPIC, 0, "a");

        assertTrue(nodes().allMatch(node -> site.host(node).disk().hasDirectory(DIR)));
    }

    @Test
    void aDormantLogHasNoOpenFileAndNoLineInTheCheckpoints() {
        createDormant();
        nodes().forEach(node -> {
            var disk = site.host(node).disk();
            assertTrue(disk.openFiles().stream().noneMatch(file -> file.startsWith(DIR)));
            var bytes =
                    Objects.requireNonNull(disk.peek(ClusterNode.DATA_DIR.resolve(OffsetCheckpoints.HIGH_WATERMARKS)));
            assertFalse(StandardCharsets.UTF_8.decode(bytes).toString().contains(TOPIC));
        });
        assertEquals(List.of("a", "b"), cluster.read(TOPIC, 0));
    }

    @Test
    void aConsumerAtTheEndWakesNothingAndGetsTheNextRecordAtOnce() {
        createDormant();
        var before = replica(leader());
        var position = new FetchRequestData.FetchPartition().setFetchOffset(2).setPartitionMaxBytes(1_000);
        var request = new FetchRequestData()
                .setMaxWaitMs(20_000)
                .setMinBytes(1)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopicId(id().topicId())
                        .setPartitions(List.of(position))));
        var consumer = site.newClient();
        var fetched = new Promise<Optional<FetchResponseData>>();
        consumer.loop()
                .execute(() -> consumer.<FetchResponseData>send(consumer.node(leader()), request, 18, 30_000)
                        .thenAccept(fetched::complete));
        assertEquals(2, cluster.endOffset(TOPIC, 0));
        sites.runFor(1_000);
        assertSame(before, replica(leader()));

        long startMs = sites.nowMs();
        cluster.write(TOPIC, 0, "c");

        assertEquals(
                3,
                sites.await(fetched)
                        .orElseThrow()
                        .responses()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .highWatermark());
        assertTrue(sites.nowMs() - startMs < 400, "no timer is waited for");
    }

    @Test
    void failoverAndRejoinOpenNoLog() {
        createDormant();
        int old = leader();
        var other = replica(old % 3 + 1);

        restart(old);
        awaitInSync();

        assertNotEquals(old, leader());
        assertEquals(2, cluster.endOffset(TOPIC, 0));
        assertSame(other, replica(old % 3 + 1));
        assertInstanceOf(DormantReplica.class, replica(old));
    }

    @Test
    void aFollowerThatHasMissedRecordsCatchesUpBeforeItRejoins() {
        createDormant();
        int follower = leader() % 3 + 1;
        cluster.kill(follower);
        cluster.write(TOPIC, 0, "c");
        awaitDormant();

        cluster.restart();
        awaitInSync();

        assertEquals(3, Objects.requireNonNull(replica(follower)).logEndOffset());
    }

    @Test
    void aPartitionDirectoryFromASnapshotIsNotTakenForItsSummary() {
        createDormant();
        int follower = leader() % 3 + 1;
        var snapshot = site.host(follower).disk().snapshot();
        cluster.write(TOPIC, 0, "c");
        awaitDormant();
        cluster.kill(follower);
        site.host(follower).disk().restore(DIR, snapshot);

        cluster.restart();
        awaitInSync();

        assertEquals(records(leader()), records(follower));
    }

    @Test
    void aLeaderThatHasLostItsFilesWhileDormantUsesNoOffsetAgain() throws IOException {
        createDormant();
        int old = leader();
        deleteDirectory(old);

        assertEquals(List.of("a", "b"), cluster.read(TOPIC, 0));

        assertEquals(2, cluster.write(TOPIC, 0, "c"));
        sites.until("the replica is restored", () -> records(leader()).equals(records(old)));
    }

    @Test
    void aDormantLogThatAllNodesHaveLostIsNotTakenForEmpty() throws IOException {
        createDormant();
        cluster.killAll();
        for (int node = 1; node <= 3; node++) deleteDirectory(node);

        cluster.restart();

        assertEquals(2, cluster.endOffset(TOPIC, 0));
    }

    @Test
    void theOnlyReplicaGetsBackFromTheWriteAheadLogWhatItHasLost() throws IOException {
        int node = createSingleReplica();
        cluster.kill(node);
        deleteDirectory(node);

        cluster.restart();

        assertEquals(List.of("a"), cluster.read(TOPIC, 0));
    }

    @Test
    void theOnlyReplicaUsesNoLostOffsetAgain() throws IOException {
        int node = createSingleReplica();
        cluster.kill(node);
        cluster.restart();
        cluster.createTopic("other", 1);
        cluster.write("other", 0, "replaces the write-ahead log");
        cluster.kill(node);
        deleteDirectory(node);

        cluster.restart();

        assertEquals(1, cluster.write(TOPIC, 0, "b"));
    }

    @ParameterizedTest
    @CsvSource({"false, directory", "true, directory", "true, segment", "true, end", "false, bit"})
    void replicasThatLeaveKeepWhatTheRemainingReplicaHasLost(boolean isAwake, String lost) throws IOException {
        createDormant();
        int remaining = leader();
        var disk = site.host(remaining % 3 + 1).disk();
        if (isAwake) cluster.write(TOPIC, 0, "c");
        var records = disk.peek(SEGMENT);
        var damaged = site.host(remaining).disk();
        switch (lost) {
            case "directory" -> deleteDirectory(remaining);
            case "segment" -> damaged.delete(SEGMENT);
            case "end" -> {
                try (var file = damaged.openToAppend(SEGMENT)) {
                    file.truncate(file.sizeBytes() / 3);
                }
            }
            default -> damaged.flipBit(SEGMENT, 65, 1);
        }

        sites.ok(cluster.admin.move(TOPIC, 0, List.of(remaining)));
        assertSetAside(disk, records);
    }

    @Test
    void theCheckAfterAMoveMakesTheLeaderMarkItsDamage() throws IOException {
        createDormant();
        int remaining = leader();
        site.host(remaining).disk().flipBit(SEGMENT, 65, 1);

        sites.ok(cluster.admin.move(TOPIC, 0, List.of(remaining)));

        sites.until(
                "the damage is known", () -> replica(remaining) instanceof Partition open && open.hasCorruptRecords());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatLeftWhileItWasDownKeepsWhatTheLeaderHasLostSince(boolean isReplicaAdded) throws IOException {
        createDormant();
        int remaining = leader();
        int leaving = remaining % 3 + 1;
        int third = leaving % 3 + 1;
        var disk = site.host(leaving).disk();
        var records = disk.peek(SEGMENT);
        cluster.kill(leaving);
        sites.ok(cluster.admin.move(TOPIC, 0, List.of(remaining)));
        sites.until("the third replica has left", () -> !site.host(third).disk().hasDirectory(DIR));

        if (isReplicaAdded) {
            site.host(remaining).disk().flipBit(SEGMENT, 65, 1);

            sites.ok(cluster.admin.move(TOPIC, 0, List.of(remaining, third)));
        } else loseAllTracesOfTheLog(remaining);
        cluster.restart();

        assertSetAside(disk, records);
    }

    @Test
    void aLeaderThatMayNotWriteItsSegmentHandsOver() {
        createDormant();
        site.host(leader()).disk().forbidWriting(SEGMENT);
        long startMs = sites.nowMs();

        assertEquals(2, cluster.write(TOPIC, 0, "c"));
        assertTrue(sites.nowMs() - startMs < 2_000, "the commit does not wait for the former leader");
    }

    @Test
    void replicasThatLeaveAnIntactReplicaKeepNothing() {
        createDormant("segment.ms=1000");
        cluster.write(TOPIC, 0, "c");
        var disk = site.host(leader() % 3 + 1).disk();

        sites.ok(cluster.admin.move(TOPIC, 0, List.of(leader())));
        sites.until("the replica has left", () -> !disk.hasDirectory(DIR));

        assertTrue(disk.filesBelow(ClusterNode.DATA_DIR).stream()
                .noneMatch(file -> file.toString().contains("-stray/")));
    }

    @Test
    void aFlippedBitInAnEpochIsNoConflict() throws IOException {
        createDormant();
        var disk = site.host(leader() % 3 + 1).disk();
        disk.flipBit(SEGMENT, disk.sizeBytes(SEGMENT) / 2 + 15, 6); // of the second batch

        assertEquals(2, cluster.write(TOPIC, 0, "c"));

        awaitDormant();
        assertEquals(0, cluster.partition(TOPIC, 0).partitionEpoch());
    }

    @Test
    void aReplicaThatCannotReadItsSegmentDoesNotRejoin() {
        createDormant();
        int follower = leader() % 3 + 1;
        cluster.kill(follower);
        site.host(follower).disk().forbid(SEGMENT);

        cluster.restart();
        sites.runFor(5_000);

        assertFalse(cluster.partition(TOPIC, 0).inSync().contains(follower));
    }

    @Test
    void aTopicThatIsCreatedAgainHasNothingOfItsDormantPredecessor() {
        createDormant();
        sites.ok(cluster.admin.deleteTopic(TOPIC));
        cluster.createTopic(TOPIC, 1);
        assertEquals(0, cluster.write(TOPIC, 0, "c"));

        nodes().forEach(node -> site.host(node).losePower());
        cluster.restart();

        assertEquals(List.of("c"), cluster.read(TOPIC, 0));
    }

    @Test
    void deletedRecordsStayDeletedAfterAPowerFailure() {
        createDormant();
        sites.ok(cluster.admin.deleteRecords(TOPIC, 0, 1));
        awaitDormant();

        nodes().forEach(node -> site.host(node).losePower());
        cluster.restart();

        assertEquals(1, cluster.startOffset(TOPIC, 0));
        assertEquals(List.of("b"), cluster.read(TOPIC, 0));
    }

    @Test
    void retentionReachesADormantPartitionAfterAFailover() {
        createDormant("retention.ms=15000");
        restart(leader());
        assertEquals(0, cluster.startOffset(TOPIC, 0));

        sites.until(
                "all replicas are empty",
                () -> nodes().allMatch(
                                node -> replica(node) instanceof DormantReplica dormant && dormant.sizeBytes() == 0));

        assertEquals(2, cluster.startOffset(TOPIC, 0));
    }

    @Test
    void aDormantLogKeepsItsAgeWithoutItsAppendTimes() throws IOException {
        long startMs = sites.nowMs();
        createDormant("retention.ms=20000", "segment.ms=1000");
        cluster.write(TOPIC, 0, "c");
        awaitDormant();
        site.host(leader()).disk().delete(DIR.resolve(LogFileNames.APPEND_TIME_CHECKPOINT));

        sites.untilEquals(3L, () -> cluster.startOffset(TOPIC, 0));

        assertTrue(sites.nowMs() - startMs < 27_000);
    }

    @Test
    void anEmptiedPartitionAnswersConsumersThatNameAnEpoch() {
        createDormant();
        sites.ok(cluster.admin.deleteRecords(TOPIC, 0, 2));
        awaitDormant();
        awaitDormant();

        var replica = assertInstanceOf(DormantReplica.class, replica(leader()));

        assertInstanceOf(ReadResult.Records.class, replica.read(new ReadContext.Consumer(-1, 0, false), 2));
    }

    @Test
    void compactionReachesADormantPartition() {
        cluster.createTopic(TOPIC, 1, "cleanup.policy=compact", "max.compaction.lag.ms=10000");
        for (var value : List.of("k=1", "k=2", "k=3")) cluster.write(TOPIC, 0, value);
        awaitDormant();
        long before = Objects.requireNonNull(replica(1)).sizeBytes();

        sites.until(
                "all replicas are compacted",
                () -> nodes().allMatch(node ->
                        replica(node) instanceof DormantReplica dormant && dormant.sizeBytes() < before));

        assertEquals(List.of("k=3"), cluster.read(TOPIC, 0));
    }

    @Test
    void scrubbingRepairsADormantReplica() throws IOException {
        createDormant("segment.ms=1000");
        cluster.write(TOPIC, 0, "c");
        sites.runFor(15_000);
        awaitDormant();
        int follower = leader() % 3 + 1;
        var intact = records(follower);

        site.host(follower).disk().flipBit(SEGMENT, 65, 1);

        assertNotEquals(intact, records(follower));
        sites.untilEquals(intact, () -> records(follower));
    }

    private void assertSetAside(SimDisk disk, @Nullable ByteBuffer records) {
        sites.until("the replica has left", () -> !disk.hasDirectory(DIR));
        var kept = disk.filesBelow(ClusterNode.DATA_DIR).stream()
                .filter(file ->
                        file.toString().contains("-stray/") && !file.toString().contains("/topic-id."));
        assertEquals(Collections.singletonList(records), kept.map(disk::peek).toList());
    }

    private void createDormant(String... settings) {
        cluster.createTopic(TOPIC, 1, settings);
        cluster.write(TOPIC, 0, "a");
        cluster.write(TOPIC, 0, "b");
        awaitDormant();
    }

    /// Returns its node.
    private int createSingleReplica() {
        sites.ok(cluster.admin.createTopic(TOPIC, 1, 1, Map.of()));
        cluster.write(TOPIC, 0, "a");
        sites.until("it is dormant", () -> replica(leader()) instanceof DormantReplica);
        sites.runFor(2_000);
        return leader();
    }

    /// Also waits for the checkpoints.
    private void awaitDormant() {
        sites.until(
                "all replicas are dormant",
                () -> nodes().filter(site::isReady).allMatch(node -> replica(node) instanceof DormantReplica));
        sites.runFor(2_000);
    }

    private void awaitInSync() {
        sites.untilEquals(3, () -> cluster.partition(TOPIC, 0).inSync().size());
    }

    private void restart(int node) {
        cluster.kill(node);
        sites.until(
                "it is out of sync", () -> !cluster.partition(TOPIC, 0).inSync().contains(node));
        cluster.restart();
    }

    private void deleteDirectory(int node) throws IOException {
        var disk = site.host(node).disk();
        for (var file : disk.filesBelow(DIR)) disk.delete(file);
        disk.delete(DIR);
    }

    private void loseAllTracesOfTheLog(int node) throws IOException {
        cluster.kill(node);
        deleteDirectory(node);
        var disk = site.host(node).disk();
        for (var file : disk.filesBelow(ClusterNode.DATA_DIR))
            if (ClusterNode.DATA_DIR
                    .relativize(file)
                    .toString()
                    .matches("(dormant|write-ahead|[a-z-]*offset-checkpoint).*")) disk.delete(file);
    }

    /// The bytes of all segments on a node.
    private String records(int node) {
        var disk = site.host(node).disk();
        return disk.filesBelow(DIR).stream()
                .filter(file -> file.toString().endsWith(LogFileNames.LOG_SUFFIX))
                .sorted()
                .map(file -> StandardCharsets.ISO_8859_1.decode(Objects.requireNonNull(disk.peek(file))))
                .collect(Collectors.joining());
    }

    private @Nullable Replica replica(int node) {
        return site.shard(node, id()).replica(id().topicId(), 0);
    }

    private PartitionId id() {
        return new PartitionId(site.image().topic(TOPIC).orElseThrow().id(), 0);
    }

    private int leader() {
        return cluster.partition(TOPIC, 0).leader();
    }

    private static IntStream nodes() {
        return IntStream.rangeClosed(1, 3);
    }
}
