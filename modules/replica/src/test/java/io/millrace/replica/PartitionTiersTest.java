package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.EpochEnd;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.ObjectId;
import io.millrace.metadata.image.ObjectRef;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.maintenance.ScrubScheduler;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.replica.read.TimeResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A leader with three segments of three records each, and a store that the tests describe in the image.
class PartitionTiersTest {

    private static final PartitionId ID = new PartitionId(ReplicaFixture.ORDERS, 0);

    /// A store whose downloads never end.
    private final class SilentStore implements RemoteReader {

        @Override
        public Result read(Partition partition, Request request) {
            return new Result.Missing(new ReadResult.Download(new Promise<>(), 0));
        }

        @Override
        public Promise<Optional<EpochEnd>> findEndOfEpoch(Partition partition, int epoch) {
            return new Promise<>();
        }

        @Override
        public boolean isReadOnly() {
            return isReadOnly;
        }

        @Override
        public Promise<TimeResult> findByTime(Partition partition, long timestampMs, OffsetRange offsets) {
            return new Promise<>();
        }
    }

    private final ManualPeers peers = new ManualPeers();

    @AutoClose
    private final ReplicaFixture node;

    private final Path dir;
    private long version;
    private boolean isReadOnly;

    PartitionTiersTest(@TempDir Path dir) throws IOException {
        this.dir = dir;
        node = new ReplicaFixture(dir, peers);
        node.shards.setRemoteReaders(new PerShard<>(node.shards, _ -> new SilentStore()));
        node.change(new MetadataRecord.FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.OBJECT_STORAGE.number()));
        var partition = node.orders("remote.storage.enable", "true", "segment.ms", "1000");
        for (int i = 0; i < 3; i++) {
            node.loop.advanceTime(2_000);
            partition.append(node.batch(), (short) -1, () -> {});
            node.runUntilIdle();
        }
    }

    private Partition partition() {
        node.runUntilIdle();
        return Objects.requireNonNull(node.shard.partitionIfOpen(ID.topicId(), 0));
    }

    private void commit(long start, long end, int lastEpoch, long compactedEnd) {
        var objects = new ManifestSummary(
                new ObjectRef(new ObjectId(0, end), 1, 1),
                new OffsetRange(0, end),
                lastEpoch,
                1,
                1,
                new ManifestSummary.Oldest(end, 1, 1),
                new ManifestSummary.Compaction(compactedEnd, 0, 0, ManifestSummary.NEVER));
        node.change(new MetadataRecord.RemoteLogSet(ID, new RemoteLog(++version, start, objects)));
    }

    private ReadResult read(long offset) {
        var result = partition().read(offset, 1_000, -1, true);
        ReplicaFixture.release(result);
        return result;
    }

    private void lead(int epoch) {
        var nodes = List.of(ReplicaFixture.NODE);
        node.change(new MetadataRecord.PartitionChanged(
                ID.topicId(), 0, new PartitionState(nodes, nodes, List.of(), ReplicaFixture.NODE, epoch, epoch)));
    }

    @Test
    void aSegmentGoesOnlyWhenAllOfItIsCommittedInTheStore() {
        node.configure("local.retention.bytes", "0");
        partition().maintenance().applyRetention();
        assertEquals(0, partition().tiers().localStartOffset());
        assertEquals(Optional.empty(), partition().tiers().oldestUploadedSegment());
        commit(0, 5, 0, 0);
        assertEquals(3, partition().tiers().localStartOffset());
        assertEquals(0, partition().logStartOffset());
    }

    @Test
    void aReadBeforeTheLocalStartIsADownloadAndOnlyADeletedOffsetIsOutOfRange() {
        node.configure("local.retention.bytes", "0");
        commit(1, 6, 0, 0);
        assertInstanceOf(ReadResult.Download.class, read(1));
        assertInstanceOf(ReadResult.Download.class, read(5));
        assertEquals(new ReadResult.Refused(Errors.OFFSET_OUT_OF_RANGE, 9, 1), read(0));
        assertFalse(read(6) instanceof ReadResult.Download);
    }

    @Test
    void recordsThatAreCompactedInTheStoreAreNotReadFromTheDisk() {
        commit(0, 6, 0, 3);
        assertInstanceOf(ReadResult.Download.class, read(2));
        assertFalse(read(3) instanceof ReadResult.Download);
    }

    @Test
    void aFollowedPartitionDeletesNothingItself() throws IOException {
        commit(0, 6, 0, 0);
        node.change(new MetadataRecord.TopicFollowed(ID.topicId()));
        partition().tiers().advanceStart(3);
        node.loop.advanceTime(1_000);
        assertEquals(0, partition().logStartOffset());
        assertEquals(0, peers.pendingCommands());
    }

    @Test
    void recordsThatAreCorruptOnTheDiskAreReadFromTheStore() throws IOException {
        var segment = dir.resolve("orders-0").resolve("%020d.log".formatted(3));
        var bytes = Files.readAllBytes(segment);
        bytes[70] ^= 1;
        Files.write(segment, bytes);
        new ScrubScheduler(
                        node.shards, node.context, node.context.logDirectories().main())
                .start();
        for (int i = 0; i < 200; i++) {
            node.loop.advanceTime(1_000);
            node.files.later();
            node.runUntilIdle();
        }
        commit(0, 3, 0, 0);
        assertEquals(new ReadResult.Refused(Errors.CORRUPT_MESSAGE, 9, 0), read(3));

        commit(0, 6, 0, 0);
        assertInstanceOf(ReadResult.Download.class, read(3));
        assertFalse(read(0) instanceof ReadResult.Download);
    }

    @Test
    void aTieredLogIsNotCompactedOnTheDisk() {
        node.configure("cleanup.policy", "compact");
        assertFalse(partition().maintenance().isCompacted());
        node.configure("remote.storage.enable", "false");
        assertTrue(partition().maintenance().isCompacted());
    }

    @Test
    void aReadOnlyClusterCompactsItsOwnTopicsOnTheDisk() {
        isReadOnly = true;
        node.configure("cleanup.policy", "compact");
        assertTrue(partition().maintenance().isCompacted());
    }

    @Test
    void theDefaultDoesNotSwitchTieringOffForAPartitionWithObjects() {
        node.change(new MetadataRecord.ConfigUnset(ConfigResource.topic("orders"), "remote.storage.enable"));
        assertFalse(partition().tiers().isEnabled());
        commit(0, 6, 0, 0);
        assertTrue(partition().tiers().isEnabled());
        assertFalse(partition().tiers().isSwitchedOff());

        node.configure("remote.storage.enable", "false");
        assertFalse(partition().tiers().isEnabled());
        assertTrue(partition().tiers().isSwitchedOff());
    }

    @Test
    void aDeletionCountsWhenTheImageHasIt() throws IOException {
        node.configure("local.retention.bytes", "0");
        commit(0, 6, 0, 0);
        assertEquals(Optional.of(4L), partition().deletions().deleteBefore(4));
        var deleted = partition().deletions().whenDeletedOnReplicas(4, 60_000);
        assertEquals(0, partition().logStartOffset());
        assertFalse(deleted.isDone());
        commit(4, 6, 0, 0);
        assertEquals(4, partition().logStartOffset());
        assertEquals(Errors.NONE, deleted.value());
    }

    @Test
    void anEmptyFollowerBeginsAtTheSegmentInWhichTheStoreEnds() {
        commit(0, 7, 0, 0);
        var empty = partition().read(new ReadContext.Follower(2, 1, 0, -1), 0, 1_000, true);
        assertEquals(new ReadResult.Refused(Errors.OFFSET_OUT_OF_RANGE, 9, 6), empty);
        var littleBehind = partition().read(new ReadContext.Follower(2, 1, 0, 0), 3, 1_000, true);
        ReplicaFixture.release(littleBehind);
        assertFalse(littleBehind instanceof ReadResult.Refused);
    }

    @Test
    void aLeaderWithTheSameRecordsAsTheStoreKeepsItsLog() {
        commit(0, 6, 0, 0);
        lead(5);
        assertEquals(
                List.of(0L, 9L),
                List.of(partition().tiers().localStartOffset(), partition().logEndOffset()));
    }

    @Test
    void aLeaderThatLacksUploadedRecordsBeginsWhereTheStoreEnds() {
        commit(0, 20, 0, 0);
        assertEquals(
                List.of(0L, 20L, 20L),
                List.of(
                        partition().logStartOffset(),
                        partition().tiers().localStartOffset(),
                        partition().highWatermark()));
    }

    @Test
    void aLeaderWithOtherRecordsThanTheStoreBeginsWhereTheStoreEnds() {
        commit(0, 6, 3, 0);
        lead(5);
        assertEquals(
                List.of(6L, 6L),
                List.of(partition().tiers().localStartOffset(), partition().logEndOffset()));
    }

    /// It has deleted what its leader has deleted, but its image lacks the last upload.
    @Test
    void aFollowerThatServesWithoutAQuorumDoesNotSkipWhatItHasInNeitherTier() {
        node.configure("local.retention.bytes", "0");
        commit(0, 6, 0, 0);
        assertEquals(6, partition().tiers().localStartOffset());
        var nodes = List.of(ReplicaFixture.NODE, 2);
        node.change(new MetadataRecord.PartitionChanged(
                ID.topicId(), 0, new PartitionState(nodes, nodes, List.of(), 2, 1, 1)));
        commit(0, 3, 0, 0);
        peers.lostNodes.add(2);

        var consumer = new ReadContext.Consumer(-1, -1, true, false);
        assertInstanceOf(ReadResult.Download.class, partition().read(consumer, 2, 1_000, true));
        assertEquals(
                new ReadResult.Refused(Errors.NOT_LEADER_OR_FOLLOWER, -1, -1),
                partition().read(consumer, 3, 1_000, true));
    }
}
