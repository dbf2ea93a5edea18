package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.DurableOffsetsMessage;
import io.millrace.rpc.replication.FetchPosition;
import io.millrace.rpc.replication.FetchResult;
import io.millrace.rpc.replication.FetchResult.Fetched;
import io.millrace.rpc.replication.FetchResult.SessionLost;
import io.millrace.rpc.replication.ProducerSnapshotField;
import io.millrace.rpc.replication.RemoteLeaderEndpoint;
import io.millrace.rpc.replication.RemoteLeaderEndpoint.Follower;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A follower fetches from the leader of its partitions.
class RemoteLeaderEndpointTest {

    private static final int SESSION = 77;
    private static final Uuid ORDERS = Uuid.randomUuid();
    private static final Uuid CLICKS = Uuid.randomUuid();
    private static final PartitionId ORDERS_0 = new PartitionId(ORDERS, 0);
    private static final PartitionId ORDERS_1 = new PartitionId(ORDERS, 1);
    private static final PartitionId CLICKS_0 = new PartitionId(CLICKS, 0);

    private final TestLeader leader = new TestLeader();
    private final TestNode followerNode = new TestNode(1);
    private final TestNode leaderNode = new TestNode(2, leader);
    private final RpcChannel connection = followerNode.channelTo(leaderNode);
    private final RemoteLeaderEndpoint endpoint = new RemoteLeaderEndpoint(connection, () -> new Follower(1, 4711));

    @AfterEach
    void close() {
        followerNode.stop();
        leaderNode.stop();
    }

    @Test
    void theFirstFetchNamesAllPositionsAndLaterOnesTheChanges() throws Exception {
        prepareResponses(session(SESSION), session(SESSION), session(SESSION));
        assertFetched(fetch(List.of(at(ORDERS_0, 10), at(ORDERS_1, 20), at(CLICKS_0, 30)), List.of()));
        assertFetched(fetch(List.of(at(ORDERS_1, 25)), List.of()));
        assertFetched(fetch(List.of(), List.of(CLICKS_0)));

        var first = leader.requests.remove();
        assertEquals(0, first.sessionId());
        assertEquals(0, first.sessionEpoch());
        assertEquals(List.of(ORDERS_0 + "@10", ORDERS_1 + "@20", CLICKS_0 + "@30"), positionsIn(first));
        assertEquals(1, first.replicaState().replicaId());
        assertEquals(4711, first.replicaState().replicaEpoch());
        assertEquals(500, first.maxWaitMs());
        assertEquals(1 << 20, first.maxBytes());
        var position = first.topics().getFirst().partitions().getFirst();
        assertEquals(3, position.currentLeaderEpoch());
        assertEquals(2, position.lastFetchedEpoch());
        assertEquals(5, position.logStartOffset());
        assertEquals(1000, position.partitionMaxBytes());

        var second = leader.requests.remove();
        assertEquals(SESSION, second.sessionId());
        assertEquals(1, second.sessionEpoch());
        assertEquals(List.of(ORDERS_1 + "@25"), positionsIn(second));

        var third = leader.requests.remove();
        assertEquals(2, third.sessionEpoch());
        assertEquals(List.of(), positionsIn(third));
        assertEquals(CLICKS, third.forgottenTopicsData().getFirst().topicId());
        assertEquals(List.of(0), third.forgottenTopicsData().getFirst().partitions());
        for (var follower : leader.followers) assertEquals(1, follower.nodeId(), "the leader knows the follower");
    }

    @Test
    void withoutASessionEachFetchNamesAllPositions() throws Exception {
        prepareResponses(session(0), session(0));
        assertFetched(fetch(List.of(at(ORDERS_0, 10), at(ORDERS_1, 20)), List.of()));
        assertFetched(fetch(List.of(at(ORDERS_0, 15)), List.of(ORDERS_1)));
        leader.requests.remove();
        var second = leader.requests.remove();
        assertEquals(0, second.sessionEpoch());
        assertEquals(List.of(ORDERS_0 + "@15"), positionsIn(second));
        assertEquals(List.of(), second.forgottenTopicsData());
    }

    @Test
    void aLeaderThatHasDeletedTheOffsetSendsTheStateOfTheProducers() throws Exception {
        var refused = new PartitionData()
                .setPartitionIndex(1)
                .setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code())
                .setLogStartOffset(30);
        var snapshot = ByteBuffer.wrap(new byte[] {1, 2, 3});
        ProducerSnapshotField.add(refused, snapshot);
        prepareResponses(session(SESSION, refused), session(SESSION, new PartitionData().setPartitionIndex(1)));
        var fetched = assertFetched(fetch(List.of(at(ORDERS_1, 20)), List.of()));
        assertEquals(snapshot, fetched.partitions().getFirst().producerSnapshot());
        assertNull(assertFetched(fetch(List.of(at(ORDERS_1, 30)), List.of()))
                .partitions()
                .getFirst()
                .producerSnapshot());
    }

    @Test
    void recordsStayInTheReceiveBufferUntilTheyAreReleased() throws Exception {
        var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[300_000]));
        prepareResponses(session(
                SESSION,
                new PartitionData()
                        .setPartitionIndex(1)
                        .setHighWatermark(44)
                        .setLogStartOffset(3)
                        .setRecords(records)));
        var got = assertFetched(fetch(List.of(at(ORDERS_1, 20)), List.of()));

        assertEquals(1, got.partitions().size());
        var partition = got.partitions().getFirst();
        assertEquals(ORDERS_1, partition.partition());
        assertEquals(Errors.NONE, partition.code());
        assertEquals(44, partition.highWatermark());
        assertEquals(3, partition.logStartOffset());
        assertEquals(-1, partition.divergingEpoch());
        assertEquals(records.buffer(), partition.records());
        assertTrue(partition.records().isDirect(), "they were copied");
        assertTrue(followerNode.heldBytes() >= 300_000);
        got.release().run();
        TestNode.await("the memory is free", () -> followerNode.heldBytes() == 0);
        assertThrows(IllegalStateException.class, got.release()::run);
    }

    @Test
    void errorsAreReportedForEachPartition() throws Exception {
        prepareResponses(session(
                SESSION,
                new PartitionData().setPartitionIndex(0).setErrorCode(Errors.FENCED_LEADER_EPOCH.code()),
                new PartitionData()
                        .setPartitionIndex(1)
                        .setDivergingEpoch(new EpochEndOffset().setEpoch(2).setEndOffset(17))));
        var got = assertFetched(fetch(List.of(at(ORDERS_0, 10), at(ORDERS_1, 20)), List.of()));
        assertEquals(Errors.FENCED_LEADER_EPOCH, got.partitions().get(0).code());
        assertFalse(got.partitions().get(0).records().hasRemaining());
        assertEquals(2, got.partitions().get(1).divergingEpoch());
        assertEquals(17, got.partitions().get(1).divergingEnd());
        got.release().run();
    }

    @Test
    void aLostSessionRestartsWithThePositionsOfTheNextFetch() throws Exception {
        prepareResponses(
                session(SESSION),
                new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code()),
                session(SESSION + 1),
                session(SESSION + 1));
        assertFetched(fetch(List.of(at(ORDERS_0, 10), at(ORDERS_1, 20)), List.of()));
        assertSessionLost(fetch(List.of(at(ORDERS_0, 11)), List.of()));
        assertFetched(fetch(List.of(at(ORDERS_0, 11)), List.of()));
        assertFetched(fetch(List.of(), List.of()));
        leader.requests.remove();
        leader.requests.remove();
        var third = leader.requests.remove();
        assertEquals(0, third.sessionEpoch());
        assertEquals(List.of(ORDERS_0 + "@11"), positionsIn(third));
        var fourth = leader.requests.remove();
        assertEquals(SESSION + 1, fourth.sessionId());
        assertEquals(1, fourth.sessionEpoch());
        assertEquals(0, followerNode.heldBytes());
    }

    /// Durable offsets that were sent between two fetches may be lost with the connection, so the follower has to
    /// notice.
    @Test
    void aConnectionLostBetweenTwoFetchesBreaksTheNextFetch() throws Exception {
        prepareResponses(session(SESSION), session(SESSION));
        assertFetched(fetch(List.of(at(ORDERS_0, 10)), List.of()));
        var closed = new CompletableFuture<Boolean>();
        var first = leader.followers.element();
        first.loop().execute(() -> first.addCloseListener(() -> closed.complete(true)));
        first.close("closed by the test");
        TestNode.get(closed);
        TestNode.await("the lost connection", () -> !isOpen());
        assertSessionLost(fetch(List.of(at(ORDERS_0, 11)), List.of()));
        assertEquals(1, leader.requests.size());
        assertFetched(fetch(List.of(at(ORDERS_0, 11)), List.of()));
        assertEquals(
                List.of(ORDERS_0 + "@11"),
                positionsIn(List.copyOf(leader.requests).getLast()));
    }

    @Test
    void durableOffsetsOvertakeAPendingFetch() throws Exception {
        var received = new ConcurrentLinkedQueue<DurableOffset>();
        leaderNode.server.registerHandler(PeerApi.DURABLE_OFFSETS, (caller, body) -> {
            assertEquals(1, caller.nodeId());
            received.addAll(DurableOffsetsMessage.decode(body));
            return Promise.completed(ByteBuffer.allocate(0));
        });
        var waiting = fetch(List.of(at(ORDERS_0, 10)), List.of());
        var ends = new ArrayList<DurableOffset>();
        for (int i = 0; i < 1000; i++) {
            var end = new DurableOffset(ORDERS_0, 3, i);
            ends.add(end);
            followerNode.loop().execute(() -> endpoint.sendDurableOffsets(List.of(end)));
        }
        TestNode.await("all ends", () -> received.size() == ends.size());
        assertEquals(ends, List.copyOf(received));
        assertFalse(waiting.isDone());
        followerNode.loop().execute(endpoint::close);
        assertSessionLost(waiting);
    }

    private CompletableFuture<FetchResult> fetch(List<FetchPosition> changed, List<PartitionId> removed) {
        var fetched = new CompletableFuture<FetchResult>();
        followerNode
                .loop()
                .execute(() -> endpoint.fetch(changed, removed, 500, 1 << 20).thenAccept(fetched::complete));
        return fetched;
    }

    private boolean isOpen() {
        var open = new CompletableFuture<Boolean>();
        followerNode.loop().execute(() -> open.complete(connection.isOpen()));
        return open.join();
    }

    private static Fetched assertFetched(CompletableFuture<FetchResult> fetched) throws Exception {
        return switch (TestNode.get(fetched)) {
            case Fetched got -> got;
            case SessionLost broken -> throw new AssertionError(broken);
        };
    }

    private static void assertSessionLost(CompletableFuture<FetchResult> fetched) throws Exception {
        assertTrue(TestNode.get(fetched) instanceof SessionLost);
    }

    private void prepareResponses(FetchResponseData... responses) {
        leader.preparedResponses.addAll(List.of(responses));
    }

    private static FetchResponseData session(int id, PartitionData... partitions) {
        var response = new FetchResponseData().setSessionId(id);
        if (partitions.length > 0) {
            response.responses()
                    .add(new FetchableTopicResponse().setTopicId(ORDERS).setPartitions(List.of(partitions)));
        }
        return response;
    }

    private static FetchPosition at(PartitionId partition, long offset) {
        return new FetchPosition(partition, offset, 5, 3, 2, 1000);
    }

    private static List<String> positionsIn(FetchRequestData request) {
        var named = new ArrayList<String>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                named.add(new PartitionId(topic.topicId(), partition.partition()) + "@" + partition.fetchOffset());
            }
        }
        return named;
    }
}
