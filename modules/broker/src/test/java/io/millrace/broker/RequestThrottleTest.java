package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.MetadataRecord.QuotaSet;
import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.quota.QuotaType;
import io.millrace.model.Clock;
import io.millrace.net.OutboundFrame;
import io.millrace.net.OutboundFrame.FileRegion;
import io.millrace.request.ConnectionState;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends requests of client id `app` to a node with one event loop.
class RequestThrottleTest {

    private static final long SECOND_NS = 1_000_000_000;

    /// The size, the correlation id, and no tagged fields.
    private static final int RESPONSE_HEADER_BYTES = 9;

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private KafkaFrameHandler frameHandler;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 1);
        fixture.createOrders(1);
        frameHandler = handler(fixture.clock);
    }

    private KafkaFrameHandler handler(Clock clock) throws IOException {
        return new KafkaFrameHandler(fixture.table(), fixture.shards, clock, fixture.metrics, fixture.memory);
    }

    private TestConnection connect() {
        return new TestConnection(fixture.loops.getFirst());
    }

    private void limit(QuotaType type, double limit) {
        fixture.applyRecords(new QuotaSet(QuotaEntity.ofClient(null, "app"), type.label(), limit));
    }

    private long throttled(QuotaType type) {
        return fixture.metrics.value("millrace_throttled_requests_total", "quota", type.label());
    }

    private ProduceRequestData produce(int acks, int valueBytes) {
        var data = new PartitionProduceData().setRecords(MemoryRecords.readableRecords(fixture.batch(valueBytes)));
        var request = new ProduceRequestData().setAcks((short) acks);
        request.topicData()
                .add(new TopicProduceData().setTopicId(BrokerFixture.ORDERS).setPartitionData(List.of(data)));
        return request;
    }

    /// Sends a Produce request with one record; returns the pause in the response, in milliseconds.
    private int send(TestConnection client, int valueBytes) {
        var frame = TestFrame.of(ApiKeys.PRODUCE, 13, produce(1, valueBytes));
        var response = frameHandler.onFrame(client, frame);
        fixture.runAll();
        var bytes = ByteBuffer.allocate(1 << 10);
        for (var part : response.value().parts()) bytes.put(((OutboundFrame.Bytes) part).bytes());
        var produced = new ProduceResponseData();
        produced.read(new ByteBufferAccessor(bytes.flip().position(RESPONSE_HEADER_BYTES)), (short) 13);
        return produced.throttleTimeMs();
    }

    @Test
    void nodesHaveNoQuotas() {
        limit(QuotaType.PRODUCER_BYTE_RATE, 1);
        var node = connect();
        var handler = frameHandler.forNodes();
        handler.onOpened(node);
        handler.onFrame(node, TestFrame.of(ApiKeys.PRODUCE, 13, produce(1, 9_000)));
        fixture.runAll();
        assertEquals(0, node.pauseNs);
    }

    @Test
    void aProducerAboveItsQuotaHasToPause() {
        limit(QuotaType.PRODUCER_BYTE_RATE, 1000);
        var client = connect();
        assertEquals(0, send(client, 9_000), "unused bytes have accumulated");
        assertEquals(0, client.pauseNs);
        int pauseMs = send(client, 9_000);
        assertTrue(pauseMs > 8_000 && pauseMs < 9_000, "pause of " + pauseMs + " ms");
        assertEquals(pauseMs, Math.ceilDiv(client.pauseNs, 1_000_000));
        assertEquals(1, throttled(QuotaType.PRODUCER_BYTE_RATE));
    }

    @Test
    void connectionsOfAClientShareItsQuota() {
        limit(QuotaType.PRODUCER_BYTE_RATE, 1000);
        assertEquals(0, send(connect(), 9_000));
        assertTrue(send(connect(), 9_000) > 8_000);
        fixture.clock.advance(20_000);
        assertEquals(0, send(connect(), 9_000));
    }

    /// There is no response that could tell the client.
    @Test
    void aProducerWithoutResponsesIsNotRead() {
        limit(QuotaType.PRODUCER_BYTE_RATE, 1000);
        var client = connect();
        frameHandler.onFrame(client, TestFrame.of(ApiKeys.PRODUCE, 13, produce(0, 20_000)));
        assertTrue(client.pauseNs > 10 * SECOND_NS);
        fixture.runAll();
    }

    @Test
    void aConsumerReadsAtMostWhatItMayReadInASecond() {
        limit(QuotaType.CONSUMER_BYTE_RATE, 1000);
        for (int i = 0; i < 40; i++) fixture.append(0, 400);
        var client = connect();
        var partition = new FetchPartition().setPartitionMaxBytes(1 << 20);
        var topic = new FetchTopic().setTopicId(BrokerFixture.ORDERS).setPartitions(List.of(partition));
        int bytes = 0;
        int requests = 0;
        while (client.pauseNs == 0) {
            var request = new FetchRequestData().setMaxBytes(1 << 20).setTopics(List.of(topic));
            var response = frameHandler.onFrame(client, TestFrame.of(ApiKeys.FETCH, 18, request));
            fixture.runAll();
            for (var part : response.value().parts()) {
                if (!(part instanceof FileRegion region)) continue;
                assertTrue(region.remainingBytes() <= 1000);
                bytes += region.remainingBytes();
                region.release();
            }
            requests++;
            assertTrue(requests < 100);
        }
        assertTrue(Math.abs((bytes - 10_000) * SECOND_NS / 1000 - client.pauseNs) < 1_000);
        assertTrue(client.pauseNs <= SECOND_NS);
        assertEquals(1, throttled(QuotaType.CONSUMER_BYTE_RATE));
    }

    @Test
    void theTimeOfRequestsIsLimited() throws IOException {
        frameHandler = handler(new SlowClock(fixture.clock));
        limit(QuotaType.REQUEST_PERCENTAGE, 0.1);
        var client = connect();
        frameHandler.onFrame(client, TestFrame.of(ApiKeys.METADATA, 12, new MetadataRequestData()));
        assertTrue(client.pauseNs > 0 && client.pauseNs <= SECOND_NS, "pause of " + client.pauseNs + " ns");
        assertEquals(1, throttled(QuotaType.REQUEST_PERCENTAGE));
    }

    /// As that of a proxy does.
    @Test
    void aConnectionMayAlternateBetweenClientIds() {
        var all = Map.of(QuotaEntity.ofClient(null, "app"), Map.of(QuotaType.PRODUCER_BYTE_RATE.label(), 1000.0));
        var state = ConnectionState.of(connect());
        var quotas = state.quotas(all, "ann", "app");
        assertTrue(state.quotas(all, "ann", "other").isEmpty());
        assertSame(quotas, state.quotas(all, "ann", "app"));
        assertNotSame(quotas, state.quotas(Map.of(), "ann", "app"));
    }

    @Test
    void withoutQuotasNoClientPauses() {
        var client = connect();
        assertEquals(0, send(client, 100_000));
        assertEquals(0, client.pauseNs);
    }
}
