package io.millrace.broker.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.ApiVersionsHandler;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.request.ManualClock;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.CoordinatorRuntime;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResultCollection;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// The transaction APIs of producers and administrators, in every version.
class TransactionalIdHandlersTest {

    private static final Errors NONE = Errors.NONE;

    private final ManualClock clock = new ManualClock();
    private final InMemoryTxnCoordinator shard = new InMemoryTxnCoordinator();
    private final ProducerIdOnDemand producerIdOnDemand = shard.producerIds();
    private final AddPartitionsToTxnHandler add = new AddPartitionsToTxnHandler(shard);

    private InitProducerIdResponseData init(int version, String id, ProducerIdAndEpoch claimed) {
        var request = new InitProducerIdRequestData()
                .setTransactionalId(id)
                .setTransactionTimeoutMs(1_000)
                .setProducerId(claimed.id())
                .setProducerEpoch(claimed.epoch());
        return TestRequests.send(new InitProducerIdHandler(List.of(), producerIdOnDemand), version, request);
    }

    private ProducerIdAndEpoch begin(String id) {
        var response = init(5, id, ProducerIdAndEpoch.NONE);
        assertEquals(NONE.code(), response.errorCode());
        return new ProducerIdAndEpoch(response.producerId(), response.producerEpoch());
    }

    private EndTxnResponseData end(int version, String id, ProducerIdAndEpoch producer, boolean commit) {
        var request = new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setCommitted(commit);
        return TestRequests.send(new EndTxnHandler(producerIdOnDemand), version, request);
    }

    private static AddPartitionsToTxnTopicCollection topics(String... names) {
        var topics = new AddPartitionsToTxnTopicCollection();
        for (var name : names)
            topics.add(new AddPartitionsToTxnTopic().setName(name).setPartitions(List.of(0, 1)));
        return topics;
    }

    private String addAsClient(int version, String id, ProducerIdAndEpoch producer, String... topics) {
        return addAsClient(TestRequests.cluster(), version, id, producer, topics);
    }

    private String addAsClient(
            ClusterImage image, int version, String id, ProducerIdAndEpoch producer, String... topics) {
        var request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(id)
                .setV3AndBelowProducerId(producer.id())
                .setV3AndBelowProducerEpoch(producer.epoch())
                .setV3AndBelowTopics(topics(topics));
        var response = add.handle(TestRequests.of(version, TestRequests.shard(image)), request);
        return codes(TestRequests.encoded(response, version).resultsByTopicV3AndBelow());
    }

    private String addAsLeader(int version, String id, ProducerIdAndEpoch producer, boolean verifyOnly) {
        return addAsLeader(version, id, producer, verifyOnly, "orders");
    }

    private String addAsLeader(
            int version, String id, ProducerIdAndEpoch producer, boolean verifyOnly, String... topics) {
        var transactions = new AddPartitionsToTxnTransactionCollection();
        transactions.add(new AddPartitionsToTxnTransaction()
                .setTransactionalId(id)
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setVerifyOnly(verifyOnly)
                .setTopics(topics(topics)));
        var response =
                TestRequests.send(add, version, new AddPartitionsToTxnRequestData().setTransactions(transactions));
        assertEquals(NONE.code(), response.errorCode());
        return codes(response.resultsByTransaction().find(id).topicResults());
    }

    private static String codes(AddPartitionsToTxnTopicResultCollection topics) {
        var codes = new TreeMap<String, Errors>();
        for (var topic : topics) {
            for (var partition : topic.resultsByPartition()) {
                codes.put(topic.name() + partition.partitionIndex(), Errors.forCode(partition.partitionErrorCode()));
            }
        }
        return codes.toString();
    }

    @Test
    void newProducersGetANewEpochForEachTransaction() {
        var first = begin("t");
        assertEquals("{orders0=NONE, orders1=NONE}", addAsLeader(5, "t", first, false));
        var ended = end(5, "t", first, true);
        assertEquals(NONE.code(), ended.errorCode());
        assertEquals(first.id(), ended.producerId());
        assertEquals(first.epoch() + 1, ended.producerEpoch());
        var second = new ProducerIdAndEpoch(ended.producerId(), ended.producerEpoch());
        assertEquals(
                "{orders0=CONCURRENT_TRANSACTIONS, orders1=CONCURRENT_TRANSACTIONS}",
                addAsLeader(5, "t", second, false));
        shard.writeMarkers();
        assertEquals("{orders0=NONE, orders1=NONE}", addAsLeader(5, "t", second, false));
    }

    @Test
    void oldProducersAddPartitionsThemselvesAndKeepTheirEpoch() {
        for (int version = 0; version <= 3; version++) {
            var id = "t" + version;
            var producer = begin(id);
            assertEquals(
                    "{orders0=TRANSACTION_ABORTABLE, orders1=TRANSACTION_ABORTABLE}",
                    addAsLeader(4, id, producer, true));
            assertEquals("{orders0=NONE, orders1=NONE}", addAsClient(version, id, producer, "orders"));
            assertEquals("{orders0=NONE, orders1=NONE}", addAsLeader(4, id, producer, true));
            assertEquals(NONE.code(), end(version, id, producer, false).errorCode());
            shard.writeMarkers();
            assertEquals("{orders0=NONE, orders1=NONE}", addAsClient(version, id, producer, "orders"));
        }
    }

    /// Producers would repeat the request if the topic was unknown.
    @Test
    void aViewIsRefusedAtOnce() {
        var filter = assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse("EXISTS region"))
                .filter();
        var view = new ViewCreated(new TopicView("eu", new Uuid(5, 5), TestRequests.ORDERS, filter));
        assertEquals(
                "{eu0=INVALID_TOPIC_EXCEPTION, eu1=INVALID_TOPIC_EXCEPTION}",
                addAsClient(TestRequests.cluster().after(List.of(view), 2), 3, "t", begin("t"), "eu"));
    }

    @Test
    void noPartitionIsAddedIfOneIsUnknown() {
        var producer = begin("t");
        assertEquals(
                "{nothing0=UNKNOWN_TOPIC_OR_PARTITION, nothing1=UNKNOWN_TOPIC_OR_PARTITION,"
                        + " orders0=OPERATION_NOT_ATTEMPTED, orders1=OPERATION_NOT_ATTEMPTED}",
                addAsClient(3, "t", producer, "orders", "nothing"));
        assertEquals("Empty", describe("t").transactionState());
        assertEquals(
                "{nothing0=UNKNOWN_TOPIC_OR_PARTITION, nothing1=UNKNOWN_TOPIC_OR_PARTITION}",
                addAsLeader(5, "t", producer, true, "nothing"));
    }

    @Test
    void addingOffsetsAddsTheGroupsPartition() {
        var producer = begin("t");
        for (int version = 0; version <= 4; version++) {
            var request = new AddOffsetsToTxnRequestData()
                    .setTransactionalId("t")
                    .setProducerId(producer.id())
                    .setProducerEpoch(producer.epoch())
                    .setGroupId("readers");
            assertEquals(
                    NONE.code(),
                    TestRequests.send(new AddOffsetsToTxnHandler(shard), version, request)
                            .errorCode());
        }
        var topic = describe("t").topics().find("__consumer_offsets");
        assertEquals(List.of(CoordinatorRuntime.partitionOf("readers", 16)), topic.partitions());
    }

    @Test
    void aFencedProducerGetsAnErrorThatItsVersionUnderstands() {
        var old = begin("t");
        begin("t");
        assertEquals(Errors.INVALID_PRODUCER_EPOCH.code(), init(3, "t", old).errorCode());
        assertEquals(Errors.PRODUCER_FENCED.code(), init(4, "t", old).errorCode());
        assertEquals(
                Errors.INVALID_PRODUCER_EPOCH.code(), end(1, "t", old, true).errorCode());
        assertEquals(Errors.PRODUCER_FENCED.code(), end(2, "t", old, true).errorCode());
        assertTrue(addAsClient(1, "t", old, "orders").contains("INVALID_PRODUCER_EPOCH"));
        assertTrue(addAsClient(2, "t", old, "orders").contains("PRODUCER_FENCED"));
    }

    /// The code for a result that is not the transaction's, whichever way it ended.
    @Test
    void anEndedTransactionCannotEndOtherwise() {
        var producer = begin("t");
        for (boolean commit : new boolean[] {true, false}) {
            addAsClient(3, "t", producer, "orders");
            end(4, "t", producer, commit);
            shard.writeMarkers();
            assertEquals(
                    Errors.INVALID_TXN_STATE.code(),
                    end(4, "t", producer, !commit).errorCode());
        }
    }

    @Test
    void invalidRequestsAreRefused() {
        assertEquals(
                Errors.INVALID_REQUEST.code(),
                init(5, "", ProducerIdAndEpoch.NONE).errorCode());
        assertEquals(
                Errors.INVALID_REQUEST.code(),
                init(5, "t", new ProducerIdAndEpoch(5, (short) -1)).errorCode());
        shard.refusal = Errors.NOT_ENOUGH_REPLICAS;
        var refused = init(5, "t", ProducerIdAndEpoch.NONE);
        assertEquals(Errors.COORDINATOR_NOT_AVAILABLE.code(), refused.errorCode());
        assertEquals(-1, refused.producerId());
    }

    private TransactionState describe(String id) {
        var request = new DescribeTransactionsRequestData().setTransactionalIds(List.of(id));
        return TestRequests.send(new DescribeTransactionsHandler(shard, clock), 0, request)
                .transactionStates()
                .getFirst();
    }

    @Test
    void aTransactionIsDescribed() {
        clock.jump(60_000);
        var producer = begin("t");
        addAsLeader(5, "t", producer, false);
        var state = describe("t");
        assertEquals("Ongoing", state.transactionState());
        assertEquals(producer.id(), state.producerId());
        assertEquals(1_000, state.transactionTimeoutMs());
        assertEquals(clock.wallMs(), state.transactionStartTimeMs());
        assertEquals(List.of(0, 1), state.topics().find("orders").partitions());
        assertEquals(
                Errors.TRANSACTIONAL_ID_NOT_FOUND.code(), describe("nobody").errorCode());
    }

    private ListTransactionsResponseData list(int version, ListTransactionsRequestData request) {
        return TestRequests.send(new ListTransactionsHandler(shard), version, request);
    }

    private static List<String> ids(ListTransactionsResponseData response) {
        assertEquals(NONE.code(), response.errorCode());
        return response.transactionStates().stream()
                .map(ListTransactionsResponseData.TransactionState::transactionalId)
                .toList();
    }

    @Test
    void transactionsAreListed() {
        addAsLeader(5, "pay-1", begin("pay-1"), false);
        var second = begin("pay-2");
        for (int version = 0; version <= 2; version++) {
            assertEquals(List.of("pay-1", "pay-2"), ids(list(version, new ListTransactionsRequestData())));
        }
        var ongoing = new ListTransactionsRequestData().setStateFilters(List.of("Ongoing", "Dead", "Sleeping"));
        assertEquals(List.of("pay-1"), ids(list(0, ongoing)));
        assertEquals(List.of("Sleeping"), list(0, ongoing).unknownStateFilters());
        var ofSecond = new ListTransactionsRequestData().setProducerIdFilters(List.of(second.id()));
        assertEquals(List.of("pay-2"), ids(list(0, ofSecond)));
        var pattern = new ListTransactionsRequestData().setTransactionalIdPattern(".*-[2-9]");
        assertEquals(List.of("pay-2"), ids(list(2, pattern)));
    }

    @Test
    void invalidAndTooSlowPatternsAreRefused() {
        begin("a".repeat(5_000));
        for (var pattern : List.of("(", "(a+)+b", "(a|b)*c")) {
            var request = new ListTransactionsRequestData().setTransactionalIdPattern(pattern);
            var code = list(2, request).errorCode();
            boolean isEasy = code == NONE.code() && pattern.equals("(a|b)*c");
            assertTrue(isEasy || code == Errors.INVALID_REGULAR_EXPRESSION.code(), pattern);
        }
    }

    @Test
    void apiVersionsReturnsTheTransactionVersionFeature() {
        var handler = new ApiVersionsHandler(List::of, 7);
        var request =
                new ApiVersionsRequestData().setClientSoftwareName("a-client").setClientSoftwareVersion("1.0");
        for (int version = 3; version <= 5; version++) {
            var response = TestRequests.send(handler, version, request);
            assertEquals(
                    2, response.finalizedFeatures().find("transaction.version").maxVersionLevel());
            assertEquals(
                    2, response.supportedFeatures().find("transaction.version").maxVersion());
            assertTrue(response.finalizedFeaturesEpoch() >= 0);
        }
    }
}
