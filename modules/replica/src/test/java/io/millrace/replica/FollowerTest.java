package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.command.ReplicaCommand.DisputedEpoch;
import io.millrace.metadata.command.ReplicaCommand.RequestComparison;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Verification;
import io.millrace.model.PurgePoint;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.FetchedPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Node 1 follows a partition that node 2 leads. Every batch has three records.
class FollowerTest extends ReplicationTest {

    private static final List<Integer> BOTH = List.of(1, 2);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    @BeforeEach
    void begin() {
        fixture.orders();
        leads(2, 1, BOTH);
        join();
    }

    /// A new follower fetches on the joining connection first, then on the steady one.
    private void join() {
        fixture.runUntilIdle();
        fetched(NOTHING, 0, 0);
        fetched(NOTHING, 0, 0);
        peers.durableOffsets.clear();
    }

    private void leads(int leader, int epoch, List<Integer> inSync) {
        var state = new PartitionState(BOTH, inSync, List.of(), leader, epoch, epoch);
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, state));
        fixture.loop.endIteration();
    }

    /// A batch as the leader of an epoch has it.
    private ByteBuffer batch(long offset, int epoch) {
        var bytes = fixture.batch();
        new RecordBatch(bytes, 0).setBaseOffsetAndEpoch(offset, epoch);
        return bytes;
    }

    private void fetched(ByteBuffer records, long highWatermark, long start) {
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.NONE, highWatermark, start, -1, -1, records));
        fixture.runUntilIdle();
    }

    private void diverged(int epoch, long end) {
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.NONE, 0, 0, epoch, end, NOTHING));
        fixture.runUntilIdle();
    }

    @Test
    void aFollowerAppendsWhatTheLeaderSendsAndReportsItsDurableOffset() throws IOException {
        fetched(batch(0, 1), 0, 0);
        assertEquals(3, peers.fetchPositions.getFirst().offset());
        assertEquals(1, peers.fetchPositions.getFirst().lastEpoch());
        assertEquals(List.of(new DurableOffset(ORDERS, 1, 3)), peers.durableOffsets);
        assertEquals(0, partition().highWatermark());

        fetched(batch(3, 1), 3, 0);
        assertEquals(3, partition().highWatermark(), "the leader says so");
        assertEquals(1, partition().offsetSearch().epochs().epochOf(4));
    }

    /// It would return to the ISR, and commits would wait for it.
    @Test
    void aReplicaOutsideTheIsrReportsNothingWhileItsDiskIsFull() {
        fetched(batch(0, 1), 0, 0);
        leads(2, 2, List.of(2));
        fixture.runUntilIdle();
        fixture.disk.isFullForLogs = true;
        fixture.disk.freeBytes = 0;
        fetched(batch(3, 2), 3, 0);
        peers.durableOffsets.clear();
        respondTwice();
        assertEquals(List.of(), peers.durableOffsets);

        fixture.disk.isFullForLogs = false;
        fixture.disk.freeBytes = 1L << 39;
        fixture.files.later();
        respondTwice();
        assertEquals(List.of(new DurableOffset(ORDERS, 2, 3)), peers.durableOffsets);
    }

    /// On the joining connection, and then on the steady one if the replica has caught up.
    private void respondTwice() {
        for (int i = 0; i < 2; i++) {
            fixture.loop.advanceTime(1_000);
            fixture.runUntilIdle();
            fetched(NOTHING, 3, 0);
        }
    }

    @Test
    void recordsThatTheLeaderDoesNotHaveAreTruncated() {
        fetched(batch(0, 1), 0, 0);
        fetched(batch(3, 1), 3, 0);
        leads(2, 2, BOTH);
        diverged(1, 3);
        assertEquals(3, partition().logEndOffset());
        assertEquals(3, partition().highWatermark());
        fetched(batch(3, 2), 3, 0);
        assertEquals(6, partition().logEndOffset());
        assertEquals(2, partition().offsetSearch().epochs().epochOf(4));
    }

    @Test
    void clientsDoNotWaitWhileANodeThatHasResignedTruncatesItsLog() {
        fetched(batch(0, 1), 0, 0);
        fixture.change(
                new NodeRegistered(new Node(1, Uuid.ZERO_UUID, Uuid.ONE_UUID, "", List.of(), NodeState.RESIGNED)));
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.NONE, 0, 0, 1, 0, NOTHING));
        assertEquals(
                new Shard.LookupResult.Unavailable(Errors.NOT_LEADER_OR_FOLLOWER),
                fixture.shard.find(ReplicaFixture.ORDERS, 0).value());
    }

    @Test
    void aReplicaInSyncNeverTruncatesCommittedRecords() {
        fetched(batch(0, 1), 3, 0);
        leads(2, 2, BOTH);
        diverged(1, 0);
        assertEquals(3, partition().logEndOffset(), "this may be the last replica that has them");

        leads(2, 3, List.of(2));
        diverged(1, 0);
        assertEquals(0, partition().logEndOffset(), "an unclean leader election lost them");
    }

    @Test
    void committedRecordsStayUntilTheMetadataGivesThemUp() {
        fetched(batch(0, 1), 3, 0);
        leadsAlone(2, Verification.NONE);
        diverged(1, 0);
        assertEquals(3, partition().logEndOffset());
        acceptComparison(2);

        leadsAlone(4, Verification.NONE);
        diverged(1, 0);
        assertEquals(3, partition().logEndOffset(), "the logs are in conflict");
        assertEquals(0, peers.pendingCommands());

        leadsAlone(5, new Verification(List.of(), List.of(), 5));
        diverged(1, 0);
        assertEquals(0, partition().logEndOffset());
    }

    /// The voters that a recovery has replaced went on without the survivor, and skipped epochs.
    @Test
    void recordsOfAReplacedQuorumAreTruncatedWhateverTheirEpoch() {
        fetched(batch(0, 1), 3, 0);
        leadsAlone(31_000_000, Verification.NONE);
        fetched(batch(3, 31_000_000), 6, 0);
        var refusal = new FetchedPartition(ORDERS, Errors.UNKNOWN_LEADER_EPOCH, -1, -1, -1, -1, NOTHING);

        leadsAlone(100_001, Verification.NONE);
        fetched(NOTHING, 6, 0); // ends the fetch of the previous epoch
        peers.respondToFetch(refusal);
        fixture.runUntilIdle();
        assertEquals(6, partition().logEndOffset(), "nothing was given up");

        leadsAlone(100_002, new Verification(List.of(), List.of(), 100_002));
        peers.respondToFetch(refusal);
        fixture.runUntilIdle();
        assertEquals(3, partition().logEndOffset());
    }

    @Test
    void anEarlierUncleanElectionDoesNotGiveUpLaterRecords() {
        fetched(batch(0, 1), 3, 0);
        fetched(batch(3, 1), 6, 3);
        leadsAlone(2, new Verification(List.of(), List.of(), 1));
        diverged(1, 0);
        assertEquals(6, partition().logEndOffset());
    }

    @Test
    void aReplicaThatMissedTheElectionOffersItsRecordsBeforeItTruncates() throws IOException {
        var batch = batch(0, 1);
        fetched(batch.duplicate(), 0, 0);
        var missed = Verification.NONE.withUncompared(List.of(1));
        leadsAlone(2, missed);
        diverged(1, 0);
        assertEquals(3, partition().logEndOffset());
        acceptComparison(2);
        leadsAlone(4, missed);
        diverged(1, 0);
        assertEquals(
                batch, ByteBuffer.wrap(Files.readAllBytes(dir.resolve("orders-0/00000000000000000000-3.truncated"))));
        assertEquals(0, partition().logEndOffset());
    }

    @Test
    void aLateReplicaTakesWhatItHasCompactedForCommitted() {
        fetched(batch(0, 1), 0, 0);
        partition().log().purges().inherit(3);
        leadsAlone(2, Verification.NONE.withUncompared(List.of(1)));
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.NONE, 9, 0, 1, 0, NOTHING));
        fixture.runUntilIdle();
        assertEquals(3, partition().logEndOffset());
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 60})
    void aLateReplicaOfAQueueSavesRecordsWhoseOffsetsTheLeaderHasDeleted(long start) throws IOException {
        fixture.change(new ConfigSet(ConfigResource.topic("orders"), "retention.consumers", "workers"));
        var batch = batch(0, 1);
        fetched(batch.duplicate(), 3, 0);
        leadsAlone(2, Verification.NONE.withUncompared(List.of(1)));
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.OFFSET_OUT_OF_RANGE, 99, start, -1, -1, NOTHING));
        fixture.runUntilIdle();
        assertEquals(start, partition().logStartOffset());
        assertEquals(
                batch, ByteBuffer.wrap(Files.readAllBytes(dir.resolve("orders-0/00000000000000000000-3.truncated"))));
    }

    /// After a crash, the high watermark may be below acknowledged records.
    @ParameterizedTest
    @ValueSource(longs = {3, 6})
    void recordsThatWereGivenUpAreSavedBeforeTheTruncation(long highWatermark) throws IOException {
        fetched(batch(0, 1), 3, 0);
        var batch = batch(3, 1);
        fetched(batch.duplicate(), highWatermark, 0);
        leadsAlone(2, new Verification(List.of(), List.of(), 2));
        diverged(1, 3);
        assertEquals(3, partition().logEndOffset());
        assertEquals(
                batch, ByteBuffer.wrap(Files.readAllBytes(dir.resolve("orders-0/00000000000000000003-6.truncated"))));
    }

    @Test
    void recordsThatWereGivenUpAreSavedBeforeTheLogBeginsAnew() throws IOException {
        fetched(batch(0, 1), 3, 0);
        fetched(batch(3, 1), 6, 3);
        leadsAlone(2, new Verification(List.of(), List.of(), 2));
        diverged(1, 0);
        assertTrue(partition().logEndOffset() <= 3);
        assertTrue(Files.size(dir.resolve("orders-0/00000000000000000003-6.truncated")) > 0);
    }

    @Test
    void aReplicaWhosePartitionHasStartedOverElsewhereIsSetAside() throws IOException {
        var batch = batch(0, 1);
        fetched(batch.duplicate(), 3, 0);
        fixture.change(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.VERIFIED_REPLICAS.number()));
        var anew = new PartitionState(List.of(2, 3), List.of(2, 3), List.of(), 2, 2, 2).asUnclean(ClusterLevel.NEWEST);
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, anew));
        fixture.runUntilIdle();
        assertSetAside(batch);
    }

    /// The quorum may have lost the assignment of this replica, instead of moving it.
    @Test
    void aReplicaThatIsRemovedAfterASkipIsSetAside() throws IOException {
        var batch = batch(0, 1);
        fetched(batch.duplicate(), 3, 0);
        var moved = new PartitionState(List.of(2), List.of(2), List.of(), 2, 101, 2);
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, moved));
        fixture.runUntilIdle();
        assertSetAside(batch);
    }

    private void assertSetAside(ByteBuffer batch) throws IOException {
        try (var strays = Files.newDirectoryStream(dir, "orders-0.*-stray")) {
            var segment = strays.iterator().next().resolve("00000000000000000000.log");
            assertEquals(batch, ByteBuffer.wrap(Files.readAllBytes(segment)));
        }
    }

    private void leadsAlone(int epoch, Verification verification) {
        fixture.change(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.VERIFIED_REPLICAS.number()));
        var state = new PartitionState(BOTH, List.of(2), List.of(), 2, epoch, epoch).with(verification);
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, state));
        fixture.loop.endIteration();
    }

    private void acceptComparison(int epoch) {
        assertEquals(new RequestComparison(List.of(new DisputedEpoch(ORDERS, epoch))), peers.pendingCommand());
        peers.respond(new IsrAltered(List.of(new AlteredIsr(ORDERS, Errors.NONE, null))));
    }

    /// The partition has started over, and its leader has new records from offset 0 on.
    @Test
    void aLogThatDivergesBeforeItsStartBeginsAnew() {
        fetched(batch(0, 1), 3, 0);
        fetched(batch(3, 1), 6, 3);
        assertEquals(3, partition().logStartOffset());
        leads(2, 3, List.of(2));

        diverged(1, 0);

        assertEquals(0, partition().logEndOffset());
    }

    @Test
    void aTopicDeletedWhileItsLogCannotBeTruncatedLeavesNothing() {
        fetched(batch(0, 1), 0, 0);
        leads(2, 2, List.of(2));
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.NONE, 0, 0, 1, 0, NOTHING));
        fixture.loop.endIteration();
        assertNull(fixture.shard.partitionIfOpen(ReplicaFixture.ORDERS, 0));
        fixture.disk.failsSyncs = true;
        fixture.files.runAll();
        fixture.disk.failsSyncs = false;
        fixture.change(new TopicDeleted(ReplicaFixture.ORDERS));
        fixture.runUntilIdle();
        assertFalse(Files.exists(dir.resolve("orders-0")));
    }

    /// Nothing else would ever free space there.
    @Test
    void aFollowerDeletesWhatItsLeaderHasDeletedAlsoOnAFullDisk() {
        fetched(batch(0, 1), 3, 0);
        fetched(batch(3, 1), 6, 0);
        fixture.disk.isFullForLogs = true;
        fixture.disk.freeBytes = 0;
        fetched(batch(6, 1), 6, 0);
        join();
        fetched(batch(6, 1), 6, 3);
        assertEquals(6, partition().logEndOffset());
        assertEquals(3, partition().logStartOffset());
    }

    /// Its records of the deleted epoch may differ from the leader's, and would be back after a power failure.
    @Test
    void recordsOfAnEpochThatTheLeaderHasDeletedAreDiscarded() {
        fetched(batch(0, 1), 0, 0);
        leads(2, 2, BOTH);
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.OFFSET_OUT_OF_RANGE, 9, 3, -1, -1, NOTHING));
        fixture.runUntilIdle();
        assertEquals(3, partition().logStartOffset());
        assertEquals(-1, partition().offsetSearch().epochs().epochOf(2));
        assertEquals(-1, peers.fetchPositions.getFirst().lastEpoch());
        fetched(batch(3, 2), 3, 3);
        assertEquals(6, partition().logEndOffset());
    }

    /// The producer state is the same as the leader's, and must be kept.
    @Test
    void theLogIsNotRestartedWhenTheLeaderHasDeletedExactlyItsCommittedRecords() {
        var first = fixture.producerBatch(7, 0);
        new RecordBatch(first, 0).setBaseOffsetAndEpoch(0, 1);
        fetched(first, 3, 0);
        leads(2, 2, BOTH);
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.OFFSET_OUT_OF_RANGE, 9, 3, -1, -1, NOTHING));
        fixture.runUntilIdle();
        assertEquals(3, partition().logStartOffset());
        assertEquals(1, partition().producers().size());
    }

    @Test
    void theLogIsRestartedWhenTheLeaderHasDeletedTheNextRecords() {
        fetched(batch(0, 1), 3, 0);
        peers.respondToFetch(new FetchedPartition(ORDERS, Errors.OFFSET_OUT_OF_RANGE, 99, 60, -1, -1, NOTHING));
        fixture.runUntilIdle();
        assertEquals(60, partition().logStartOffset());
        assertEquals(60, peers.fetchPositions.getFirst().offset());
        fetched(batch(60, 1), 63, 61);
        assertEquals(63, partition().logEndOffset());
        assertEquals(61, partition().logStartOffset(), "records up to there are deleted at the leader");
    }

    /// The producer may retry a batch that the leader has deleted, and this node may be the leader by then.
    @Test
    void aRestartedLogTakesOverTheLeadersStateOfTheProducers() {
        fetched(batch(0, 1), 3, 0);
        peers.respondToFetch(new FetchedPartition(
                ORDERS,
                Errors.OFFSET_OUT_OF_RANGE,
                99,
                60,
                -1,
                -1,
                NOTHING,
                producerSnapshot(7, 41, 59),
                PurgePoint.NONE,
                null));
        fixture.runUntilIdle();
        assertEquals(60, partition().logStartOffset());
        assertEquals(7, partition().producers().getFirst().producerId());
        assertEquals(41, partition().producers().getFirst().lastSequence());
    }

    /// A producer snapshot in Kafka's format, with one producer that sent one record.
    private static ByteBuffer producerSnapshot(long producerId, int sequence, long offset) {
        var bytes = ByteBuffer.allocate(56).putShort((short) 1).putInt(0).putInt(1);
        bytes.putLong(producerId).putShort((short) 0).putInt(sequence).putLong(offset);
        bytes.putInt(0).putLong(1_000).putInt(-1).putLong(-1).flip();
        var crc = new CRC32C();
        crc.update(bytes.slice(6, 50));
        return bytes.putInt(2, (int) crc.getValue());
    }

    /// A power failure loses the end of the log, but not the log start offset.
    @Test
    void theLogIsRestartedWhenOnlyDeletedRecordsAreLeft() throws IOException {
        var first = batch(0, 1);
        int firstBytes = first.remaining();
        fetched(first, 3, 0);
        fetched(batch(3, 1), 6, 4);
        assertEquals(4, partition().logStartOffset());
        fixture.close();
        try (var file = FileChannel.open(dir.resolve("orders-0/00000000000000000000.log"), StandardOpenOption.WRITE)) {
            file.truncate(firstBytes);
        }
        Files.delete(dir.resolve("recovery-point-offset-checkpoint"));
        Files.delete(dir.resolve("recovery-point-offset-checkpoint.backup"));

        openFixture();
        begin();
        assertEquals(4, partition().logEndOffset());
        fetched(batch(3, 1), 6, 4);
        assertEquals(3, peers.fetchPositions.getFirst().offset(), "a follower stores whole batches");
        fetched(batch(3, 1), 6, 4);
        assertEquals(6, partition().logEndOffset());
        assertEquals(4, partition().logStartOffset());
    }

    @Test
    void aCorruptBatchIsNotAppended() {
        var broken = batch(0, 1);
        broken.put(broken.limit() - 1, (byte) 0x7f);
        fetched(broken, 3, 0);
        assertEquals(0, partition().logEndOffset());
        var older = batch(0, 5);
        fixture.loop.advanceTime(10);
        fixture.runUntilIdle();
        fetched(older, 3, 0);
        assertEquals(0, partition().logEndOffset(), "the leader of epoch 1 has nothing of epoch 5");
    }

    @Test
    void theDurableOffsetIsReportedAgainAfterAReconnect() {
        fetched(batch(0, 1), 0, 0);
        peers.durableOffsets.clear();
        peers.loseConnection();
        fixture.loop.advanceTime(10);
        fixture.runUntilIdle();
        assertEquals(3, peers.fetchPositions.getFirst().offset());
        assertEquals(List.of(), peers.durableOffsets, "the leader has not responded yet");
        fetched(NOTHING, 0, 0);
        assertEquals(List.of(new DurableOffset(ORDERS, 1, 3)), peers.durableOffsets);
    }

    @Test
    void aFollowerWaitsWhileItsDiskLagsBehindThePageCache() {
        var large = new BatchBuilder();
        large.add(LogRecord.of(1, null, ByteBuffer.allocate(17 << 20)));
        var bytes = large.build();
        new RecordBatch(bytes, 0).setBaseOffsetAndEpoch(0, 1);
        for (var records : List.of(bytes, batch(1, 1))) {
            peers.respondToFetch(new FetchedPartition(ORDERS, Errors.NONE, 0, 0, -1, -1, records));
            fixture.loop.endIteration();
        }
        assertEquals(1, partition().logEndOffset());

        fixture.loop.advanceTime(1_000);
        fixture.runUntilIdle();
        fetched(batch(1, 1), 0, 0);
        assertEquals(4, partition().logEndOffset());
    }
}
