package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.index.AbortedTransaction;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.retention.GroupPosition;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.append.TransactionVerifier;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The tests respond in place of the transaction coordinator. Responses arrive late, and markers late, early and
/// twice.
class PartitionTransactionsTest extends ReplicaTest {

    private static final short ALL = -1;
    private static final long ANNA = 7;
    private static final long BELA = 8;
    private static final ReadContext STABLE = new ReadContext.Consumer(-1, -1, false, true);

    private final List<Promise<Errors>> requests = new ArrayList<>();
    private int version = 2;

    @SuppressWarnings("NullAway.Init")
    private Partition partition;

    @BeforeEach
    void openPartition() {
        partition = fixture.orders();
    }

    private final TransactionVerifier verifier = new TransactionVerifier() {
        @Override
        public Promise<Errors> verify(long producerId, short producerEpoch) {
            var request = new Promise<Errors>();
            requests.add(request);
            return request;
        }

        @Override
        public boolean hasEpochPerTransaction() {
            return version >= 2;
        }
    };

    private Promise<AppendResult> send(long producer, int epoch, int sequence) {
        return send(batch(producer, epoch, sequence, true));
    }

    private Promise<AppendResult> send(ByteBuffer bytes) {
        return partition.append(bytes, new AppendOptions(ALL, 5_000, verifier), fixture.release(bytes));
    }

    private ByteBuffer batch(long producer, int epoch, int sequence, boolean isTransactional) {
        var builder = new BatchBuilder().producer(producer, (short) epoch, sequence);
        if (isTransactional) builder.transactional();
        return builder.add(LogRecord.of(fixture.loop.wallMs(), null, ByteBuffer.allocate(9)))
                .build();
    }

    private void respond(int request, Errors code) {
        requests.get(request).complete(code);
        fixture.loop.endIteration();
    }

    /// With transaction version 2, the marker has the epoch of the next transaction.
    private Promise<Errors> sendMarker(long producer, int epoch, boolean isCommit) {
        return sendMarker(producer, epoch, isCommit, 1);
    }

    private Promise<Errors> sendMarker(long producer, int epoch, boolean isCommit, int coordinatorEpoch) {
        var end = new TransactionEnd(producer, (short) epoch, coordinatorEpoch, isCommit, version);
        var marked = partition.endTransaction(end, 5_000);
        fixture.loop.endIteration();
        return marked;
    }

    private static void assertRefused(Errors code, Promise<AppendResult> result) {
        assertTrue(result.isDone(), "there is no response yet");
        assertEquals(code, assertInstanceOf(Refused.class, result.value()).code());
    }

    private static void assertAppended(long offset, Promise<AppendResult> result) {
        assertTrue(result.isDone(), "there is no response yet");
        var appended = assertInstanceOf(Appended.class, result.value());
        assertEquals(new OffsetRange(offset, offset + 1), appended.offsets());
    }

    /// Starts a transaction with one record.
    private void open(long producer, int epoch) {
        send(producer, epoch, 0);
        respond(requests.size() - 1, Errors.NONE);
    }

    private ReadResult.Records readStable(long offset) {
        var read = assertInstanceOf(ReadResult.Records.class, partition.read(STABLE, offset, 1 << 20, true));
        ReplicaFixture.release(read);
        return read;
    }

    @Test
    void batchesWaitInOrderForTheirVerificationAndOtherProducersDoNot() throws IOException {
        var first = send(ANNA, 0, 0);
        var second = send(ANNA, 0, 1);
        var plain = send(batch(BELA, 0, 0, false));
        fixture.loop.endIteration();

        assertAppended(0, plain);
        assertFalse(first.isDone() || second.isDone());
        assertEquals(1, requests.size());
        assertEquals(1, fixture.released, "the bytes of waiting batches are still needed");

        respond(0, Errors.NONE);
        assertAppended(1, first);
        assertAppended(2, second);
        var third = send(ANNA, 0, 2);
        fixture.loop.endIteration();
        assertAppended(3, third);
        assertEquals(1, requests.size(), "verified once per transaction");
        assertEquals(
                List.of(BELA, ANNA, ANNA, ANNA),
                ReplicaFixture.read(partition, 0).stream()
                        .map(RecordBatch::producerId)
                        .toList());
    }

    @Test
    void aFailedVerificationRefusesAllWaitingBatches() {
        var first = send(ANNA, 0, 0);
        var second = send(ANNA, 0, 1);
        respond(0, Errors.INVALID_TXN_STATE);
        assertRefused(Errors.INVALID_TXN_STATE, first);
        assertRefused(Errors.INVALID_TXN_STATE, second);
        assertEquals(0, partition.logEndOffset());
        assertEquals(2, fixture.released);

        var late = send(ANNA, 0, 1);
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, late);
        assertEquals(1, requests.size(), "the first must come first");
    }

    /// Before transaction version 2, nothing marks a batch as the first of its transaction.
    @Test
    void aTemporarilyRefusedBatchIsAppendedBeforeLaterOnes() {
        version = 1;
        var first = send(ANNA, 0, 3);
        respond(0, Errors.NOT_ENOUGH_REPLICAS);
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, first);
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, send(ANNA, 0, 4));
        assertEquals(1, requests.size(), "no verification is needed");

        var again = send(ANNA, 0, 3);
        var behind = send(ANNA, 0, 4);
        respond(1, Errors.NONE);
        assertAppended(0, again);
        assertAppended(1, behind);

        sendMarker(ANNA, 0, true);
        var next = send(ANNA, 0, 5);
        respond(2, Errors.NONE);
        assertAppended(3, next);
    }

    @Test
    void aVerifiedBatchIsRefusedWhenTooFewReplicasAreInSync() {
        var waiting = send(ANNA, 0, 0);
        fixture.configure("min.insync.replicas", "2");
        fixture.addReplicaOutOfSync();
        respond(0, Errors.NONE);
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, waiting);
        assertEquals(0, partition.logEndOffset());
    }

    @Test
    void anOutOfOrderBatchDoesNotRefuseThoseBehindIt() {
        var first = send(ANNA, 0, 0);
        var early = send(ANNA, 0, 2);
        var again = send(ANNA, 0, 0);
        var second = send(ANNA, 0, 1);
        respond(0, Errors.NONE);
        assertAppended(0, first);
        assertRefused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, early);
        assertAppended(0, again);
        assertAppended(1, second);
    }

    /// Groups that read uncommitted records may have consumed them.
    @Test
    void recordsOfAnOpenTransactionAreNotDeletedWhenTheyAreConsumed() {
        fixture.configure("retention.consumers", "billing");
        send(batch(-1, -1, -1, false));
        open(ANNA, 0);
        assertEquals(2, partition.highWatermark());
        var consumed = partition.deletions().consumed();
        consumed.delete(List.of("billing"), Optional.of(new GroupPosition("billing", 2)));
        assertEquals(1, partition.logStartOffset());
        sendMarker(ANNA, 1, true);
        consumed.delete(List.of("billing"), Optional.of(new GroupPosition("billing", 2)));
        assertEquals(2, partition.logStartOffset());
    }

    @Test
    void transactionalBatchesNeedATransactionalId() {
        var bytes = batch(ANNA, 0, 0, true);
        var result = partition.append(bytes, ALL, fixture.release(bytes));
        assertRefused(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, result);

        var first = send(ANNA, 0, 0);
        respond(0, Errors.NONE);
        assertAppended(0, first);
        var second = batch(ANNA, 0, 1, true);
        assertRefused(
                Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, partition.append(second, ALL, fixture.release(second)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aVerificationThatCompletesAfterTheMarkerIsIgnored(int transactions) {
        version = transactions;
        var late = send(ANNA, 0, 0);
        assertEquals(Errors.NONE, sendMarker(ANNA, version == 2 ? 1 : 0, false).value());
        assertRefused(version == 2 ? Errors.INVALID_PRODUCER_EPOCH : Errors.INVALID_TXN_STATE, late);

        int next = version == 2 ? 1 : 0;
        var ofTheNext = send(ANNA, next, 0);
        respond(0, Errors.NONE);
        assertFalse(ofTheNext.isDone(), "that was the verification of another transaction");
        assertEquals(1, partition.logEndOffset(), "the marker alone");
        respond(1, Errors.NONE);
        assertAppended(1, ofTheNext);
    }

    @Test
    void aNewerEpochRefusesWaitingBatchesOfAnOlderOne() {
        var old = send(ANNA, 0, 0);
        var next = send(ANNA, 1, 0);
        assertRefused(Errors.INVALID_PRODUCER_EPOCH, old);
        assertRefused(Errors.INVALID_PRODUCER_EPOCH, send(ANNA, 0, 1));
        respond(0, Errors.NONE);
        assertFalse(next.isDone());
        respond(1, Errors.NONE);
        assertAppended(0, next);
    }

    @Test
    void aBatchThatComesAfterItsMarkerIsRefused() {
        open(ANNA, 0);
        sendMarker(ANNA, 1, true);
        assertRefused(Errors.INVALID_PRODUCER_EPOCH, send(ANNA, 0, 1));
        assertEquals(1, requests.size());
        assertEquals(2, partition.logEndOffset());
    }

    @Test
    void aRepeatedMarkerDoesNoHarm() {
        open(ANNA, 0);
        assertEquals(Errors.NONE, sendMarker(ANNA, 1, true).value());
        assertEquals(Errors.NONE, sendMarker(ANNA, 1, true).value());
        assertEquals(2, partition.logEndOffset(), "the marker is not appended twice");

        var next = send(ANNA, 1, 0);
        assertEquals(Errors.NONE, sendMarker(ANNA, 1, true).value());
        respond(1, Errors.NONE);
        assertAppended(2, next);

        assertEquals(Errors.INVALID_PRODUCER_EPOCH, sendMarker(ANNA, 1, false).value(), "the next transaction is open");
        assertEquals(2, partition.lastStableOffset());
        assertEquals(3, partition.logEndOffset());
    }

    @Test
    void withoutNewEpochsARepeatedMarkerOnlyDelaysTheNextTransaction() {
        version = 1;
        open(ANNA, 0);
        sendMarker(ANNA, 0, true);
        var next = send(ANNA, 0, 1);
        assertEquals(Errors.NONE, sendMarker(ANNA, 0, true).value());
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, next);
        var again = send(ANNA, 0, 1);
        respond(2, Errors.NONE);
        assertAppended(2, again);
    }

    @Test
    void onlyTheLatestCoordinatorEndsTransactions() {
        open(ANNA, 0);
        sendMarker(ANNA, 1, true, 5);
        open(ANNA, 1);
        assertEquals(
                Errors.TRANSACTION_COORDINATOR_FENCED,
                sendMarker(ANNA, 2, false, 4).value());
        assertEquals(
                Errors.INVALID_PRODUCER_EPOCH, sendMarker(ANNA, 0, false, 6).value());
        assertEquals(Errors.NONE, sendMarker(ANNA, 2, false, 6).value());
    }

    @Test
    void aMarkerFencesAProducerThatSentNothingHere() {
        assertEquals(Errors.NONE, sendMarker(ANNA, 3, false).value());
        assertRefused(Errors.INVALID_PRODUCER_EPOCH, send(ANNA, 2, 0));
    }

    @Test
    void readCommittedConsumersWaitForTheFirstOpenTransaction() {
        open(ANNA, 0);
        open(BELA, 0);
        var notified = new int[1];
        partition.addListener(STABLE, () -> notified[0]++);
        sendMarker(BELA, 1, false);

        assertEquals(3, partition.highWatermark());
        assertEquals(0, partition.lastStableOffset());
        assertNull(readStable(0).slice());
        assertEquals(0, notified[0], "there is nothing for them yet");

        sendMarker(ANNA, 1, true);
        assertEquals(1, notified[0]);
        assertEquals(4, partition.lastStableOffset());
        var read = readStable(0);
        assertEquals(4, read.lastStableOffset());
        assertEquals(List.of(new AbortedTransaction(BELA, 1, 2, 0)), read.aborted());
        assertEquals(List.of(), readStable(3).aborted());
        var uncommitted = assertInstanceOf(ReadResult.Records.class, partition.read(0, 1 << 20, -1, true));
        ReplicaFixture.release(uncommitted);
        assertNull(uncommitted.aborted(), "read_uncommitted consumers see everything");
    }

    @Test
    void aTransactionIsNotOverBeforeItsMarkerIsCommitted() {
        open(ANNA, 0);
        var end = new TransactionEnd(ANNA, (short) 1, 1, true, 2);
        var marked = partition.endTransaction(end, 5_000);
        assertFalse(marked.isDone());
        assertEquals(0, partition.lastStableOffset());
        fixture.loop.endIteration();
        assertEquals(Errors.NONE, marked.value());
        assertEquals(2, partition.lastStableOffset());
    }

    @Test
    void aProducerInATransactionMayNotSendPlainBatches() {
        open(ANNA, 0);
        assertRefused(Errors.INVALID_TXN_STATE, send(batch(ANNA, 0, 1, false)));
    }

    @Test
    void theNumberOfWaitingBatchesAndTheirTimeAreLimited() {
        var waiting = new ArrayList<Promise<AppendResult>>();
        for (int i = 0; i < PartitionTransactions.MAX_WAITING_BATCHES; i++) waiting.add(send(ANNA, 0, i));
        assertRefused(Errors.NOT_ENOUGH_REPLICAS, send(ANNA, 0, PartitionTransactions.MAX_WAITING_BATCHES));

        fixture.loop.advanceTime(5_000);
        fixture.loop.endIteration();
        waiting.forEach(result -> assertRefused(Errors.REQUEST_TIMED_OUT, result));
        respond(0, Errors.NONE);
        assertEquals(0, partition.logEndOffset());
        assertEquals(PartitionTransactions.MAX_WAITING_BATCHES + 1, fixture.released);
    }

    @Test
    void stoppingThePartitionRefusesWaitingBatches() {
        var waiting = send(ANNA, 0, 0);
        partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
        assertRefused(Errors.NOT_LEADER_OR_FOLLOWER, waiting);
        respond(0, Errors.NONE);
        assertEquals(1, fixture.released);
    }
}
