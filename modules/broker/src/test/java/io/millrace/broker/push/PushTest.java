package io.millrace.broker.push;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.broker.BrokerFixture;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.model.PurgePoint;
import io.millrace.model.record.RecordBatch;
import io.millrace.net.OutboundFrame;
import io.millrace.request.TestConnection;
import io.millrace.rpc.RpcCaller;
import io.millrace.rpc.replication.FetchPosition;
import io.millrace.rpc.replication.FollowerReport;
import io.millrace.rpc.replication.FollowerReport.Progress;
import io.millrace.rpc.replication.FollowerReport.Subscribe;
import io.millrace.rpc.replication.FollowerReport.Unsubscribe;
import io.millrace.rpc.replication.PushMessage;
import io.millrace.rpc.replication.PushedPartition;
import io.millrace.rpc.replication.PushedPartition.Ended;
import io.millrace.rpc.replication.PushedPartition.Records;
import io.millrace.rpc.replication.ReplicationStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Node 7 pushes to node 8. The stream is on loop 0, as are the even partitions of `orders`. The first
/// subscription to a partition has the number of that partition. Closing the fixture checks that no file is pinned
/// any more.
class PushTest {

    private static final int FOLLOWER = 8;
    private static final long BROKER_EPOCH = 99;
    private static final int MAX_BYTES = 4 << 20;

    private final BrokerFixture fixture;
    private final TestConnection connection;
    private final FollowerStream stream;

    PushTest(@TempDir Path dir) throws IOException {
        fixture = new BrokerFixture(dir, 2);
        connection = new TestConnection(fixture.loops.getFirst(), "CLUSTER");
        stream = new FollowerStream(fixture.shards, connection, FOLLOWER, BROKER_EPOCH, _ -> {});
    }

    @AfterEach
    void end() throws IOException {
        while (!connection.sentFrames.isEmpty()) nextFrame();
        fixture.close();
    }

    private void createOrders(int partitions, String... settings) {
        fixture.createOrders(partitions, settings);
        for (int partition = 0; partition < partitions; partition++) lead(partition, 1);
    }

    private void createSubscribed(int partitions) throws IOException {
        createOrders(partitions);
        for (int partition = 0; partition < partitions; partition++) {
            report(new Subscribe(partition, at(partition, 0, 1, MAX_BYTES)));
            assertEquals(withoutRecords(partition, 0, 0), nextRecords());
        }
        acknowledge(partitions);
    }

    private void lead(int partition, int epoch) {
        var both = List.of(BrokerFixture.NODE, FOLLOWER);
        var state = new PartitionState(both, both, List.of(), BrokerFixture.NODE, epoch, epoch);
        fixture.applyRecords(new PartitionChanged(BrokerFixture.ORDERS, partition, state));
    }

    private static FetchPosition at(int partition, long offset, int epoch, int maxBytes) {
        return new FetchPosition(
                new PartitionId(BrokerFixture.ORDERS, partition), offset, 0, epoch, offset == 0 ? -1 : 1, maxBytes);
    }

    private PurgePoint purgePoint(int partition) {
        return fixture.orders(partition).reader().purgePoint();
    }

    private Records<ByteBuffer> withoutRecords(int partition, long end, long highWatermark) {
        return new Records<>(partition, null, end, highWatermark, 0, purgePoint(partition));
    }

    private void report(FollowerReport.Change... changes) {
        stream.onReport(new FollowerReport(0, List.of(changes)));
        fixture.runAll();
    }

    private void acknowledge(int frames) {
        stream.onReport(new FollowerReport(frames, List.of()));
        fixture.runAll();
    }

    private List<PushedPartition<ByteBuffer>> nextFrame() throws IOException {
        var sent = new ByteArrayOutputStream();
        var channel = Channels.newChannel(sent);
        for (var part : connection.sentFrames.remove().parts()) {
            switch (part) {
                case OutboundFrame.Bytes(var bytes) -> channel.write(bytes);
                case OutboundFrame.FileRegion region -> {
                    while (region.remainingBytes() > 0) region.transferTo(channel);
                    region.release();
                }
            }
        }
        return PushMessage.decode(ByteBuffer.wrap(sent.toByteArray()).position(8));
    }

    private Records<ByteBuffer> nextRecords() throws IOException {
        var frame = nextFrame();
        assertEquals(1, frame.size());
        return (Records<ByteBuffer>) frame.getFirst();
    }

    private void assertNothingPushed() {
        assertEquals(0, connection.sentFrames.size());
    }

    private void assertEnded() throws IOException {
        fixture.runAll();
        assertEquals(List.of(new Ended<ByteBuffer>(0)), nextFrame());
        assertEquals(0, fixture.orders(0).listenerCount());
        fixture.advanceTime(25);
        assertNothingPushed();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void recordsOfEitherLoopArePushedOnceAndCommittedByProgress(int partition) throws IOException {
        createSubscribed(2);
        for (int offset = 0; offset < 3; offset++) {
            fixture.append(partition, 100);
            var batch = fixture.batch(100);
            new RecordBatch(batch, 0).setBaseOffsetAndEpoch(offset, 1);
            assertEquals(new Records<>(partition, batch, offset + 1, offset, 0, purgePoint(partition)), nextRecords());
            acknowledge(1);
            assertEquals(offset, fixture.orders(partition).highWatermark(), "received is not durable");
            report(new Progress(partition, offset + 1, 0));
            assertEquals(offset + 1, fixture.orders(partition).highWatermark());
            assertNothingPushed();
        }
    }

    @Test
    void aPartitionIsReadOnItsLoopAndSentOnTheLoopOfTheConnection() throws IOException {
        createOrders(2);
        fixture.runAll();
        stream.onReport(new FollowerReport(0, List.of(new Subscribe(1, at(1, 0, 1, MAX_BYTES)))));
        fixture.loops.getFirst().runTurn();
        assertEquals(0, fixture.orders(1).listenerCount());
        fixture.loops.getLast().runTurn();
        assertNothingPushed();
        fixture.loops.getFirst().runTurn();
        assertEquals(withoutRecords(1, 0, 0), nextRecords());
    }

    @Test
    void oneFrameHasAllPartitionsThatWereWrittenInAnIteration() throws IOException {
        createSubscribed(5);
        for (int partition : List.of(0, 4, 0))
            fixture.orders(partition).append(fixture.batch(100), (short) 1, () -> {});
        fixture.runLoops();
        assertEquals(
                List.of(0L, 4L),
                nextFrame().stream().map(PushedPartition::subscription).toList());
        assertNothingPushed();
    }

    @Test
    void aHighWatermarkGoesWithTheRecordsOfAnotherPartition() throws IOException {
        createSubscribed(3);
        fixture.append(0, 100);
        nextRecords();
        report(new Progress(0, 1, 0));
        fixture.append(2, 100);
        var frame = nextFrame();
        assertEquals(2, frame.size());
        assertEquals(withoutRecords(0, 1, 1), frame.getLast());
    }

    @Test
    void aHighWatermarkGetsItsOwnFrameAfter25Milliseconds() throws IOException {
        createSubscribed(1);
        fixture.append(0, 100);
        nextRecords();
        fixture.advanceTime(25);
        report(new Progress(0, 1, 0));
        fixture.advanceTime(24);
        assertNothingPushed();
        fixture.advanceTime(1);
        assertEquals(withoutRecords(0, 1, 1), nextRecords());
        assertEquals(1, fixture.orders(0).listenerCount());
        fixture.advanceTime(25);
        assertNothingPushed();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aFullWindowStopsPushesUntilAFrameIsAcknowledged(int partition) throws IOException {
        createSubscribed(2);
        int frames = Math.ceilDiv(ReplicationStream.WINDOW_BYTES, 900_000);
        for (int i = 0; i < frames; i++) {
            fixture.append(partition, 900_000);
            nextRecords();
        }
        fixture.append(partition, 100, 100);
        fixture.advanceTime(25);
        assertNothingPushed();
        acknowledge(1);
        var resumed = nextRecords();
        assertEquals(frames + 2, resumed.endOffset());
        assertEquals(frames, new RecordBatch(Objects.requireNonNull(resumed.records()), 0).baseOffset());
    }

    @Test
    void aNewLeaderEpochEndsTheSubscription() throws IOException {
        createSubscribed(1);
        lead(0, 2);
        assertEnded();
    }

    @Test
    void aDivergingFollowerGetsNothingAndCommitsNothing() throws IOException {
        createOrders(1);
        fixture.append(0, 100);
        lead(0, 2);
        fixture.append(0, 100, 100);
        report(new Subscribe(0, at(0, 2, 2, MAX_BYTES)));
        assertEnded();
        report(new Progress(0, 2, 0));
        assertEquals(0, fixture.orders(0).highWatermark());
    }

    @Test
    void aRestartOfTheFollowerEndsTheSubscription() throws IOException {
        createSubscribed(1);
        var incarnation = new Uuid(BROKER_EPOCH + 1, 1);
        fixture.applyRecords(
                new NodeRegistered(new Node(FOLLOWER, incarnation, Uuid.ONE_UUID, "", List.of(), NodeState.ACTIVE)));
        fixture.append(0, 100);
        assertEnded();
    }

    @Test
    void aReopenedLogEndsTheSubscription() throws IOException {
        createSubscribed(1);
        var before = fixture.orders(0);
        fixture.disk.isFull = true;
        before.append(fixture.batch(100), (short) 1, () -> {});
        fixture.runLoops();
        fixture.disk.isFull = false;
        assertEnded();
        assertNotSame(before, fixture.orders(0));
    }

    @Test
    void aColdReadEndsTheSubscription() throws IOException {
        createOrders(1, "segment.bytes", "1048576");
        fixture.append(0, 800_000, 800_000);
        report(new Subscribe(0, at(0, 0, 1, MAX_BYTES)));
        assertEnded();
    }

    @Test
    void aReadThatIsCutOffEndsTheSubscription() throws IOException {
        createOrders(1);
        fixture.append(0, 100, 100);
        report(new Subscribe(0, at(0, 0, 1, 2 * fixture.batch(100).remaining() - 1)));
        assertEnded();
    }

    @Test
    void aSubscriptionToAnUnknownPartitionEnds() throws IOException {
        createOrders(1);
        report(new Subscribe(0, at(5, 0, 1, MAX_BYTES)));
        assertEnded();
    }

    @Test
    void progressOfAnOldEpochOrSubscriptionCommitsNothing() throws IOException {
        createSubscribed(1);
        fixture.append(0, 100);
        nextRecords();
        lead(0, 2);
        report(new Progress(0, 1, 0));
        assertEnded();
        report(new Subscribe(1, at(0, 1, 2, MAX_BYTES)));
        report(new Progress(0, 1, 0));
        assertEquals(0, fixture.orders(0).highWatermark());
        report(new Unsubscribe(0), new Progress(1, 1, 0));
        assertEquals(1, fixture.orders(0).highWatermark());
    }

    @Test
    void aDeletionIsPushedAndCompletesWithTheFollowersLogStart() throws IOException {
        createSubscribed(1);
        fixture.append(0, 100, 100);
        nextRecords();
        nextRecords();
        report(new Progress(0, 2, 0));
        var deletions = fixture.orders(0).deletions();
        deletions.deleteBefore(1);
        var deleted = deletions.whenDeletedOnReplicas(1, 60_000);
        fixture.files.endDelays();
        fixture.runAll();
        assertEquals(1, nextRecords().logStartOffset());
        assertFalse(deleted.isDone());
        report(new Progress(0, -1, 1));
        assertEquals(Errors.NONE, deleted.value());
    }

    @Test
    void nothingIsPushedAfterUnsubscribing() throws IOException {
        createSubscribed(1);
        report(new Unsubscribe(0));
        fixture.append(0, 100);
        assertNothingPushed();
    }

    @Test
    void aClosedStreamLeavesNoListeners() throws IOException {
        createSubscribed(2);
        for (int partition = 0; partition < 2; partition++) {
            fixture.append(partition, 100);
            nextRecords();
            report(new Progress(partition, 1, 0));
        }
        stream.close();
        fixture.runAll();
        fixture.advanceTime(25);
        for (int partition = 0; partition < 2; partition++)
            assertEquals(0, fixture.orders(partition).listenerCount());
        assertNothingPushed();
    }

    @Test
    void reportsThatContradictTheStreamAreRefused() throws IOException {
        createSubscribed(1);
        assertThrows(IllegalArgumentException.class, () -> acknowledge(1));
        for (var change : List.of(new Progress(5, 0, 0), new Unsubscribe(5), new Subscribe(0, at(0, 0, 1, MAX_BYTES))))
            assertThrows(IllegalArgumentException.class, () -> report(change));
    }

    @Test
    void aStreamBeginsWithAHeartbeatThatHasABrokerEpoch() {
        var handler = new PushHandler(fixture.shards, fixture.metrics);
        var caller = new RpcCaller(FOLLOWER, connection);
        var body = ByteBuffer.allocate(4);
        assertThrows(IllegalArgumentException.class, () -> handler.onHeartbeat(caller, body));
        assertThrows(IllegalArgumentException.class, () -> handler.onReport(caller, body));
    }
}
