package io.millrace.broker.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.disk.FileSlice;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.SessionLimits;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.wire.ZeroCopyRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Fetch sessions with a limit of two sessions and five partitions; the fetches do not wait.
class FetchHandlerTest {

    private static final int NONE = 0;

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private FetchHandler handler;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 1);
        fixture.createOrders(6);
        var coldReads = new ColdReads(FileTaskRunner.of(fixture.shardContext));
        handler = new FetchHandler(
                fixture.shards,
                coldReads,
                fixture.clock,
                1 << 20,
                new SessionLimits(2, 5),
                new Random(1),
                fixture.fetchPauses());
    }

    private FetchResponseData fetch(int session, int epoch, int first, int count) {
        var partitions = IntStream.range(first, first + count)
                .mapToObj(index -> new FetchPartition().setPartition(index).setPartitionMaxBytes(1 << 20))
                .toList();
        var request = new FetchRequestData()
                .setSessionId(session)
                .setSessionEpoch(epoch)
                .setMaxBytes(1 << 20)
                .setTopics(List.of(
                        new FetchTopic().setTopicId(BrokerFixture.ORDERS).setPartitions(partitions)));
        return fetch(request);
    }

    private FetchResponseData fetch(FetchRequestData request) {
        var caller = new TestConnection(fixture.loops.getFirst());
        var context = fixture.requestContext(ApiKeys.FETCH, 18, caller, new TestFrame(ByteBuffer.allocate(0)));
        var response = handler.handle(context, request).value();
        releaseRecords(response);
        return response;
    }

    /// Releases the records, as if the response had been sent.
    private static void releaseRecords(FetchResponseData response) {
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                if (partition.records() instanceof ZeroCopyRecords placed) ((FileSlice) placed.source()).release();
            }
        }
    }

    private static List<Integer> partitions(FetchResponseData response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.partitionIndex())
                .toList();
    }

    @Test
    void laterResponsesOfASessionContainOnlyChanges() {
        var first = fetch(NONE, 0, 0, 2);
        assertNotEquals(NONE, first.sessionId());
        assertEquals(List.of(0, 1), partitions(first));
        assertEquals(List.of(), partitions(fetch(first.sessionId(), 1, 0, 0)));
        assertEquals(List.of(2), partitions(fetch(first.sessionId(), 2, 2, 1)));
        fixture.append(1, 10);
        assertEquals(List.of(1), partitions(fetch(first.sessionId(), 3, 0, 0)));
        assertEquals(
                Errors.INVALID_FETCH_SESSION_EPOCH.code(),
                fetch(first.sessionId(), 9, 0, 0).errorCode());
    }

    @Test
    void aClientFetchesWithoutASessionIfTheCacheIsFull() {
        assertNotEquals(NONE, fetch(NONE, 0, 0, 3).sessionId());
        var response = fetch(NONE, 0, 0, 3);
        assertEquals(NONE, response.sessionId());
        assertEquals(Errors.NONE.code(), response.errorCode());
        assertEquals(List.of(0, 1, 2), partitions(response));
    }

    @Test
    void aSessionThatGrowsTooLargeIsRemoved() {
        int session = fetch(NONE, 0, 0, 3).sessionId();
        assertEquals(
                Errors.FETCH_SESSION_ID_NOT_FOUND.code(),
                fetch(session, 1, 3, 3).errorCode());
        assertEquals(
                Errors.FETCH_SESSION_ID_NOT_FOUND.code(),
                fetch(session, 2, 0, 0).errorCode());
        var whole = fetch(NONE, 0, 0, 6);
        assertEquals(NONE, whole.sessionId());
        assertEquals(6, partitions(whole).size());
    }

    @Test
    void aSessionWithoutPartitionsEnds() {
        int session = fetch(NONE, 0, 0, 2).sessionId();
        var forgotten = new ForgottenTopic().setTopicId(BrokerFixture.ORDERS).setPartitions(List.of(0, 1));
        var request = new FetchRequestData()
                .setSessionId(session)
                .setSessionEpoch(1)
                .setForgottenTopicsData(List.of(forgotten));
        assertEquals(NONE, fetch(request).sessionId(), "the client must not use it any more");
        assertEquals(
                Errors.FETCH_SESSION_ID_NOT_FOUND.code(),
                fetch(session, 2, 0, 0).errorCode());
    }

    @Test
    void aFullFetchEndsTheSession() {
        int session = fetch(NONE, 0, 0, 5).sessionId();
        assertEquals(List.of(0), partitions(fetch(session, -1, 0, 1)));
        assertTrue(fetch(NONE, 0, 0, 5).sessionId() != NONE, "the cache has a free slot again");
    }
}
