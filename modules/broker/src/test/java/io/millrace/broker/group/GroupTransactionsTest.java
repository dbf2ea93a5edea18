package io.millrace.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.broker.BrokerFixture;
import io.millrace.broker.group.api.OffsetCommitHandler;
import io.millrace.broker.group.api.OffsetFetchHandler;
import io.millrace.broker.group.api.TxnOffsetCommitHandler;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.Seeds;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import io.millrace.replica.Partition;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.request.RequestContext;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Offsets committed in transactions, on a real partition; the test writes the markers. Clients use the
/// partition's event loop, so requests without a `settle()` in between are handled in one iteration.
class GroupTransactionsTest {

    private static final Uuid OFFSETS = new Uuid(8, 8);
    private static final String GROUP = "readers";
    private static final long PRODUCER = 1;
    private static final long OTHER_PRODUCER = 2;

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private GroupCoordinator groups;

    /// The transaction coordinator's response to a verification.
    private Promise<Errors> verificationResult = Promise.completed(Errors.NONE);

    private int verifications;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 2);
        fixture.create(TopicNameRules.CONSUMER_OFFSETS, OFFSETS, 1);
        fixture.createOrders(2);
        load();
    }

    private void load() {
        groups = new GroupCoordinator(
                fixture.shardContext, fixture.shards, GroupCoordinatorConfig.defaults(), fixture.shareStates());
        for (var shard : fixture.shards.all()) groups.onMetadataUpdate(shard, shard.image());
    }

    /// Replaces the coordinator by a new one, which loads its state from the log.
    private void takeOver() {
        fixture.shards.all().forEach(groups::close);
        load();
        fixture.runAll();
    }

    private Partition partition() {
        return Objects.requireNonNull(fixture.shards.owner(OFFSETS, 0).partitionIfOpen(OFFSETS, 0));
    }

    private RequestContext requestContext(ApiKeys api, int version) {
        var caller = new TestConnection(fixture.shards.owner(OFFSETS, 0).loop());
        return fixture.requestContext(api, version, caller, new TestFrame(ByteBuffer.allocate(0)));
    }

    private Promise<TxnOffsetCommitResponseData> commitWith(long producer, long offset) {
        var position =
                new TxnOffsetCommitRequestPartition().setPartitionIndex(0).setCommittedOffset(offset);
        var request = new TxnOffsetCommitRequestData()
                .setTransactionalId("an id")
                .setGroupId(GROUP)
                .setProducerId(producer)
                .setTopics(List.of(
                        new TxnOffsetCommitRequestTopic().setName("orders").setPartitions(List.of(position))));
        TxnCoordinatorClient txnCoordinator = (_, _) -> {
            verifications++;
            return verificationResult;
        };
        return new TxnOffsetCommitHandler(groups, txnCoordinator)
                .handle(requestContext(ApiKeys.TXN_OFFSET_COMMIT, 5), request);
    }

    private static Errors code(Promise<TxnOffsetCommitResponseData> response) {
        var topic = TestRequests.encoded(response, 5).topics().getFirst();
        return Errors.forCode(topic.partitions().getFirst().errorCode());
    }

    private Promise<OffsetCommitResponseData> commit(long offset) {
        var position = new OffsetCommitRequestPartition().setPartitionIndex(0).setCommittedOffset(offset);
        var request = new OffsetCommitRequestData()
                .setGroupId(GROUP)
                .setTopics(
                        List.of(new OffsetCommitRequestTopic().setName("orders").setPartitions(List.of(position))));
        return new OffsetCommitHandler(groups).handle(requestContext(ApiKeys.OFFSET_COMMIT, 9), request);
    }

    private Promise<OffsetFetchResponseData> fetch(boolean onlyStable) {
        var topic = new OffsetFetchRequestTopics().setName("orders").setPartitionIndexes(List.of(0));
        var request = new OffsetFetchRequestData()
                .setRequireStable(onlyStable)
                .setGroups(
                        List.of(new OffsetFetchRequestGroup().setGroupId(GROUP).setTopics(List.of(topic))));
        return new OffsetFetchHandler(groups, FirstOffsetsTest.NO_LOOKUPS)
                .handle(requestContext(ApiKeys.OFFSET_FETCH, 9), request);
    }

    private static String offsetOrError(Promise<OffsetFetchResponseData> response) {
        var group = TestRequests.encoded(response, 9).groups().getFirst();
        var position = group.topics().getFirst().partitions().getFirst();
        return position.errorCode() == 0
                ? Long.toString(position.committedOffset())
                : Errors.forCode(position.errorCode()).name();
    }

    private String position(boolean onlyStable) {
        var response = fetch(onlyStable);
        fixture.runAll();
        return offsetOrError(response);
    }

    private Promise<Errors> endTransaction(long producer, boolean isCommit) {
        var end = new TransactionEnd(producer, (short) 0, 3, isCommit, 1);
        return groups.endTransaction(fixture.shards.owner(OFFSETS, 0), partition(), end, 10_000);
    }

    @Test
    void offsetsOfATransactionTakeEffectWithItsMarker() {
        var committed = commitWith(PRODUCER, 5);
        assertFalse(committed.isDone(), "before it is in the log");
        fixture.runAll();
        assertEquals(Errors.NONE, code(committed));
        assertEquals("-1", position(false));
        assertEquals("UNSTABLE_OFFSET_COMMIT", position(true));
        takeOver();
        assertEquals("UNSTABLE_OFFSET_COMMIT", position(true), "the next coordinator waits for the marker too");

        endTransaction(PRODUCER, true);
        assertEquals("5", position(true));
        takeOver();
        assertEquals("5", position(true));

        commitWith(PRODUCER, 6);
        fixture.runAll();
        endTransaction(PRODUCER, false);
        assertEquals("5", position(true));
        takeOver();
        assertEquals("5", position(true));
    }

    @Test
    void aDeletionOfUnreadRecordsDoesNotSupersedeTheOffsetOfATransaction() {
        commit(1);
        commitWith(PRODUCER, 5);
        fixture.runAll();

        new LogStartReports(groups, FirstOffsetsTest.NO_LOOKUPS, fixture.clock)
                .send(fixture.shard(0), GROUP, List.of(new GroupCommand.LogStart("orders", 0, 3, OffsetRange.EMPTY)));
        fixture.runAll();
        endTransaction(PRODUCER, true);

        assertEquals("5", position(true));
    }

    /// The batches of the log, each as a short text.
    private List<String> batches() throws IOException {
        var read = partition().read(new ReadContext.Local(), 0, 1 << 20, true);
        var slice = Objects.requireNonNull(
                assertInstanceOf(ReadResult.Records.class, read).slice());
        var bytes = slice.fileSlice().readFully();
        slice.fileSlice().release();
        var batches = new ArrayList<String>();
        for (int at = bytes.position(); at < bytes.limit(); ) {
            var batch = new RecordBatch(bytes, at);
            batches.add(describe(batch));
            at += batch.sizeBytes();
        }
        return batches;
    }

    private static String describe(RecordBatch batch) {
        var marker = TransactionMarker.parse(batch);
        if (marker != null) return batch.producerId() + (marker.isCommit() ? " commits" : " aborts");
        assertEquals(batch.hasProducerId(), batch.isTransactional());
        assertEquals(RecordBatch.NO_SEQUENCE, batch.baseSequence());
        return batch.producerId() + ": " + batch.recordCount();
    }

    @Test
    void recordsOfOneIterationKeepTheirOrderInBatchesPerProducer() throws IOException {
        fixture.runAll();
        commit(1);
        commit(2);
        commitWith(PRODUCER, 3);
        commitWith(PRODUCER, 4);
        commitWith(OTHER_PRODUCER, 5);
        commit(6);
        fixture.runAll();
        endTransaction(PRODUCER, true);
        endTransaction(OTHER_PRODUCER, false);
        fixture.runAll();
        assertEquals(List.of("-1: 2", "1: 2", "2: 1", "-1: 1", "1 commits", "2 aborts"), batches());
        assertEquals("6", position(true));
    }

    @Test
    void aMarkerFollowsTheRecordsDecidedBeforeIt() throws IOException {
        fixture.runAll();
        commitWith(PRODUCER, 5);
        endTransaction(PRODUCER, true);
        commitWith(PRODUCER, 6);
        fixture.runAll();
        assertEquals(List.of("1: 1", "1 commits", "1: 1"), batches());
        assertEquals("5", position(false));
        assertEquals("UNSTABLE_OFFSET_COMMIT", position(true), "the next transaction is open");
    }

    @Test
    void aMarkerWrittenDuringReplayIsReplayedToo() {
        commitWith(PRODUCER, 5);
        fixture.runAll();
        fixture.shards.all().forEach(groups::close);
        load();
        endTransaction(PRODUCER, true);
        fixture.runAll();
        assertEquals("5", position(true));
    }

    @Test
    void replayWaitsForAMarkerThatIsBeingWritten() {
        fixture.shards.all().forEach(groups::close);
        endTransaction(PRODUCER, true);
        load();
        fixture.runAll();
        assertEquals("-1", position(true));
    }

    @Test
    void eachTransactionIsVerifiedOnce() {
        fixture.runAll();
        for (int transaction = 1; transaction <= 2; transaction++) {
            for (int offset = 1; offset <= 3; offset++) {
                var committed = commitWith(PRODUCER, offset);
                fixture.runAll();
                assertEquals(Errors.NONE, code(committed));
            }
            assertEquals(transaction, verifications);
            endTransaction(PRODUCER, true);
            fixture.runAll();
        }
        takeOver();
        commitWith(PRODUCER, 4);
        fixture.runAll();
        takeOver();
        commitWith(PRODUCER, 5);
        fixture.runAll();
        assertEquals(3, verifications, "the log knows that it is open");
    }

    @Test
    void offsetsAreNotAddedToATransactionThatHasEnded() {
        fixture.runAll();
        verificationResult = new Promise<>();
        var late = commitWith(PRODUCER, 5);
        fixture.runAll();
        endTransaction(PRODUCER, false);
        fixture.runAll();
        verificationResult.complete(Errors.NONE);
        fixture.runAll();
        assertEquals(Errors.COORDINATOR_NOT_AVAILABLE, code(late), "the client must retry");
        assertEquals("-1", position(true));

        verificationResult = Promise.completed(Errors.INVALID_PRODUCER_EPOCH);
        var refused = commitWith(PRODUCER, 5);
        fixture.runAll();
        assertEquals(Errors.INVALID_PRODUCER_EPOCH, code(refused));
        assertEquals("-1", position(true));
    }

    @Test
    void loadingIsRetriedAfterAReadError() throws IOException {
        fixture.runAll();
        commit(5);
        fixture.runAll();
        fixture.flipBit(TopicNameRules.CONSUMER_OFFSETS);
        takeOver();
        var refused = TestRequests.encoded(commit(6), 9).topics().getFirst().partitions();
        assertEquals(Errors.NOT_COORDINATOR.code(), refused.getFirst().errorCode());

        fixture.flipBit(TopicNameRules.CONSUMER_OFFSETS);
        fixture.advanceTime(10_000);
        assertEquals("5", position(true));
    }

    @Test
    void aFetchOfTheOutcomeWaitsUntilTheMarkerIsCommitted() {
        fixture.runAll();
        commitWith(PRODUCER, 5);
        fixture.runAll();
        var marked = endTransaction(PRODUCER, true);
        var seen = fetch(true);
        assertFalse(marked.isDone());
        assertFalse(seen.isDone());
        fixture.runAll();
        assertEquals(Errors.NONE, marked.value());
        assertEquals("5", offsetOrError(seen));
    }

    @Test
    void theNextCoordinatorReturnsTheSameOffsets() {
        long seed = Seeds.any();
        var random = new Random(seed);
        fixture.runAll();
        for (int step = 0; step < 400; step++) {
            long producer = 1L + random.nextInt(3);
            @Nullable
            Promise<?> _ = switch (random.nextInt(8)) {
                case 0, 1 -> commit(step);
                case 2, 3, 4 -> commitWith(producer, step);
                default -> endTransaction(producer, random.nextBoolean());
            };
            if (random.nextInt(3) > 0) continue;
            fixture.runAll();
            var before = List.of(position(false), position(true));
            takeOver();
            assertEquals(before, List.of(position(false), position(true)), "step " + step + " of seed " + seed);
        }
    }
}
