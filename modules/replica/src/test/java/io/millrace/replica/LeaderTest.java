package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.log.EpochEnd;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Demotion;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.TransactionVerifier;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.rpc.replication.DurableOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node 1 leads a partition that nodes 2 and 3 follow; two of the three must be in sync.
class LeaderTest extends ReplicationTest {

    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final short ACKS_ALL = -1;

    @SuppressWarnings("NullAway.Init")
    private Partition partition;

    private PartitionState state = new PartitionState(ALL, ALL, List.of(), 1, 0, 0);

    @BeforeEach
    void begin() {
        partition = fixture.orders();
        for (int node : ALL) fixture.change(new NodeRegistered(node(node)));
        changeState(ALL, List.of());
        follows(2);
        follows(3);
    }

    private static Node node(int id) {
        return node(id, NodeState.ACTIVE);
    }

    private static Node node(int id, NodeState nodeState) {
        var incarnation = id == ReplicaFixture.NODE ? Uuid.ZERO_UUID : new Uuid(id, id);
        return new Node(id, incarnation, Uuid.ONE_UUID, "", List.of(), nodeState);
    }

    private PartitionState with(List<Integer> inSync, List<Integer> eligible) {
        return new PartitionState(ALL, inSync, eligible, 1, 1, state.partitionEpoch() + 1);
    }

    private void changeState(List<Integer> inSync, List<Integer> eligible) {
        state = with(inSync, eligible);
        peers.currentState = state;
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, state));
    }

    private void follows(int node) {
        partition.read(new ReadContext.Follower(node, node, 1, -1), 0, 1, true);
        partition.deletions().onReplicaLogStart(node, node, 0);
    }

    private void reportDurable(int node, long end) {
        partition.onReplicaDurable(node, node, new DurableOffset(ORDERS, 1, end));
        fixture.loop.endIteration();
    }

    private Promise<AppendResult> append(int timeoutMs) {
        return send(fixture.batch(), new AppendOptions(ACKS_ALL, timeoutMs));
    }

    private Promise<AppendResult> send(ByteBuffer batch, TransactionVerifier verifier) {
        return send(batch, new AppendOptions(ACKS_ALL, 60_000, verifier));
    }

    private Promise<AppendResult> send(ByteBuffer batch, AppendOptions options) {
        var result = partition.append(batch, options, fixture.release(batch));
        fixture.loop.endIteration();
        return result;
    }

    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed += 500) {
            fixture.loop.advanceTime(500);
            fixture.loop.endIteration();
        }
    }

    /// The leader asks the controller first, if need be a moment later.
    private void assertOutOfOrder(Promise<AppendResult> result) {
        pass(500);
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, result);
    }

    private static void assertRefused(Errors code, Promise<AppendResult> result) {
        assertEquals(
                code,
                assertInstanceOf(AppendResult.Refused.class, result.value()).code());
    }

    @Test
    void aRecordIsCommittedWhenItIsDurableOnEveryReplicaInSync() {
        var waiting = append(60_000);
        reportDurable(2, 3);
        assertFalse(waiting.isDone());
        assertEquals(0, partition.highWatermark());
        reportDurable(3, 2);
        assertEquals(2, partition.highWatermark());
        reportDurable(3, 3);
        assertInstanceOf(AppendResult.Appended.class, waiting.value());
        assertEquals(3, partition.highWatermark());
        assertNull(peers.requestedIsr());
    }

    @Test
    void aLeaderThatHasResignedAcknowledgesNothingUntilItGivesUpOnADemotedSuccessor() {
        changeState(List.of(1), List.of());
        fixture.change(new NodeRegistered(node(1, NodeState.RESIGNED)));
        fixture.change(new NodeRegistered(node(2, NodeState.RESIGNED).withDemotion(new Demotion("it is slow", 1, 0))));
        pass(500);

        var waiting = send(fixture.batch(), new AppendOptions((short) 1, 60_000));
        pass(5_000);
        assertFalse(waiting.isDone());

        pass(1_500);
        assertInstanceOf(AppendResult.Appended.class, waiting.value());
    }

    @Test
    void theWaitForEachFollowerIsReported() {
        reportDurable(2, 0);
        reportDurable(3, 0);
        append(60_000);
        reportDurable(2, 3);
        pass(500);
        assertEquals(Map.of(2, List.of(0L), 3, List.of(500L)), peers.commitWaitsMs);
    }

    @Test
    void aLeaderWhoseFollowersAreAllStuckHandsOverToTheMostAdvanced() {
        fixture.change(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.LEADER_HANDOVER.number()));
        append(60_000);
        reportDurable(2, 1);
        reportDurable(3, 2);
        pass(11_000);
        assertEquals(List.of(3), peers.requestedIsr());
    }

    @Test
    void followersThatAreOnlySlowDoNotTakeOver() {
        fixture.change(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.LEADER_HANDOVER.number()));
        append(60_000);
        reportDurable(2, 1);
        reportDurable(3, 1);
        pass(8_000);
        reportDurable(3, 2);
        pass(3_000);
        assertEquals(List.of(1), peers.requestedIsr());
    }

    @Test
    void aLeaderThatIsCutOffSendsClientsElsewhereUntilItHasTheQuorumAgain() {
        var waiting = append(60_000);
        peers.isCutOff = true;
        pass(500);
        assertRefused(Errors.NOT_LEADER_OR_FOLLOWER, waiting);
        assertRefused(Errors.NOT_LEADER_OR_FOLLOWER, append(60_000));
        assertEquals(PartitionState.NO_LEADER, fixture.shard.leaderForClients(state));
        peers.isCutOff = false;
        var later = append(60_000);
        reportDurable(2, 6);
        reportDurable(3, 6);
        assertInstanceOf(AppendResult.Appended.class, later.value());
    }

    /// If a replica that still had them became leader, they would be back.
    @Test
    void aDeletionCompletesWhenNoReplicaInSyncHasTheRecords() throws IOException {
        append(60_000);
        reportDurable(2, 3);
        reportDurable(3, 3);
        assertEquals(2L, partition.deletions().deleteBefore(2).orElseThrow());
        var deleted = partition.deletions().whenDeletedOnReplicas(2, 60_000);
        partition.deletions().onReplicaLogStart(2, 2, 2);
        assertFalse(deleted.isDone());
        partition.deletions().onReplicaLogStart(3, 3, 2);
        assertFalse(deleted.isDone(), "the leader has not synced its log start offset yet");
        fixture.runUntilIdle();
        assertEquals(Errors.NONE, deleted.value());
    }

    @Test
    void aDeletionCompletesWhenTheLastReplicaWithTheRecordsLeavesTheIsr() throws IOException {
        append(60_000);
        reportDurable(2, 3);
        reportDurable(3, 3);
        partition.deletions().deleteBefore(2);
        var deleted = partition.deletions().whenDeletedOnReplicas(2, 60_000);
        partition.deletions().onReplicaLogStart(2, 2, 2);
        fixture.runUntilIdle();
        assertFalse(deleted.isDone());

        changeState(List.of(1, 2), List.of());

        assertEquals(Errors.NONE, deleted.value());
    }

    /// Its records before the log start offset may differ.
    @Test
    void aFollowerWhoseLastEpochIsDeletedHereRestartsItsLog() {
        append(60_000);
        reportDurable(2, 3);
        reportDurable(3, 3);
        fixture.change(
                new PartitionChanged(ReplicaFixture.ORDERS, 0, new PartitionState(ALL, ALL, List.of(), 1, 2, 9)));
        fixture.configure("retention.bytes", "0");
        for (int i = 0; i < 4; i++) {
            fixture.files.later();
            fixture.runUntilIdle();
            partition.maintenance().applyRetention();
        }
        var old = partition.read(new ReadContext.Follower(2, 2, 2, 1), 3, 1, true);
        assertEquals(new ReadResult.Refused(Errors.OFFSET_OUT_OF_RANGE, 3, 3), old);
        assertInstanceOf(ReadResult.Records.class, partition.read(new ReadContext.Follower(2, 2, 2, 2), 3, 1, true));
    }

    @Test
    void aDeletionFailsOnTimeoutAndWhenAnotherNodeBecomesLeader() throws IOException {
        append(60_000);
        reportDurable(2, 3);
        reportDurable(3, 3);
        partition.deletions().deleteBefore(2);
        var immediate = partition.deletions().whenDeletedOnReplicas(2, 0);
        pass(1);
        assertEquals(Errors.REQUEST_TIMED_OUT, immediate.value(), "the followers still have the records");
        var late = partition.deletions().whenDeletedOnReplicas(2, 1_000);
        pass(500);
        assertFalse(late.isDone());
        pass(1_000);
        assertEquals(Errors.REQUEST_TIMED_OUT, late.value());

        var moved = partition.deletions().whenDeletedOnReplicas(2, 60_000);
        fixture.change(
                new PartitionChanged(ReplicaFixture.ORDERS, 0, new PartitionState(ALL, ALL, List.of(), 2, 2, 9)));
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, moved.value());
    }

    @Test
    void aLaggingReplicaCountsUntilItsRemovalFromTheIsrIsCommitted() {
        var waiting = append(60_000);
        reportDurable(2, 3);
        pass(9_500);
        assertNull(peers.requestedIsr());
        pass(1_500);
        assertEquals(List.of(1, 2), peers.requestedIsr());
        assertFalse(waiting.isDone(), "it may still be elected leader");

        peers.respond(new IsrAltered(
                List.of(new AlteredIsr(partition.id(), Errors.NONE, with(List.of(1, 2), List.of())))));
        assertFalse(waiting.isDone(), "how many must be in sync comes with the image");
        changeState(List.of(1, 2), List.of());
        assertInstanceOf(AppendResult.Appended.class, waiting.value());
    }

    @Test
    void aReplicaCountsFromTheRequestToAddItToTheIsr() {
        changeState(List.of(1, 2), List.of());
        append(60_000);
        reportDurable(2, 3);
        assertEquals(3, partition.highWatermark());
        reportDurable(3, 2);
        assertNull(peers.requestedIsr(), "it does not have every committed record");
        reportDurable(3, 3);
        assertEquals(ALL, peers.requestedIsr());

        append(60_000);
        reportDurable(2, 6);
        assertEquals(3, partition.highWatermark(), "the controller may have added it");
        peers.respond(new ControllerResponse.Refused(Errors.REQUEST_TIMED_OUT, "no response"));
        reportDurable(2, 6);
        assertEquals(3, partition.highWatermark(), "the outcome is unknown");
        changeState(List.of(1, 2), List.of());
        assertEquals(6, partition.highWatermark(), "the request is void in the new partition epoch");
    }

    /// Otherwise the absent follower would hold back the high watermark until it returns: the controller sees no
    /// change of the partition.
    @Test
    void anIsrChangeWithUnknownOutcomeIsRequestedAgainThoughItsReplicaIsFenced() {
        changeState(List.of(1, 2), List.of());
        append(60_000);
        reportDurable(2, 3);
        reportDurable(3, 3);
        var request = peers.pendingCommand();
        fixture.change(new NodeRegistered(node(3, NodeState.FENCED)));
        peers.respond(new ControllerResponse.Refused(Errors.NOT_CONTROLLER, "no controller"));
        pass(500);
        assertEquals(request, peers.pendingCommand(), "the identical request: it may have been applied");

        var waiting = append(60_000);
        reportDurable(2, 6);
        assertFalse(waiting.isDone());
        var ended = with(List.of(1, 2), List.of());
        peers.respond(new IsrAltered(List.of(new AlteredIsr(partition.id(), Errors.INELIGIBLE_REPLICA, ended))));
        changeState(List.of(1, 2), List.of());
        assertInstanceOf(AppendResult.Appended.class, waiting.value());
        pass(500);
        assertNull(peers.requestedIsr());
    }

    /// They would be back if it became leader.
    @Test
    void aReplicaThatStillHasDeletedRecordsHasNotCaughtUp() throws IOException {
        changeState(List.of(1, 2), List.of());
        append(60_000);
        reportDurable(2, 3);
        partition.deletions().deleteBefore(2);
        fixture.runUntilIdle();
        fixture.files.later();
        reportDurable(3, 3);
        assertNull(peers.requestedIsr());
        partition.deletions().onReplicaLogStart(3, 3, 2);
        partition.deletions().onReplicaLogStart(3, 3, 0); // from a fetch that has waited in between
        reportDurable(3, 3);
        assertEquals(ALL, peers.requestedIsr());
    }

    /// Without writes, nothing else would notify them.
    @Test
    void followersAreNotifiedOfRetention() {
        append(60_000);
        reportDurable(2, 3);
        reportDurable(3, 3);
        fixture.configure("retention.bytes", "0");
        int[] notified = {0};
        partition.addListener(new ReadContext.Follower(2, 2, 1, 1), () -> notified[0]++);
        while (partition.logStartOffset() == 0) {
            fixture.files.later();
            fixture.runUntilIdle();
            assertEquals(0, notified[0]);
            partition.maintenance().applyRetention();
        }
        assertEquals(1, notified[0]);
    }

    @Test
    void aRequestedIsrChangeStillCountsAfterTheLogWasReopened() {
        changeState(List.of(1, 2), List.of());
        append(60_000);
        reportDurable(2, 3);
        reportDurable(3, 3);
        assertEquals(ALL, peers.requestedIsr());
        fixture.disk.isFullForLogs = true;
        fixture.disk.freeBytes = 0;
        assertRefused(Errors.KAFKA_STORAGE_ERROR, append(60_000));
        fixture.disk.isFullForLogs = false;
        fixture.disk.freeBytes = 1L << 39;
        fixture.files.later();
        fixture.runUntilIdle();

        partition = partition();
        follows(2);
        append(60_000);
        reportDurable(2, 6);
        assertEquals(3, partition.highWatermark(), "the controller may have added a replica that does not have them");
        changeState(List.of(1, 2), List.of());
        assertEquals(6, partition.highWatermark());
    }

    @Test
    void appendsAreRefusedWhenTooFewReplicasAreInSync() {
        var waiting = append(60_000);
        changeState(List.of(1), List.of(2, 3));
        assertRefused(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND, waiting);
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, append(60_000));
        assertEquals(0, partition.highWatermark(), "nothing is committed on one node alone");
    }

    @Test
    void nothingIsAcknowledgedWithoutContactToTheQuorum() {
        peers.hasQuorumContact = false;
        var waiting = append(60_000);
        reportDurable(2, 3);
        reportDurable(3, 3);
        assertFalse(waiting.isDone());
        peers.hasQuorumContact = true;
        pass(500);
        assertInstanceOf(AppendResult.Appended.class, waiting.value());
    }

    @Test
    void aLeaderWithoutContactToTheQuorumReportsNoHighWatermark() {
        append(60_000);
        reportDurable(2, 3);
        reportDurable(3, 3);
        assertEquals(3, reportedHighWatermark());
        peers.hasQuorumContact = false;
        assertEquals(PartitionReader.UNKNOWN_HIGH_WATERMARK, reportedHighWatermark());
    }

    /// A new leader may have committed them, and consumers that have read them request the end of the epoch from
    /// this node.
    @Test
    void anEpochEndsBehindRecordsThatAreNotCommittedHere() {
        append(60_000);
        reportDurable(2, 3);
        peers.hasQuorumContact = false;
        assertEquals(0, partition.highWatermark());
        assertEquals(new EpochEnd(1, 3), partition.offsetSearch().endOfEpoch(1));
    }

    /// A new leader may have the missing batch.
    @Test
    void aLeaderWithoutContactToTheQuorumReportsNoSequenceError() {
        assertOutOfOrder(appendSecondOfTransaction());
        send(fixture.producerBatch(77, 0), TransactionVerifier.NONE);
        assertOutOfOrder(send(fixture.producerBatch(77, 9), TransactionVerifier.NONE));

        peers.hasQuorumContact = false;
        assertRefused(Errors.NOT_LEADER_OR_FOLLOWER, appendSecondOfTransaction());
        assertRefused(Errors.NOT_LEADER_OR_FOLLOWER, send(fixture.producerBatch(77, 9), TransactionVerifier.NONE));
    }

    /// As long as it has no newer metadata, it does not know that.
    @Test
    void aReplacedLeaderReportsNoSequenceError() {
        send(fixture.producerBatch(77, 0), TransactionVerifier.NONE);
        peers.currentState = new PartitionState(ALL, ALL, List.of(), 2, 2, 8);
        var refused = send(fixture.producerBatch(77, 9), TransactionVerifier.NONE);
        assertRefused(Errors.NOT_LEADER_OR_FOLLOWER, refused);
    }

    /// The producer's state may have expired, so that any batch could be its first.
    @Test
    void aBatchRefusedForTooFewReplicasIsAppendedBeforeLaterOnes() {
        changeState(List.of(1), List.of());
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, send(fixture.producerBatch(77, 34), TransactionVerifier.NONE));
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, send(fixture.producerBatch(77, 37), TransactionVerifier.NONE));
        changeState(List.of(1, 2), List.of());
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, send(fixture.producerBatch(77, 40), TransactionVerifier.NONE));
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, send(fixture.producerBatch(77, 37), TransactionVerifier.NONE));

        send(fixture.producerBatch(77, 34), TransactionVerifier.NONE);
        send(fixture.producerBatch(77, 37), TransactionVerifier.NONE);
        assertEquals(6, partition.logEndOffset());
    }

    /// After a sequence error librdkafka takes a new epoch, and thereby repeats stored batches of other partitions.
    @Test
    void aBatchBehindARefusedOneGetsNoSequenceErrorUntilTheProducerHasGivenThatUp() {
        send(fixture.producerBatch(77, 0), TransactionVerifier.NONE);
        changeState(List.of(1), List.of());
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, send(fixture.producerBatch(77, 3), TransactionVerifier.NONE));
        changeState(ALL, List.of());
        for (int attempt = 0; attempt < 2; attempt++)
            assertRefused(Errors.NOT_ENOUGH_REPLICAS, send(fixture.producerBatch(77, 6), TransactionVerifier.NONE));
        assertOutOfOrder(send(fixture.producerBatch(77, 6), TransactionVerifier.NONE));

        send(fixture.producerBatch(77, 3), TransactionVerifier.NONE);
        send(fixture.producerBatch(77, 6), TransactionVerifier.NONE);
        assertEquals(9, partition.logEndOffset());
    }

    /// Another leader may have appended it, and its records may have been deleted since.
    @Test
    void aBatchRefusedInAnEarlierLeaderEpochIsNotWaitedFor() {
        changeState(List.of(1), List.of());
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, send(fixture.producerBatch(77, 34), TransactionVerifier.NONE));
        fixture.change(
                new PartitionChanged(ReplicaFixture.ORDERS, 0, new PartitionState(ALL, ALL, List.of(), 2, 2, 8)));
        fixture.change(
                new PartitionChanged(ReplicaFixture.ORDERS, 0, new PartitionState(ALL, ALL, List.of(), 1, 3, 9)));
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, send(fixture.producerBatch(77, 90), TransactionVerifier.NONE));
        send(fixture.producerBatch(77, 90), TransactionVerifier.NONE);
        assertEquals(3, partition.logEndOffset());
    }

    /// A batch of a producer that has sent nothing here, and starts each transaction with sequence 0.
    private Promise<AppendResult> appendSecondOfTransaction() {
        var batch = new BatchBuilder()
                .producer(78, (short) 0, 1)
                .transactional()
                .add(LogRecord.of(fixture.loop.wallMs(), null, ByteBuffer.allocate(9)))
                .build();
        return send(batch, new TransactionVerifier() {
            @Override
            public Promise<Errors> verify(long producerId, short producerEpoch) {
                return Promise.completed(Errors.NONE);
            }

            @Override
            public boolean hasEpochPerTransaction() {
                return true;
            }
        });
    }

    private long reportedHighWatermark() {
        var read = partition.read(ReadContext.Consumer.ANY_EPOCH, 3, 1, true);
        return assertInstanceOf(ReadResult.Records.class, read).highWatermark();
    }

    @Test
    void anAppendTimesOut() {
        var waiting = append(1_000);
        pass(500);
        assertFalse(waiting.isDone());
        pass(1_000);
        assertRefused(Errors.REQUEST_TIMED_OUT, waiting);
    }

    @Test
    void aRestartedFollowerCountsAsEmptyUntilItReportsItsOffset() {
        append(60_000);
        reportDurable(2, 3);
        partition.read(new ReadContext.Follower(2, 77, 1, -1), 0, 1, true);
        reportDurable(3, 3);
        assertEquals(0, partition.highWatermark(), "the restart may have lost its records");
        partition.onReplicaDurable(2, 77, new DurableOffset(partition.id(), 1, 3));
        assertEquals(3, partition.highWatermark());
    }
}
