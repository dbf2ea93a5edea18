package io.millrace.broker.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.broker.BrokerFixture;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.request.PartitionLookup;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.request.TestRequests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DescribeProducersHandlerTest {

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 2);
    }

    private PartitionResponse describeProducers(String topic, int partition) {
        var request = new DescribeProducersRequestData();
        request.topics().add(new TopicRequest().setName(topic).setPartitionIndexes(List.of(partition)));
        var caller = new TestConnection(fixture.loops.getFirst());
        var context =
                fixture.requestContext(ApiKeys.DESCRIBE_PRODUCERS, 0, caller, new TestFrame(ByteBuffer.allocate(0)));
        var response = new DescribeProducersHandler(new PartitionLookup(fixture.shards)).handle(context, request);
        fixture.runAll();
        return TestRequests.encoded(response, 0)
                .topics()
                .getFirst()
                .partitions()
                .getFirst();
    }

    private void writeAs(long producerId, int partition) {
        var batch = new BatchBuilder()
                .add(LogRecord.of(fixture.clock.wallMs(), null, ByteBuffer.allocate(1)))
                .producer(producerId, (short) 3, 0)
                .build();
        fixture.orders(partition).append(batch, (short) 1, () -> {});
        fixture.runAll();
    }

    @Test
    void producersAreDescribedOnEveryLoop() {
        fixture.createOrders(2);
        writeAs(77, 1);
        assertEquals(List.of(), describeProducers("orders", 0).activeProducers());
        var producer = describeProducers("orders", 1).activeProducers().getFirst();
        assertEquals(List.of(77L, 3), List.of(producer.producerId(), producer.producerEpoch()));
    }

    @Test
    void everyReplicaResponds() {
        fixture.createOrders(1);
        writeAs(77, 0);
        fixture.applyRecords(new PartitionChanged(
                BrokerFixture.ORDERS, 0, new PartitionState(List.of(8, 7), List.of(8, 7), List.of(), 8, 1, 1)));
        assertEquals(
                77, describeProducers("orders", 0).activeProducers().getFirst().producerId());
    }

    /// Clients would repeat the request until its timeout if the topic was unknown.
    @Test
    void aViewIsRefusedAtOnce() {
        fixture.createOrders(1);
        var filter = assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse("EXISTS region"))
                .filter();
        fixture.applyRecords(new ViewCreated(new TopicView("orders.eu", new Uuid(5, 5), BrokerFixture.ORDERS, filter)));
        assertEquals(
                Errors.INVALID_TOPIC_EXCEPTION.code(),
                describeProducers("orders.eu", 0).errorCode());
    }

    @Test
    void internalTopicsAreDescribedToo() {
        fixture.create("__consumer_offsets", BrokerFixture.ORDERS, 1);
        fixture.runAll();
        assertEquals(
                Errors.NONE.code(), describeProducers("__consumer_offsets", 0).errorCode());
    }

    @Test
    void offlinePartitionsReturnAStorageError() {
        fixture.createOrders(1);
        fixture.shard(0).stop();
        assertEquals(
                Errors.KAFKA_STORAGE_ERROR.code(),
                describeProducers("orders", 0).errorCode());
    }

    @Test
    void missingPartitionsAreRefused() {
        fixture.createOrders(1);
        assertEquals(
                Errors.UNKNOWN_TOPIC_OR_PARTITION.code(),
                describeProducers("nothing", 0).errorCode());
        assertEquals(
                Errors.UNKNOWN_TOPIC_OR_PARTITION.code(),
                describeProducers("orders", 4).errorCode());
        assertEquals(
                Errors.INVALID_TOPIC_EXCEPTION.code(),
                describeProducers("a b", 0).errorCode());
    }
}
