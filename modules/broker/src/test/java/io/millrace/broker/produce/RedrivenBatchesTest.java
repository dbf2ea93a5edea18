package io.millrace.broker.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.model.Promise;
import io.millrace.model.record.AddressedRecords;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.TimeToLive;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a leader accepts as the batch of a redrive. The group `billing` has dead letters of `orders`.
class RedrivenBatchesTest {

    private static final String ID = "dlq.billing.redrive";
    private static final LogRecord RECORD = LogRecord.of(5, UTF_8.encode("key"), UTF_8.encode("value"));

    @AutoClose
    private final BrokerFixture fixture;

    RedrivenBatchesTest(@TempDir Path dir) throws IOException {
        fixture = new BrokerFixture(dir, 1);
    }

    private void create(ClusterLevel level, String... settings) {
        var dead = new Uuid(6, 6);
        fixture.createOrders(1, settings);
        fixture.create("dlq.billing", dead, 1);
        var source =
                new DeadLetterSource(DeadLetterSource.Kind.CONSUMED, "billing", "orders", BrokerFixture.ORDERS, "");
        fixture.applyRecords(
                new FeatureLevelSet(ClusterLevel.FEATURE, level.number()),
                new DeadLetterSourcesSet(dead, new DeadLetterSources(true, List.of(source), List.of())));
        fixture.runAll();
    }

    private Errors produce(String transactionalId, LogRecord... records) {
        var batch = new BatchBuilder().producer(9, (short) 0, 0).redriven(true);
        for (var record : records) batch.add(record);
        var data =
                new ProduceRequestData.PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch.build()));
        var request =
                new ProduceRequestData().setAcks((short) 1).setTimeoutMs(1_000).setTransactionalId(transactionalId);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setTopicId(BrokerFixture.ORDERS)
                        .setPartitionData(List.of(data)));
        var frame = new TestFrame(ByteBuffer.allocate(0));
        var context = fixture.requestContext(ApiKeys.PRODUCE, 13, new TestConnection(fixture.loops.getFirst()), frame);
        var response =
                new ProduceHandler(fixture.shards, (_, _) -> Promise.completed(Errors.NONE)).handle(context, request);
        fixture.runAll();
        assertTrue(frame.isReleased());
        return Errors.forCode(response.value()
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst()
                .errorCode());
    }

    private RecordBatch stored() throws IOException {
        var read = assertInstanceOf(
                ReadResult.Records.class, fixture.orders(0).read(new ReadContext.Local(), 0, 1_000, true));
        var bytes = Objects.requireNonNull(read.slice()).fileSlice();
        var stored = new RecordBatch(bytes.readFully(), 0);
        bytes.release();
        return stored;
    }

    @Test
    void aBatchStaysAddressedWhenItIsRecompressed() throws IOException {
        create(ClusterLevel.QUEUES, "compression.type", "gzip");
        assertEquals(Errors.NONE, produce(ID, AddressedRecords.wrap(RECORD, "billing")));
        var stored = stored();
        assertTrue(stored.isAddressed() && stored.isCompressed());
        assertEquals("", BatchParser.validateStored(stored));
    }

    /// The clock of the redrive is wrong here.
    @Test
    void itIsNotDelayedAndItsTimeToLiveBeginsWithItsArrival() throws IOException, MalformedRecords {
        create(ClusterLevel.QUEUES, "delivery.ttl.ms", "1000", "delivery.delay", "on", "delivery.delay.ms", "60000");
        assertEquals(Errors.NONE, produce(ID, AddressedRecords.wrap(RECORD, "billing")));
        var expiries = new ArrayList<Long>();
        fixture.shardContext
                .codecs()
                .reader()
                .read(
                        stored(),
                        record -> expiries.add(TimeToLive.expiresAtMs(
                                Objects.requireNonNull(AddressedRecords.unwrap(record, "billing")), 1_000)));
        assertEquals(List.of(fixture.clock.wallMs() + 1_000), expiries);
        assertTrue(stored().isAddressed());
    }

    @ParameterizedTest
    @ValueSource(strings = {"full", "header"})
    void everyRecordMustBeForAGroupThatHasSuchDeadLetters(String validation) {
        create(ClusterLevel.QUEUES, "record.validation", validation);
        var good = AddressedRecords.wrap(RECORD, "billing");
        var value = Objects.requireNonNull(good.value());
        assertEquals(Errors.INVALID_RECORD, produce(ID, good, AddressedRecords.wrap(RECORD, "shipping")));
        assertEquals(
                Errors.INVALID_RECORD, produce(ID, LogRecord.of(5, ByteBuffer.allocate(4), value)), "an abort marker");
        for (int length = 0; length < value.remaining(); length++)
            assertEquals(Errors.INVALID_RECORD, produce(ID, good, LogRecord.of(5, good.key(), value.slice(0, length))));
        assertEquals(Errors.INVALID_RECORD, produce("payments", good));
        assertEquals(Errors.INVALID_RECORD, produce("orders.redrive", good));
        assertEquals(0, fixture.orders(0).logEndOffset());
    }

    @Test
    void inACompactedTopicTheCarriedRecordNeedsAKey() {
        create(ClusterLevel.QUEUES, "cleanup.policy", "compact");
        assertEquals(
                Errors.INVALID_RECORD,
                produce(ID, AddressedRecords.wrap(LogRecord.of(5, null, RECORD.value()), "billing")));
        assertEquals(Errors.NONE, produce(ID, AddressedRecords.wrap(RECORD, "billing")));
    }

    @Test
    void olderNodesNeverGetSuchABatch() {
        create(ClusterLevel.RECOVERY);
        assertEquals(Errors.UNSUPPORTED_VERSION, produce(ID, AddressedRecords.wrap(RECORD, "billing")));
    }
}
