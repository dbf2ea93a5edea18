package io.millrace.broker.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.disk.FileSlice;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.SessionLimits;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.rpc.RpcCaller;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.DurableOffsetsMessage;
import io.millrace.wire.ZeroCopyRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Node 8 replicates the partitions that node 7 leads. Its connection is on loop 0, as are the even partitions of
/// `orders`.
class FollowerFetchHandlerTest {

    private static final int FOLLOWER = 8;
    private static final long BROKER_EPOCH = 99;
    private static final int ANY = 1 << 20;
    private static final int A_MINUTE = 60_000;

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private TestConnection follower;

    @SuppressWarnings("NullAway.Init")
    private FetchHandler handler;

    private int epoch;
    private int maxBytes = ANY;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 2);
        follower = new TestConnection(fixture.loops.getFirst(), "CLUSTER");
        var coldReads = new ColdReads(new FileTaskRunner(fixture.logDirectory::runOnFileThread));
        handler = new FetchHandler(
                fixture.shards,
                coldReads,
                fixture.clock,
                ANY,
                new SessionLimits(10, 100),
                new Random(1),
                fixture.fetchPauses());
    }

    /// Creates partitions of `orders` with both nodes in sync.
    private void createOrders(int partitions, String... settings) {
        fixture.createOrders(partitions, settings);
        var both = List.of(BrokerFixture.NODE, FOLLOWER);
        fixture.applyRecords(IntStream.range(0, partitions)
                .mapToObj(index -> new PartitionChanged(
                        BrokerFixture.ORDERS,
                        index,
                        new PartitionState(both, both, List.of(), BrokerFixture.NODE, 1, 1)))
                .toArray(PartitionChanged[]::new));
    }

    private static FetchPartition at(int partition, long offset) {
        return new FetchPartition()
                .setPartition(partition)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(ANY)
                .setCurrentLeaderEpoch(1)
                .setLastFetchedEpoch(offset == 0 ? -1 : 1);
    }

    private Promise<FetchResponseData> fetch(TestConnection connection, FetchPartition... moved) {
        var request = new FetchRequestData()
                .setReplicaState(new ReplicaState().setReplicaId(FOLLOWER).setReplicaEpoch(BROKER_EPOCH))
                .setSessionEpoch(epoch++)
                .setMaxWaitMs(A_MINUTE)
                .setMaxBytes(maxBytes)
                .setMinBytes(1);
        if (moved.length > 0) {
            request.setTopics(
                    List.of(new FetchTopic().setTopicId(BrokerFixture.ORDERS).setPartitions(List.of(moved))));
        }
        var context = fixture.requestContext(ApiKeys.FETCH, 18, connection, new TestFrame(ByteBuffer.allocate(0)));
        return handler.handle(context, request);
    }

    private static List<PartitionData> partitions(Promise<FetchResponseData> response) {
        return response.value().responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    /// The number of bytes received; releases them.
    private static int bytes(PartitionData partition) {
        if (!(partition.records() instanceof ZeroCopyRecords placed)) return 0;
        ((FileSlice) placed.source()).release();
        return placed.sizeInBytes();
    }

    private void reportDurableOffset(int partition, long end) {
        var ends = List.of(new DurableOffset(new PartitionId(BrokerFixture.ORDERS, partition), 1, end));
        var body = ByteBuffer.allocate(DurableOffsetsMessage.sizeBytes(ends));
        DurableOffsetsMessage.encode(ends, body);
        handler.durableOffsetsHandler().handle(new RpcCaller(FOLLOWER, follower), body.flip());
        fixture.runAll();
    }

    @Test
    void aFollowerOfWhichTheNextRecordIsDeletedGetsTheStateOfTheProducers() throws IOException {
        createOrders(1, "segment.bytes", "1048576");
        fixture.append(0, 900_000, 900_000);
        var first = fetch(follower, at(0, 0));
        fixture.runAll();
        bytes(partitions(first).getFirst());
        reportDurableOffset(0, 2);
        fixture.orders(0).deletions().deleteBefore(1);
        fixture.runAll();
        var refused = partitions(runFetch(at(0, 0))).getFirst();
        assertEquals(Errors.OFFSET_OUT_OF_RANGE.code(), refused.errorCode());
        assertEquals(1, refused.logStartOffset());
        assertEquals(1, refused.unknownTaggedFields().size());
    }

    /// There may be thousands of partitions, and together their snapshots would be too large for any response.
    @Test
    void theStatesOfTheProducersAreSentInSeveralResponsesIfTheyAreLarge() throws IOException {
        createOrders(3, "segment.bytes", "1048576");
        for (int partition = 0; partition < 3; partition++) {
            fixture.append(partition, 900_000, 900_000);
            epoch = 0;
            var first = fetch(follower, at(partition, 0));
            fixture.runAll();
            bytes(partitions(first).getFirst());
            reportDurableOffset(partition, 2);
            fixture.orders(partition).deletions().deleteBefore(1);
            fixture.runAll();
        }
        maxBytes = 1;
        epoch = 0;
        var sent = new TreeSet<Integer>();
        var response = fetch(follower, at(0, 0), at(1, 0), at(2, 0));
        for (int i = 0; i < 3; i++) {
            fixture.runAll();
            var refused = partitions(response).stream()
                    .filter(partition -> partition.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code())
                    .toList();
            assertEquals(1, refused.size());
            assertEquals(1, refused.getFirst().unknownTaggedFields().size());
            int partition = refused.getFirst().partitionIndex();
            sent.add(partition);
            response = fetch(follower, at(partition, 2));
        }
        assertEquals(Set.of(0, 1, 2), sent);
    }

    private Promise<FetchResponseData> runFetch(FetchPartition moved) {
        epoch = 0;
        var response = fetch(new TestConnection(fixture.loops.getFirst(), "CLUSTER"), moved);
        fixture.runAll();
        return response;
    }

    /// The leader would take it for another restart, and discard the durable offsets of the current incarnation.
    @Test
    void aFetchOfAnotherIncarnationIsRefused() {
        createOrders(1);
        registerFollower(BROKER_EPOCH + 1);
        var response = partitions(fetch(follower, at(0, 0))).getFirst();
        assertEquals(Errors.STALE_BROKER_EPOCH.code(), response.errorCode());
    }

    private void registerFollower(long life) {
        var incarnation = new Uuid(life, 1);
        fixture.applyRecords(
                new NodeRegistered(new Node(FOLLOWER, incarnation, Uuid.ONE_UUID, "", List.of(), NodeState.ACTIVE)));
    }

    @Test
    void aFetchIsRefusedIfTheFollowerRestartedWhileItWaitedForTheDisk() {
        createOrders(1, "segment.bytes", "1048576");
        fixture.append(0, ANY * 3 / 4, ANY * 3 / 4);
        registerFollower(BROKER_EPOCH);
        var response = fetch(follower, at(0, 0));
        fixture.runLoops();
        assertFalse(response.isDone());
        registerFollower(BROKER_EPOCH + 1);
        fixture.runAll();
        assertEquals(
                Errors.STALE_BROKER_EPOCH.code(),
                partitions(response).getFirst().errorCode());
    }

    @Test
    void onlyFollowersReadUncommittedRecords() {
        createOrders(1);
        fixture.append(0, 100);
        var found = partitions(fetch(follower, at(0, 0))).getFirst();
        assertEquals(fixture.batch(100).remaining(), bytes(found));
        assertEquals(0, found.highWatermark());

        epoch = 0;
        var client = fetch(new TestConnection(fixture.loops.getFirst()), at(0, 0));
        assertFalse(client.isDone(), "although it sends a replica id");
        reportDurableOffset(0, 1);
        assertEquals(fixture.batch(100).remaining(), bytes(partitions(client).getFirst()));
    }

    @Test
    void aNewPartitionIsAnsweredImmediatelyAndLaterFetchesWait() {
        createOrders(3);
        var first = fetch(follower, at(0, 0), at(1, 0), at(2, 0));
        fixture.runAll();
        assertEquals(3, partitions(first).size(), "each partition is confirmed once");

        var second = fetch(follower);
        fixture.runAll();
        assertFalse(second.isDone());
        fixture.append(1, 100);
        var news = partitions(second);
        assertEquals(1, news.size());
        assertEquals(1, news.getFirst().partitionIndex());
        assertTrue(bytes(news.getFirst()) > 0);

        var third = fetch(follower, at(1, 1));
        fixture.advanceTime(A_MINUTE);
        assertEquals(List.of(), partitions(third));
    }

    /// The leader has lost its followers' durable offsets, which they only report again after they start over.
    @Test
    void aFollowerStartsOverWhenTheLeadersLogIsReopened() {
        createOrders(2);
        fetch(follower, at(1, 0));
        fixture.runAll();
        var waiting = fetch(follower);
        fixture.runAll();
        var before = fixture.orders(1);
        fixture.disk.isFull = true;
        before.append(fixture.batch(100), (short) 1, () -> {});
        fixture.runLoops();
        fixture.disk.isFull = false;
        fixture.runAll();
        assertNotSame(before, fixture.orders(1));
        assertEquals(
                Errors.NOT_LEADER_OR_FOLLOWER.code(),
                partitions(waiting).getFirst().errorCode());
        epoch = 0;
        var anew = fetch(follower, at(1, 0));
        fixture.runAll();
        assertEquals(Errors.NONE.code(), partitions(anew).getFirst().errorCode());
    }

    /// If nothing is written to that partition again, its listener is never notified.
    @Test
    void recordsThatDidNotFitComeWithTheNextResponse() {
        createOrders(3);
        fixture.append(0, ANY * 3 / 4);
        fixture.append(2, ANY * 3 / 4);
        var first = partitions(fetch(follower, at(0, 0), at(2, 0)));
        assertEquals(
                List.of(0, 2), first.stream().map(PartitionData::partitionIndex).toList());
        assertTrue(bytes(first.getFirst()) > 0);
        assertEquals(0, bytes(first.getLast()));

        var second = partitions(fetch(follower, at(0, 1)));
        assertEquals(
                List.of(2), second.stream().map(PartitionData::partitionIndex).toList());
        assertTrue(bytes(second.getFirst()) > 0);
    }

    @Test
    void aNewHighWatermarkIsSentSoonEvenWithoutNewRecords() {
        createOrders(1);
        fixture.append(0, 100);
        bytes(partitions(fetch(follower, at(0, 0))).getFirst());
        var next = fetch(follower, at(0, 1));
        fixture.runAll();
        reportDurableOffset(0, 1);
        assertEquals(1, fixture.orders(0).highWatermark());
        assertFalse(next.isDone(), "a new high watermark is not sent immediately");
        fixture.advanceTime(25);
        assertEquals(1, partitions(next).getFirst().highWatermark());
    }

    @Test
    void aDivergingFollowerGetsTheDivergingEpoch() {
        createOrders(1);
        fixture.append(0, 100);
        var ahead = partitions(fetch(follower, at(0, 3))).getFirst();
        assertEquals(1, ahead.divergingEpoch().epoch());
        assertEquals(1, ahead.divergingEpoch().endOffset());

        var late =
                partitions(fetch(follower, at(0, 0).setCurrentLeaderEpoch(0))).getFirst();
        assertEquals(Errors.FENCED_LEADER_EPOCH.code(), late.errorCode());
    }

    @Test
    void aDisconnectedFollowerLeavesNoListeners() {
        createOrders(2);
        fetch(follower, at(0, 0), at(1, 0));
        fixture.runAll();
        var waiting = fetch(follower);
        fixture.runAll();
        assertFalse(waiting.isDone());
        follower.disconnect();
        fixture.runAll();
        assertTrue(waiting.isDone());
        for (int partition = 0; partition < 2; partition++) {
            assertEquals(0, fixture.orders(partition).listenerCount());
        }
        reportDurableOffset(0, 7);
        assertEquals(0, fixture.orders(0).highWatermark(), "the follower's reports are ignored after the disconnect");
    }
}
