package io.millrace.broker.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.broker.BrokerFixture;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.Promise;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.PartitionLookup;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.request.TestRequests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Lookups over two loops; the client's connection is on loop 0.
class ListOffsetsHandlerTest {

    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final int VERSION = 11;

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private TestConnection client;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 2);
        client = new TestConnection(fixture.loops.getFirst());
    }

    private Promise<ListOffsetsResponseData> listOffsets(long time, int... partitions) {
        var wanted = IntStream.of(partitions)
                .mapToObj(index -> new ListOffsetsPartition()
                        .setPartitionIndex(index)
                        .setTimestamp(time)
                        .setCurrentLeaderEpoch(-1))
                .toList();
        var request = new ListOffsetsRequestData()
                .setTopics(List.of(new ListOffsetsTopic().setName("orders").setPartitions(wanted)));
        var handler = new ListOffsetsHandler(
                new PartitionLookup(fixture.shards),
                FileTaskRunner.of(fixture.shardContext),
                fixture.shardContext.codecs().reader());
        return handler.handle(
                fixture.requestContext(ApiKeys.LIST_OFFSETS, VERSION, client, new TestFrame(ByteBuffer.allocate(0))),
                request);
    }

    private static List<String> results(Promise<ListOffsetsResponseData> response) {
        return TestRequests.encoded(response, VERSION).topics().getFirst().partitions().stream()
                .map(one -> Errors.forCode(one.errorCode()) + " " + one.offset())
                .toList();
    }

    @Test
    void earliestAndLatestAreReturnedImmediately() {
        fixture.createOrders(1);
        fixture.append(0, 10, 10);
        assertEquals(List.of("NONE 2"), results(listOffsets(LATEST, 0)));
        assertEquals(List.of("NONE 0"), results(listOffsets(EARLIEST, 0)));
        assertEquals(List.of("INVALID_REQUEST -1", "INVALID_REQUEST -1"), results(listOffsets(LATEST, 0, 0)));
        assertEquals(List.of("UNSUPPORTED_VERSION -1"), results(listOffsets(-77, 0)));
    }

    /// The next leader may have returned a later end to the same client.
    @Test
    void aLeaderWithoutContactToTheQuorumReturnsNoLatestOffset() {
        fixture.createOrders(1);
        fixture.append(0, 10, 10);
        var both = List.of(BrokerFixture.NODE, 8);
        var state = new PartitionState(both, List.of(BrokerFixture.NODE), List.of(), BrokerFixture.NODE, 0, 1);
        fixture.applyRecords(new PartitionChanged(BrokerFixture.ORDERS, 0, state));
        assertEquals(List.of("NONE 2"), results(listOffsets(LATEST, 0)));
        fixture.peers.hasQuorumContact = false;
        assertEquals(List.of("OFFSET_NOT_AVAILABLE -1"), results(listOffsets(LATEST, 0)));
        assertEquals(List.of("OFFSET_NOT_AVAILABLE -1"), results(listOffsets(MAX_TIMESTAMP, 0)));
        assertEquals(List.of("NONE 0"), results(listOffsets(EARLIEST, 0)));
    }

    @Test
    void timestampsAreLookedUpByFileThreadsTwoAtATime() {
        fixture.createOrders(8);
        for (int partition = 0; partition < 8; partition++) fixture.append(partition, 10);
        fixture.clock.advance(1_000);
        for (int partition = 0; partition < 8; partition++) fixture.append(partition, 10);
        fixture.runAll();

        var response = listOffsets(fixture.clock.wallMs(), 0, 1, 2, 3, 4, 5, 6, 7);
        var more = listOffsets(MAX_TIMESTAMP, 0, 1);
        fixture.runLoops();
        assertEquals(2, fixture.files.waiting());
        fixture.files.runAll();
        fixture.runLoops();
        assertEquals(2, fixture.files.waiting());
        fixture.runAll();
        assertEquals(List.of("NONE 1"), results(response).stream().distinct().toList());
        assertEquals(List.of("NONE 1", "NONE 1"), results(more));
    }

    @Test
    void lookupsAreRetriedWhileTheFileThreadsAreBusy() {
        fixture.createOrders(2);
        fixture.append(0, 10);
        fixture.runAll();
        fixture.files.isFull = true;
        var response = listOffsets(0, 0, 1);
        fixture.runAll();
        fixture.advanceTime(10);
        fixture.advanceTime(10);
        assertFalse(response.isDone());
        fixture.files.isFull = false;
        fixture.advanceTime(10);
        assertEquals(List.of("NONE 0", "NONE -1"), results(response));
    }

    @Test
    void aDisconnectedClientLeavesNoLookupsBehind() {
        fixture.createOrders(8);
        var response = listOffsets(0, 0, 1, 2, 3, 4, 5, 6, 7);
        fixture.runLoops();
        client.disconnect();
        assertEquals(2, fixture.files.waiting());
        assertEquals(2, fixture.files.runAll());
        fixture.runLoops();
        assertEquals(0, fixture.files.waiting());
        assertEquals("REQUEST_TIMED_OUT -1", results(response).getLast(), "the client has disconnected");
    }
}
