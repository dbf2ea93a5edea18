package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Reservation;
import io.millrace.net.FrameHandler;
import io.millrace.net.OutboundFrame;
import io.millrace.net.RequestOrder;
import io.millrace.request.RecordedMetrics;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.wire.MalformedRequestException;
import io.millrace.wire.Request;
import io.millrace.wire.RequestTooLargeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends complete frames to the frame handler of a node with one event loop.
class KafkaFrameHandlerTest {

    private static final String TOO_LARGE = "millrace_requests_too_large_total";

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private TestConnection client;

    @SuppressWarnings("NullAway.Init")
    private KafkaFrameHandler frameHandler;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 1);
        client = new TestConnection(fixture.loops.getFirst());
        frameHandler =
                new KafkaFrameHandler(fixture.table(), fixture.shards, fixture.clock, fixture.metrics, fixture.memory);
    }

    private Promise<OutboundFrame> send(TestFrame frame) {
        return frameHandler.onFrame(client, frame);
    }

    private String refused(ApiKeys api, int version, ApiMessage body) {
        var frame = TestFrame.of(api, version, body);
        var thrown = assertThrows(RequestTooLargeException.class, () -> send(frame));
        assertTrue(frame.isReleased());
        assertEquals(1, fixture.metrics.value(TOO_LARGE, "api", api.name));
        assertEquals(0, fixture.memory.workBytes());
        return String.valueOf(thrown.getMessage());
    }

    private static MetadataRequestData topics(int count, String suffix) {
        var topics = new ArrayList<MetadataRequestTopic>();
        for (int i = 0; i < count; i++) topics.add(new MetadataRequestTopic().setName("t" + i + suffix));
        return new MetadataRequestData().setTopics(topics).setAllowAutoTopicCreation(false);
    }

    private static FetchRequestData waiting(int count) {
        var partitions = new ArrayList<FetchPartition>();
        for (int i = 0; i < count; i++) {
            partitions.add(new FetchPartition().setPartition(i).setPartitionMaxBytes(1 << 20));
        }
        return new FetchRequestData()
                .setMinBytes(1)
                .setMaxBytes(1 << 20)
                .setMaxWaitMs(60_000)
                .setTopics(List.of(
                        new FetchTopic().setTopicId(BrokerFixture.ORDERS).setPartitions(partitions)));
    }

    @Test
    void aRequestIsQueuedUntilItIsAnsweredOrItsClientLeaves() {
        LongSupplier queued = () -> fixture.metrics.value("millrace_requests_queued", "api", "Fetch");
        fixture.createOrders(1);
        for (int i = 0; i < 2; i++) send(TestFrame.of(ApiKeys.FETCH, 18, waiting(1)));
        assertEquals(2, queued.getAsLong());
        fixture.advanceTime(60_000);
        assertEquals(0, queued.getAsLong());

        send(TestFrame.of(ApiKeys.FETCH, 18, waiting(1)));
        client.disconnect();
        assertEquals(0, queued.getAsLong());
        fixture.advanceTime(60_000);
        assertEquals(0, queued.getAsLong());
    }

    @Test
    void aRequestHoldsMemoryUntilItIsAnswered() {
        fixture.createOrders(1);
        var frame = TestFrame.of(ApiKeys.FETCH, 18, waiting(1));
        var response = send(frame);
        assertTrue(frame.isReleased());
        assertFalse(response.isDone());
        assertTrue(fixture.memory.workBytes() > 0);
        fixture.advanceTime(60_000);
        assertTrue(response.isDone());
        assertEquals(0, fixture.memory.workBytes());

        send(TestFrame.of(ApiKeys.FETCH, 18, waiting(1)));
        client.disconnect();
        assertEquals(0, fixture.memory.workBytes(), "the client has disconnected");
    }

    @Test
    void theRecordsOfARequestTakeNoMemoryOfTheirOwn() {
        var records = MemoryRecords.readableRecords(ByteBuffer.allocate(9 << 20));
        var produce = new ProduceRequestData().setAcks((short) 1);
        produce.topicData()
                .add(new TopicProduceData()
                        .setTopicId(BrokerFixture.ORDERS)
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
        assertTrue(send(TestFrame.of(ApiKeys.PRODUCE, 13, produce)).isDone());
    }

    @Test
    void aLargeRequestIsAnswered() throws IOException {
        var memory = new MemoryAccount(256 << 20);
        var ofLargerNode =
                new KafkaFrameHandler(fixture.table(), fixture.shards, fixture.clock, new RecordedMetrics(), memory);
        var frame = TestFrame.of(ApiKeys.METADATA, 12, topics(300, "x".repeat(30_000)));
        assertTrue(frame.bytes().remaining() > 8 << 20);
        assertTrue(ofLargerNode.onFrame(client, frame).isDone());
    }

    @Test
    void aRequestThatNeedsMoreThanAllMemoryIsRefused() {
        var message = refused(ApiKeys.METADATA, 12, topics(10_000, ""));
        assertEquals(
                "a request of API Metadata version 12 takes more than 1572863 bytes of memory; send smaller requests",
                message);
    }

    /// Takes all that large requests could get.
    private Reservation occupyMemory() {
        var others = fixture.memory.newReservation(MemoryAccount.Purpose.REQUEST);
        others.resize(fixture.memory.availableBytes());
        return others;
    }

    private static TestFrame produce(int partitions) {
        var data = new ArrayList<PartitionProduceData>();
        for (int i = 0; i < partitions; i++) data.add(new PartitionProduceData().setIndex(i));
        var produce = new ProduceRequestData().setAcks((short) 1);
        produce.topicData()
                .add(new TopicProduceData().setTopicId(BrokerFixture.ORDERS).setPartitionData(data));
        return TestFrame.of(ApiKeys.PRODUCE, 13, produce);
    }

    @Test
    void aLargeRequestWaitsForMemoryWhileSmallRequestsGoOn() {
        var others = occupyMemory();
        var frame = TestFrame.of(ApiKeys.METADATA, 12, topics(2_000, ""));
        var response = send(frame);
        var bystander = new TestConnection(fixture.loops.getFirst());
        assertTrue(frameHandler.onFrame(bystander, produce(1)).isDone());
        fixture.advanceTime(1_000);
        assertFalse(response.isDone());

        others.close();
        fixture.advanceTime(1);
        assertTrue(response.value().heldBytes() > 5_000);
        assertTrue(frame.isReleased());
        assertEquals(0, fixture.memory.workBytes());
    }

    @Test
    void aSmallWriteDoesNotOvertakeAWriteOfItsConnectionThatWaits() {
        var others = occupyMemory();
        var order = new ArrayList<String>();
        send(produce(1_000)).thenAccept(_ -> order.add("large"));
        send(produce(1)).thenAccept(_ -> order.add("small"));
        assertEquals(List.of(), order);

        others.close();
        fixture.advanceTime(1);
        assertEquals(List.of("large", "small"), order);
        assertTrue(send(produce(1)).isDone());
    }

    @Test
    void aConnectionWhoseRequestGetsNoMemoryIsClosedWithoutTheWritesBehindIt() {
        var others = occupyMemory();
        var frames = List.of(produce(1_000), produce(1));
        var responses = frames.stream().map(this::send).toList();
        fixture.advanceTime(10_000);
        assertFalse(client.closeReason.isEmpty());
        for (var response : responses) assertEquals(OutboundFrame.NONE, response.value());
        assertTrue(frames.stream().allMatch(TestFrame::isReleased));
        assertEquals(others.bytes(), fixture.memory.workBytes());
        assertFalse(fixture.memory.hasWaiters());
    }

    @Test
    void waitingFetchesLeaveMostOfTheMemoryToOtherRequests() {
        fixture.createOrders(100);
        int waiting = 0;
        while (!send(TestFrame.of(ApiKeys.FETCH, 18, waiting(100))).isDone()) waiting++;
        assertTrue(waiting > 1, waiting + " wait");
        assertEquals(500_000_000, client.pauseNs, "or it would ask again at once");
        assertFalse(send(TestFrame.of(ApiKeys.FETCH, 18, waiting(1))).isDone(), "a small fetch still waits");
        assertTrue(send(TestFrame.of(ApiKeys.METADATA, 12, topics(2_000, ""))).isDone());
    }

    @Test
    void anInvalidRequestIsRefusedAndItsFrameReleased() {
        var unknown = TestFrame.of(ApiKeys.VOTE, 0, ApiKeys.VOTE.messageType.newRequest());
        assertThrows(MalformedRequestException.class, () -> send(unknown));
        assertTrue(unknown.isReleased());
        var noise = new TestFrame(ByteBuffer.allocate(5));
        assertThrows(MalformedRequestException.class, () -> send(noise));
        assertTrue(noise.isReleased());
        assertEquals(0, fixture.memory.workBytes());
    }

    /// Some clients do not ask for the supported APIs first. They would repeat the request on a new connection.
    @Test
    void anApiThatOnlyKafkaHasIsRefusedWithAnErrorCode() throws IOException {
        var table = fixture.table();
        int refused = 0;
        for (var api : ApiKeys.brokerApis()) {
            if (table.row(api) != null || api == ApiKeys.DESCRIBE_ACLS) continue;
            for (short version : api.allVersions()) {
                var frame = TestFrame.of(api, version, api.messageType.newRequest());
                assertTrue(send(frame).isDone() && frame.isReleased(), api + " " + version);
                refused++;
            }
        }
        assertTrue(refused > 0, "Kafka has no API that this broker does not have");
        var request =
                Request.read(TestFrame.of(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, new StreamsGroupHeartbeatRequestData())
                        .bytes());
        var response = (StreamsGroupHeartbeatResponseData)
                request.errorResponse(Errors.UNSUPPORTED_VERSION, Long.MAX_VALUE, () -> 0);
        assertEquals(Errors.UNSUPPORTED_VERSION.code(), response.errorCode());
    }

    /// Reads the response into `empty`.
    private <R extends ApiMessage> R answer(ApiKeys api, int version, ApiMessage request, R empty) {
        var response = send(TestFrame.of(api, version, request));
        fixture.runAll();
        var bytes = ByteBuffer.allocate(1 << 20);
        for (var part : response.value().parts()) bytes.put(((OutboundFrame.Bytes) part).bytes());
        var headerVersion = api.responseHeaderVersion((short) version);
        empty.read(new ByteBufferAccessor(bytes.flip().position(headerVersion == 0 ? 8 : 9)), (short) version);
        return empty;
    }

    /// A key that is repeated has one result, as in Kafka.
    @Test
    void aRequestMayRepeatAKeyOften() {
        fixture.createOrders(1);
        int often = 1_001;
        var ids = new MetadataRequestData().setTopics(new ArrayList<>());
        var records = new DeleteRecordsTopic().setName("orders");
        for (int i = 0; i < often; i++) {
            ids.topics().add(new MetadataRequestTopic().setName(null).setTopicId(new Uuid(9, i)));
            records.partitions().add(new DeleteRecordsPartition().setPartitionIndex(5));
        }
        var topics =
                answer(ApiKeys.METADATA, 12, ids, new MetadataResponseData()).topics();
        assertEquals(often, topics.size());
        assertTrue(topics.stream().allMatch(topic -> topic.errorCode() == Errors.UNKNOWN_TOPIC_ID.code()));
        var trimmed = answer(
                ApiKeys.DELETE_RECORDS,
                2,
                new DeleteRecordsRequestData().setTopics(List.of(records)),
                new DeleteRecordsResponseData());
        assertEquals(1, trimmed.topics().iterator().next().partitions().size());
        assertEquals("", client.closeReason);
    }

    /// As in Kafka. Coordinators could not load without these records.
    @Test
    void recordsOfInternalTopicsCannotBeDeleted() {
        var records = new DeleteRecordsTopic().setName("__delayed_records");
        records.partitions()
                .add(new DeleteRecordsPartition().setPartitionIndex(0).setOffset(-1));
        var deleted = answer(
                ApiKeys.DELETE_RECORDS,
                2,
                new DeleteRecordsRequestData().setTopics(List.of(records)),
                new DeleteRecordsResponseData());
        var partition =
                deleted.topics().iterator().next().partitions().iterator().next();
        assertEquals(Errors.INVALID_TOPIC_EXCEPTION.code(), partition.errorCode());
    }

    @Test
    void aNodeIsServedWhileClientsHaveAllTheirMemory() {
        fixture.createOrders(1);
        var clients = new ArrayList<Reservation>();
        do clients.add(fixture.memory.newReservation(MemoryAccount.Purpose.REQUEST));
        while (clients.getLast().tryGrow(100));
        var metadata = topics(100, "");
        assertFalse(send(TestFrame.of(ApiKeys.METADATA, 12, metadata)).isDone());

        assertTrue(frameHandler
                .forNodes()
                .onFrame(client, TestFrame.of(ApiKeys.METADATA, 12, metadata))
                .isDone());
    }

    /// Starts requests as a socket does, and returns how many are in progress when the next request has to wait.
    private int countOverlapping(FrameHandler handler, Stream<TestFrame> frames) {
        var order = new RequestOrder(handler::pipelineOf);
        int count = 0;
        for (var frame : frames.toList()) {
            if (!order.mayStart(frame.bytes(), 0, frame.bytes().remaining())) break;
            assertFalse(order.start(handler, client, frame).isDone());
            count++;
        }
        fixture.advanceTime(60_000);
        return count;
    }

    private TestFrame produce() {
        var partition = new PartitionProduceData().setRecords(MemoryRecords.readableRecords(fixture.batch(10)));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(120_000);
        request.topicData().add(new TopicProduceData().setName("orders").setPartitionData(List.of(partition)));
        return TestFrame.of(ApiKeys.PRODUCE, 12, request);
    }

    private static TestFrame listOffsets() {
        return TestFrame.of(ApiKeys.LIST_OFFSETS, 1, new ListOffsetsRequestData());
    }

    @Test
    void offsetsAreNotListedWhileAnEarlierFetchWaits() {
        fixture.createOrders(1);
        var fetch = TestFrame.of(ApiKeys.FETCH, 18, waiting(1));
        assertEquals(1, countOverlapping(frameHandler, Stream.of(fetch, listOffsets())));
    }

    @Test
    void aRunOfProduceRequestsOverlapsAndTheNextRequestWaitsForIt() {
        fixture.createOrders(1);
        var frames = Stream.concat(Stream.generate(this::produce).limit(50), Stream.of(listOffsets()));
        assertEquals(50, countOverlapping(frameHandler, frames));
        assertEquals(50, fixture.orders(0).logEndOffset());
    }

    @Test
    void theRequestsOfANodeOverlap() {
        fixture.createOrders(1);
        var fetches = Stream.generate(() -> TestFrame.of(ApiKeys.FETCH, 18, waiting(1)));
        assertEquals(3, countOverlapping(frameHandler.forNodes(), fetches.limit(3)));
    }
}
