package io.millrace.broker.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.request.RequestContext;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import io.millrace.wire.RefusedAfterAppendField;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Produce requests over two loops: the producer's connection is on loop 0, as are the even partitions of
/// `orders`. A frame that is released twice fails the test.
class ProduceHandlerTest {

    private static final short ALL = -1;

    @TempDir
    Path dir;

    private final TestFrame frame = new TestFrame(ByteBuffer.allocate(0));

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private TestConnection producer;

    @SuppressWarnings("NullAway.Init")
    private RequestContext context;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 2);
        producer = new TestConnection(fixture.loops.getFirst());
        context = fixture.requestContext(ApiKeys.PRODUCE, 13, producer, frame);
    }

    private PartitionProduceData batchFor(int partition, int valueBytes) {
        return batchFor(partition, fixture.batch(valueBytes));
    }

    private static PartitionProduceData batchFor(int partition, ByteBuffer batch) {
        return new PartitionProduceData().setIndex(partition).setRecords(MemoryRecords.readableRecords(batch));
    }

    private static TopicProduceData orders(PartitionProduceData... batches) {
        return new TopicProduceData().setTopicId(BrokerFixture.ORDERS).setPartitionData(List.of(batches));
    }

    private Promise<ProduceResponseData> produce(int acks, TopicProduceData... topics) {
        var request = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(1000);
        for (var topic : topics) request.topicData().add(topic);
        return new ProduceHandler(fixture.shards, TxnCoordinatorClient.NONE).handle(context, request);
    }

    /// Partition, error code and base offset of every partition response.
    private static List<String> results(Promise<ProduceResponseData> response, int version) {
        var results = new ArrayList<String>();
        for (var topic : TestRequests.encoded(response, version).responses()) {
            for (var partition : topic.partitionResponses()) {
                results.add("%d: %s at %d"
                        .formatted(partition.index(), Errors.forCode(partition.errorCode()), partition.baseOffset()));
            }
        }
        return results;
    }

    private List<Long> ends() {
        return fixture.shards.all().stream()
                .flatMap(shard -> shard.partitions().stream())
                .map(partition -> partition.logEndOffset())
                .toList();
    }

    @Test
    void acksOneIsAnsweredWhenTheBatchIsWritten() {
        fixture.createOrders(1);
        var response = produce(1, orders(batchFor(0, 10)));
        assertFalse(response.isDone() || frame.isReleased(), "the loop iteration has not ended");
        fixture.runAll();
        assertEquals(List.of("0: NONE at 0"), results(response, 13));
        assertTrue(frame.isReleased());
        assertFalse(context.expectsNoResponse());
    }

    @Test
    void acksAllIsAnsweredWhenTheBatchIsCommitted() {
        fixture.createOrders(1);
        var response = produce(ALL, orders(batchFor(0, 10)));
        assertFalse(response.isDone() || frame.isReleased());
        fixture.runAll();
        assertEquals(List.of("0: NONE at 0"), results(response, 13));
        assertEquals(1, fixture.orders(0).highWatermark());
        assertTrue(frame.isReleased());
    }

    @Test
    void acksZeroIsNotAnswered() {
        fixture.createOrders(1);
        var response = produce(0, orders(batchFor(0, 10)));
        assertTrue(response.isDone() && context.expectsNoResponse());
        assertFalse(frame.isReleased(), "the log has not written the bytes yet");
        fixture.runAll();
        assertTrue(frame.isReleased());
        assertEquals(List.of(1L), ends());
        assertEquals("", producer.closeReason);
    }

    @Test
    void aRefusedBatchWithAcksZeroClosesTheConnection() {
        fixture.createOrders(1, "max.message.bytes", "1000");
        var response = produce(0, orders(batchFor(0, 1000)));
        assertTrue(response.isDone() && frame.isReleased());
        assertEquals("a batch sent with acks=0 was refused", producer.closeAfterResponsesReason);
        assertEquals("", producer.closeReason, "earlier requests of the connection still get their responses");
    }

    /// Consumers as old as such a producer could not read the records.
    @Test
    void zstdIsRefusedBeforeVersionSeven() {
        fixture.createOrders(1);
        var records = MemoryRecords.withRecords(Compression.zstd().build(), new SimpleRecord(new byte[100]));
        var request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(1000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName("orders")
                        .setPartitionData(
                                List.of(new PartitionProduceData().setIndex(0).setRecords(records))));
        var handler = new ProduceHandler(fixture.shards, TxnCoordinatorClient.NONE);
        var refused = handler.handle(fixture.requestContext(ApiKeys.PRODUCE, 6, producer, frame), request);
        assertEquals(List.of("0: UNSUPPORTED_COMPRESSION_TYPE at -1"), results(refused, 6));
        assertTrue(frame.isReleased());

        var newFrame = new TestFrame(ByteBuffer.allocate(0));
        var accepted = handler.handle(fixture.requestContext(ApiKeys.PRODUCE, 7, producer, newFrame), request);
        fixture.runAll();
        assertEquals(List.of("0: NONE at 0"), results(accepted, 7));
    }

    @Test
    void theResponseIsDelayedIfTheDiskRefusedAllBatches() throws IOException {
        Files.writeString(dir.resolve("orders-0"), "no folder");
        fixture.createOrders(1);
        var response = produce(1, orders(batchFor(0, 10)));
        fixture.advanceTime(249);
        assertTrue(frame.isReleased());
        assertFalse(response.isDone());
        fixture.advanceTime(1);
        assertEquals(List.of("0: KAFKA_STORAGE_ERROR at -1"), results(response, 13));
    }

    @Test
    void aStorageErrorOfOnePartitionDoesNotDelayTheOthers() throws IOException {
        Files.writeString(dir.resolve("orders-0"), "no folder");
        fixture.createOrders(2);
        var response = produce(1, orders(batchFor(0, 10), batchFor(1, 10)));
        fixture.runAll();
        assertEquals(List.of("0: KAFKA_STORAGE_ERROR at -1", "1: NONE at 0"), results(response, 13));
    }

    @Test
    void everyBatchIsAppendedOnItsPartitionsLoopAndResponsesKeepTheOrder() {
        fixture.createOrders(4);
        fixture.append(3, 1, 1);
        var response =
                produce(1, orders(batchFor(3, 10), batchFor(0, 10), batchFor(1, 10), batchFor(2, 10), batchFor(9, 10)));
        assertEquals(1, fixture.loops.get(1).waiting(), "one message for all its partitions");
        while (fixture.loops.get(0).runTurn()) {}
        assertFalse(response.isDone() || frame.isReleased(), "loop 1 still has the bytes");
        fixture.runAll();
        assertEquals(
                List.of(
                        "3: NONE at 2",
                        "0: NONE at 0",
                        "1: NONE at 0",
                        "2: NONE at 0",
                        "9: UNKNOWN_TOPIC_OR_PARTITION at -1"),
                results(response, 13));
        assertTrue(frame.isReleased());
    }

    @Test
    void aTopicMayOccurTwice() {
        fixture.createOrders(2);
        var response = produce(1, orders(batchFor(0, 10)), orders(batchFor(1, 20)));
        fixture.runAll();
        assertEquals(List.of("0: NONE at 0", "1: NONE at 0"), results(response, 13));
        assertEquals(List.of(1L, 1L), ends());
        assertTrue(frame.isReleased());
    }

    /// As in Kafka, which collects the batches by partition.
    @Test
    void ofSeveralBatchesForAPartitionOnlyTheLastCounts() {
        fixture.createOrders(2);
        var two = new BatchBuilder()
                .add(LogRecord.of(-1, null, ByteBuffer.allocate(1)))
                .add(LogRecord.of(-1, null, ByteBuffer.allocate(1)));
        var response = produce(
                1,
                orders(batchFor(0, 10), batchFor(1, 10), batchFor(0, 10)),
                orders(batchFor(0, two.build())),
                new TopicProduceData().setTopicId(new Uuid(9, 9)).setPartitionData(List.of(batchFor(0, 10))));
        fixture.runAll();
        assertEquals(List.of("1: NONE at 0", "0: NONE at 0", "0: UNKNOWN_TOPIC_ID at -1"), results(response, 13));
        assertEquals(List.of(2L, 1L), ends());
        assertTrue(frame.isReleased());
    }

    @Test
    void aBatchThatIsTooLargeIsRefusedAndTheOthersAreKept() {
        fixture.createOrders(2, "max.message.bytes", "1000");
        var response = produce(ALL, orders(batchFor(0, 1000), batchFor(1, 10)));
        fixture.runAll();
        assertEquals(List.of("0: MESSAGE_TOO_LARGE at -1", "1: NONE at 0"), results(response, 13));
        var message = response.value().responses().iterator().next().partitionResponses();
        assertTrue(String.valueOf(message.getFirst().errorMessage()).contains("max.message.bytes of topic orders"));
        assertEquals(
                1,
                fixture.metrics.value("millrace_request_errors_total", "api", "Produce", "error", "MESSAGE_TOO_LARGE"));
        assertTrue(frame.isReleased());
    }

    @Test
    void invalidBatchesAreRefused() {
        fixture.createOrders(3);
        var response = produce(
                1,
                orders(
                        new PartitionProduceData().setIndex(0).setRecords(null),
                        batchFor(1, ByteBuffer.allocate(100)),
                        batchFor(2, fixture.batch(10).putInt(17, 4711))));
        fixture.runAll();
        assertEquals(
                List.of("0: INVALID_RECORD at -1", "1: INVALID_RECORD at -1", "2: CORRUPT_MESSAGE at -1"),
                results(response, 13));
        assertEquals(List.of(0L, 0L, 0L), ends());
        assertTrue(frame.isReleased());
    }

    /// KIP-467: the producer may send the other records again. Before version 8 the response has no place for it.
    @Test
    void theRecordsThatMakeABatchInvalidAreNamed() {
        fixture.createOrders(1, "cleanup.policy", "compact");
        var batch = new BatchBuilder()
                .add(LogRecord.of(-1, ByteBuffer.allocate(1), null))
                .add(LogRecord.of(-1, null, null));
        var response = produce(1, orders(batchFor(0, batch.build())));
        fixture.runAll();
        var refused = TestRequests.encoded(response, 8)
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst();
        assertEquals(Errors.INVALID_RECORD, Errors.forCode(refused.errorCode()));
        assertEquals(
                List.of(1),
                refused.recordErrors().stream().map(error -> error.batchIndex()).toList());
        assertEquals(List.of("0: INVALID_RECORD at -1"), results(response, 7));
    }

    @Test
    void anUnknownTopicIsRefusedWithTheErrorCodeOfTheVersion() {
        var byId = produce(
                1,
                new TopicProduceData()
                        .setTopicId(new Uuid(9, 9))
                        .setPartitionData(List.of(batchFor(0, 10), batchFor(1, 10))));
        fixture.runAll();
        assertEquals(List.of("0: UNKNOWN_TOPIC_ID at -1", "1: UNKNOWN_TOPIC_ID at -1"), results(byId, 13));
        assertTrue(frame.isReleased());

        var other = new TestFrame(ByteBuffer.allocate(0));
        context = fixture.requestContext(ApiKeys.PRODUCE, 12, producer, other);
        var byName = produce(1, new TopicProduceData().setName("nothing").setPartitionData(List.of(batchFor(0, 10))));
        fixture.runAll();
        assertEquals(List.of("0: UNKNOWN_TOPIC_OR_PARTITION at -1"), results(byName, 12));
        assertTrue(other.isReleased());
    }

    @Test
    void invalidAcksAreRefusedWithoutTakingTheFrame() {
        fixture.createOrders(1);
        assertEquals(List.of("0: INVALID_REQUIRED_ACKS at -1"), results(produce(2, orders(batchFor(0, 10))), 13));
        assertEquals(List.of("0: INVALID_REQUIRED_ACKS at -1"), results(produce(-2, orders(batchFor(0, 10))), 13));
        assertEquals(List.of(), results(produce(1), 13));
        assertFalse(context.isFrameTaken(), "the frame handler releases it");
        assertEquals(List.of(0L), ends());
        assertEquals(List.of("5: UNKNOWN_TOPIC_OR_PARTITION at -1"), results(produce(2, orders(batchFor(5, 10))), 13));
        var unknown = new TopicProduceData().setTopicId(new Uuid(9, 9)).setPartitionData(List.of(batchFor(0, 10)));
        assertEquals(List.of("0: UNKNOWN_TOPIC_ID at -1"), results(produce(2, unknown), 13));
    }

    @Test
    void aPartitionThatIsStillOpeningIsWaitedFor() {
        fixture.create("orders", BrokerFixture.ORDERS, 2);
        var response = produce(1, orders(batchFor(0, 10), batchFor(1, 10)));
        fixture.runLoops();
        assertFalse(response.isDone() || frame.isReleased());
        fixture.runAll();
        assertEquals(List.of("0: NONE at 0", "1: NONE at 0"), results(response, 13));
        assertTrue(frame.isReleased());
    }

    @Test
    void waitingProducersGetAnErrorWhenThePartitionMoves() {
        fixture.createOrders(1);
        var response = produce(ALL, orders(batchFor(0, 10)));
        fixture.applyRecords(new PartitionChanged(
                BrokerFixture.ORDERS,
                0,
                new PartitionState(List.of(7), List.of(7), List.of(), PartitionState.NO_LEADER, 1, 1)));
        fixture.runAll();
        assertTrue(response.isDone() && frame.isReleased());
        assertEquals(List.of("0: NOT_LEADER_OR_FOLLOWER at -1"), results(produceSecondTime(), 13));
    }

    /// A producer without an id must not repeat the first batch, which the new leader may have.
    @Test
    void anErrorTellsWhetherTheBatchIsInTheLog() {
        fixture.createOrders(1);
        followOrders(BrokerFixture.NODE, 1);
        var waiting = produce(ALL, orders(batchFor(0, 10)));
        fixture.runLoops();
        followOrders(8, 2);
        fixture.runAll();
        assertEquals(List.of("0: NOT_LEADER_OR_FOLLOWER at -1"), results(waiting, 13));
        assertTrue(isAppended(waiting));
        assertFalse(isAppended(produceSecondTime()));
    }

    /// The partition has two replicas, and this is the state after its n-th change.
    private void followOrders(int leader, int changes) {
        var nodes = List.of(BrokerFixture.NODE, 8);
        fixture.applyRecords(new PartitionChanged(
                BrokerFixture.ORDERS, 0, new PartitionState(nodes, nodes, List.of(), leader, changes, changes)));
    }

    private static boolean isAppended(Promise<ProduceResponseData> response) {
        var topic = TestRequests.encoded(response, 13).responses().iterator().next();
        return RefusedAfterAppendField.isIn(topic.partitionResponses().getFirst());
    }

    private Promise<ProduceResponseData> produceSecondTime() {
        context = fixture.requestContext(ApiKeys.PRODUCE, 13, producer, new TestFrame(ByteBuffer.allocate(0)));
        return produce(ALL, orders(batchFor(0, 10)));
    }

    @Test
    void theFrameIsReleasedIfTheLoopHasEnded() {
        fixture.createOrders(3);
        fixture.loops.get(1).hasEnded = true;
        var response = produce(1, orders(batchFor(0, 10), batchFor(1, 10)));
        fixture.runAll();
        assertEquals(List.of("0: NONE at 0", "1: NOT_LEADER_OR_FOLLOWER at -1"), results(response, 13));
        assertTrue(frame.isReleased());

        var other = new TestFrame(ByteBuffer.allocate(0));
        context = fixture.requestContext(ApiKeys.PRODUCE, 13, producer, other);
        assertEquals(List.of("1: NOT_LEADER_OR_FOLLOWER at -1"), results(produce(1, orders(batchFor(1, 10))), 13));
        assertTrue(other.isReleased());
    }

    @Test
    void aProducerPausesWhenTheDiskLagsBehindThePageCache() {
        fixture.createOrders(2);
        int requests = 0;
        for (; producer.pauseNs == 0 && requests < 100; requests++) {
            context = fixture.requestContext(ApiKeys.PRODUCE, 13, producer, new TestFrame(ByteBuffer.allocate(0)));
            produce(0, orders(batchFor(1, 1_000_000)));
            fixture.runLoops();
        }
        assertEquals(10, requests, "after half of the limit");
    }
}
