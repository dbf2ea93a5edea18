package io.millrace.broker.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.broker.admin.DescribeProducersHandler;
import io.millrace.broker.fetch.FetchHandler;
import io.millrace.broker.fetch.ListOffsetsHandler;
import io.millrace.broker.group.GroupCoordinator;
import io.millrace.broker.produce.ProduceHandler;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.disk.FileSlice;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.PartitionLookup;
import io.millrace.request.RequestContext;
import io.millrace.request.SessionLimits;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import io.millrace.request.coordinator.TxnCoordinatorClient.VerificationRequest;
import io.millrace.wire.ZeroCopyRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A transaction on partitions of two event loops, through the request handlers. The transaction coordinator is a
/// stub that records verifications.
class TransactionHandlersTest {

    private static final long PRODUCER = 7;
    private static final byte COMMITTED = 1;
    private static final byte UNCOMMITTED = 0;

    @TempDir
    Path dir;

    private final List<VerificationRequest> verifications = new ArrayList<>();
    private Errors verificationResult = Errors.NONE;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private TestConnection caller;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 2);
        fixture.createOrders(2);
        caller = new TestConnection(fixture.loops.getFirst());
    }

    private RequestContext requestContext(ApiKeys api, int version) {
        return fixture.requestContext(api, version, caller, new TestFrame(ByteBuffer.allocate(0)));
    }

    private ProduceResponseData produce(int version, int partition) {
        var batch = new BatchBuilder()
                .producer(PRODUCER, (short) 0, 0)
                .transactional()
                .add(LogRecord.of(fixture.clock.wallMs(), null, ByteBuffer.allocate(9)))
                .build();
        var data = new PartitionProduceData().setIndex(partition).setRecords(MemoryRecords.readableRecords(batch));
        var request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1000).setTransactionalId("payments");
        request.topicData()
                .add(new TopicProduceData()
                        .setName("orders")
                        .setTopicId(BrokerFixture.ORDERS)
                        .setPartitionData(List.of(data)));
        TxnCoordinatorClient txnCoordinator = (shard, entry) -> {
            assertEquals(fixture.shards.owner(BrokerFixture.ORDERS, partition), shard);
            verifications.add(entry);
            return Promise.completed(verificationResult);
        };
        var response = new ProduceHandler(fixture.shards, txnCoordinator)
                .handle(requestContext(ApiKeys.PRODUCE, version), request);
        fixture.runAll();
        return response.value();
    }

    private static Errors code(ProduceResponseData response) {
        return Errors.forCode(response.responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst()
                .errorCode());
    }

    private List<String> endTransaction(boolean isCommit, String topic, int... partitions) {
        var indexes = new ArrayList<Integer>();
        for (int partition : partitions) indexes.add(partition);
        var marker = new WritableTxnMarker()
                .setProducerId(PRODUCER)
                .setProducerEpoch((short) 1)
                .setCoordinatorEpoch(4)
                .setTransactionResult(isCommit)
                .setTransactionVersion((byte) 2)
                .setTopics(List.of(new WritableTxnMarkerTopic().setName(topic).setPartitionIndexes(indexes)));
        var groups = new GroupCoordinator(
                fixture.shardContext, fixture.shards, GroupCoordinatorConfig.defaults(), fixture.shareStates());
        var handler = new WriteTxnMarkersHandler(new PartitionLookup(fixture.shards), groups);
        var response = handler.handle(
                requestContext(ApiKeys.WRITE_TXN_MARKERS, 2),
                new WriteTxnMarkersRequestData().setMarkers(List.of(marker)));
        fixture.runAll();
        var result = TestRequests.encoded(response, 2).markers().getFirst();
        assertEquals(PRODUCER, result.producerId());
        return result.topics().getFirst().partitions().stream()
                .map(one -> one.partitionIndex() + ": " + Errors.forCode(one.errorCode()))
                .toList();
    }

    private Promise<FetchResponseData> fetch(byte isolation, int maxWaitMs) {
        var partition = new FetchPartition().setPartition(1).setPartitionMaxBytes(1 << 20);
        var request = new FetchRequestData()
                .setSessionEpoch(-1)
                .setMaxBytes(1 << 20)
                .setMinBytes(1)
                .setMaxWaitMs(maxWaitMs)
                .setIsolationLevel(isolation)
                .setTopics(List.of(
                        new FetchTopic().setTopicId(BrokerFixture.ORDERS).setPartitions(List.of(partition))));
        var coldReads = new ColdReads(FileTaskRunner.of(fixture.shardContext));
        var handler = new FetchHandler(
                fixture.shards,
                coldReads,
                fixture.clock,
                1 << 20,
                new SessionLimits(2, 5),
                new Random(1),
                fixture.fetchPauses());
        var response = handler.handle(requestContext(ApiKeys.FETCH, 18), request);
        fixture.runAll();
        return response;
    }

    /// The partition of the response. Releases its records, as sending the response would.
    private static PartitionData partitionOf(Promise<FetchResponseData> response) {
        var partition = response.value().responses().getFirst().partitions().getFirst();
        if (partition.records() instanceof ZeroCopyRecords placed) ((FileSlice) placed.source()).release();
        return partition;
    }

    private long latest(byte isolation) {
        var wanted = new ListOffsetsPartition().setPartitionIndex(1).setTimestamp(-1);
        var request = new ListOffsetsRequestData()
                .setIsolationLevel(isolation)
                .setTopics(List.of(new ListOffsetsTopic().setName("orders").setPartitions(List.of(wanted))));
        var handler = new ListOffsetsHandler(
                new PartitionLookup(fixture.shards),
                FileTaskRunner.of(fixture.shardContext),
                fixture.shardContext.codecs().reader());
        var response = handler.handle(requestContext(ApiKeys.LIST_OFFSETS, 11), request);
        fixture.runAll();
        return response.value().topics().getFirst().partitions().getFirst().offset();
    }

    @Test
    void committedRecordsAreReadableWhenTheTransactionHasEnded() {
        assertEquals(Errors.NONE, code(produce(13, 0)));
        assertEquals(Errors.NONE, code(produce(13, 1)));
        assertEquals(
                List.of(
                        new VerificationRequest("payments", PRODUCER, (short) 0, BrokerFixture.ORDERS, 0, true),
                        new VerificationRequest("payments", PRODUCER, (short) 0, BrokerFixture.ORDERS, 1, true)),
                verifications);
        assertEquals(1, latest(UNCOMMITTED));
        assertEquals(0, latest(COMMITTED));
        var seenByAll = partitionOf(fetch(UNCOMMITTED, 0));
        assertTrue(seenByAll.records().sizeInBytes() > 0);
        assertNull(seenByAll.abortedTransactions());
        assertEquals(0, seenByAll.lastStableOffset());
        var waiting = fetch(COMMITTED, 10_000);
        assertFalse(waiting.isDone());

        assertEquals(List.of("0: NONE", "1: NONE"), endTransaction(true, "orders", 0, 1));
        var seen = partitionOf(waiting);
        assertTrue(seen.records().sizeInBytes() > 0);
        assertEquals(2, seen.lastStableOffset());
        assertEquals(List.of(), seen.abortedTransactions());
        assertEquals(2, latest(COMMITTED));
    }

    @Test
    void fetchesListAbortedTransactions() {
        produce(13, 1);
        endTransaction(false, "orders", 1);
        var aborted = partitionOf(fetch(COMMITTED, 0)).abortedTransactions();
        assertEquals(1, aborted.size());
        assertEquals(PRODUCER, aborted.getFirst().producerId());
        assertEquals(0, aborted.getFirst().firstOffset());
    }

    @Test
    void eachPartitionHasItsOwnErrorForMarkers() {
        assertEquals(List.of("0: NONE", "5: UNKNOWN_TOPIC_OR_PARTITION"), endTransaction(true, "orders", 0, 5));
        assertEquals(List.of("0: UNKNOWN_TOPIC_OR_PARTITION"), endTransaction(true, "nothing", 0));
    }

    @Test
    void openTransactionsAreDescribed() {
        produce(13, 1);
        var request = new DescribeProducersRequestData();
        request.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName("orders")
                        .setPartitionIndexes(List.of(1)));
        var handler = new DescribeProducersHandler(new PartitionLookup(fixture.shards));
        for (boolean isOpen : new boolean[] {true, false}) {
            var response = handler.handle(requestContext(ApiKeys.DESCRIBE_PRODUCERS, 0), request);
            fixture.runAll();
            var producer = response.value()
                    .topics()
                    .getFirst()
                    .partitions()
                    .getFirst()
                    .activeProducers()
                    .getFirst();
            assertEquals(isOpen ? 0 : -1, producer.currentTxnStartOffset());
            assertEquals(isOpen ? -1 : 4, producer.coordinatorEpoch());
            endTransaction(true, "orders", 1);
        }
    }

    /// Coordinator errors are translated to codes on which the producer's version reacts correctly.
    @ParameterizedTest
    @CsvSource({
        "9,  INVALID_TXN_STATE,      INVALID_TXN_STATE",
        "9,  TRANSACTION_ABORTABLE,  INVALID_TXN_STATE",
        "11, TRANSACTION_ABORTABLE,  TRANSACTION_ABORTABLE",
        "11, CONCURRENT_TRANSACTIONS, NOT_ENOUGH_REPLICAS",
        "12, CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS",
        "12, NOT_COORDINATOR,        NOT_ENOUGH_REPLICAS",
        "13, PRODUCER_FENCED,        INVALID_PRODUCER_EPOCH",
    })
    void producersGetErrorsThatTheirVersionUnderstands(int version, Errors fromCoordinator, Errors toProducer) {
        verificationResult = fromCoordinator;
        assertEquals(toProducer, code(produce(version, 0)));
        assertEquals(version >= 12, verifications.getFirst().mayAddPartition());
    }
}
