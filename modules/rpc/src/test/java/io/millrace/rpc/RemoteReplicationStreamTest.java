package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Promise;
import io.millrace.model.PurgePoint;
import io.millrace.net.Connection;
import io.millrace.net.OutboundFrame;
import io.millrace.rpc.replication.FollowerReport;
import io.millrace.rpc.replication.PushMessage;
import io.millrace.rpc.replication.PushedPartition;
import io.millrace.rpc.replication.RemoteReplicationStream;
import io.millrace.rpc.replication.ReplicationStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Node 1 has opened a stream to node 2, over a socket.
class RemoteReplicationStreamTest {

    private static final long BROKER_EPOCH = 4711;
    private static final int QUARTER_BYTES = ReplicationStream.WINDOW_BYTES / 4;

    private enum Event {
        HEARTBEAT,
        PUSHED,
        LOST
    }

    private record Heartbeat(Connection connection, long brokerEpoch) {}

    private final TestNode.ManualClock clock = new TestNode.ManualClock();
    private final TestNode follower = new TestNode(1, clock);
    private final TestNode leader = new TestNode(2);
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final Queue<Heartbeat> heartbeats = new ConcurrentLinkedQueue<>();
    private final Queue<FollowerReport> reports = new ConcurrentLinkedQueue<>();
    private final AtomicInteger closedConnections = new AtomicInteger();
    private final ReplicationStream stream =
            new RemoteReplicationStream(follower.channelTo(leader), BROKER_EPOCH, new Recorder());

    private final class Recorder implements ReplicationStream.Listener {
        @Override
        public void onHeartbeat() {
            events.add(Event.HEARTBEAT);
        }

        @Override
        public void onPushed(List<PushedPartition<ByteBuffer>> partitions) {
            events.add(Event.PUSHED);
        }

        @Override
        public void onLost(String reason) {
            events.add(Event.LOST);
        }
    }

    @BeforeEach
    void open() throws InterruptedException {
        leader.server.registerHandler(PeerApi.STREAM_HEARTBEAT, (caller, body) -> {
            if (heartbeats.isEmpty()) caller.addCloseListener(closedConnections::incrementAndGet);
            heartbeats.add(new Heartbeat(caller.connection(), body.getLong()));
            return Promise.completed(ByteBuffer.allocate(0));
        });
        leader.server.registerHandler(PeerApi.STREAM_REPORT, (_, body) -> {
            reports.add(FollowerReport.decode(body));
            return Promise.completed(ByteBuffer.allocate(0));
        });
        roundTrip();
    }

    @AfterEach
    void close() {
        follower.stop();
        leader.stop();
    }

    private void expect(Event event) throws InterruptedException {
        assertEquals(event, events.poll(20, TimeUnit.SECONDS));
    }

    /// Afterwards the leader has all earlier reports.
    private void roundTrip() throws InterruptedException {
        follower.loop().execute(stream::sendHeartbeat);
        expect(Event.HEARTBEAT);
    }

    private void send(OutboundFrame frame) {
        var connection = heartbeats.element().connection();
        connection.loop().execute(() -> connection.send(frame));
    }

    private void push(int frames, int recordBytes) throws InterruptedException {
        for (int i = 0; i < frames; i++) {
            var records = new MemoryRegion(ByteBuffer.allocate(recordBytes));
            send(PushMessage.encode(List.of(
                    new PushedPartition.Records<OutboundFrame.FileRegion>(0, records, 1, 0, 0, PurgePoint.NONE))));
        }
        for (int i = 0; i < frames; i++) expect(Event.PUSHED);
        roundTrip();
    }

    private void sendUnansweredHeartbeat() throws InterruptedException {
        leader.server.registerHandler(PeerApi.STREAM_HEARTBEAT, (_, _) -> new Promise<>());
        follower.loop().execute(stream::sendHeartbeat);
        follower.runIterations();
    }

    private void assertClosedWithoutFurtherEvents() throws InterruptedException {
        TestNode.await("the end of the connection", () -> closedConnections.get() == 1);
        follower.runIterations();
        assertEquals(List.of(), List.copyOf(events));
        assertEquals(0, follower.heldBytes());
    }

    @Test
    void aHeartbeatHasTheBrokerEpoch() {
        assertEquals(BROKER_EPOCH, heartbeats.element().brokerEpoch());
    }

    @Test
    void aReportAcknowledgesTheFramesSinceTheLastReport() throws InterruptedException {
        List<FollowerReport.Change> changes = List.of(new FollowerReport.Progress(0, 1, 0));
        push(3, 100);
        for (int i = 0; i < 2; i++) follower.loop().execute(() -> stream.report(changes));
        roundTrip();
        assertEquals(List.of(new FollowerReport(3, changes), new FollowerReport(0, changes)), List.copyOf(reports));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, QUARTER_BYTES / 2})
    void aQuarterOfTheWindowIsAcknowledgedWithoutDurableOffsets(int recordBytes) throws InterruptedException {
        int frames = QUARTER_BYTES / PushMessage.windowBytes(recordBytes);
        push(frames - 1, recordBytes);
        assertEquals(List.of(), List.copyOf(reports));
        push(2, recordBytes);
        assertEquals(List.of(new FollowerReport(frames, List.of())), List.copyOf(reports));
    }

    @Test
    void aStreamIsLostOnceAlthoughItsHeartbeatFailsToo() throws InterruptedException {
        sendUnansweredHeartbeat();
        heartbeats.element().connection().close("asked by the test");
        expect(Event.LOST);
        assertClosedWithoutFurtherEvents();
    }

    @Test
    void aStreamIsLostWhenAHeartbeatTimesOut() throws InterruptedException {
        sendUnansweredHeartbeat();
        clock.advance(Duration.ofSeconds(31));
        follower.runIterations();
        expect(Event.LOST);
        assertClosedWithoutFurtherEvents();
    }

    @Test
    void nothingIsReceivedAfterAMalformedFrame() throws InterruptedException {
        var malformedAndValid = ByteBuffer.allocate(24);
        malformedAndValid.asIntBuffer().put(new int[] {8, -1, 1}).put(new int[] {8, -1, 0});
        send(OutboundFrame.of(malformedAndValid));
        expect(Event.LOST);
        assertClosedWithoutFurtherEvents();
    }

    @Test
    void aLostStreamNeverReconnects() throws Exception {
        heartbeats.element().connection().close("asked by the test");
        expect(Event.LOST);
        follower.loop().execute(stream::sendHeartbeat);
        follower.loop().execute(() -> stream.report(List.of()));
        assertEquals("later", TestNode.responseText(TestNode.send(follower.channelTo(leader), "later")));
        leader.runIterations();
        assertClosedWithoutFurtherEvents();
        assertEquals(2, leader.authenticated.size(), "the stream, and the later channel");
        assertEquals(1, heartbeats.size());
    }

    @Test
    void closingDoesNotCallTheListener() throws InterruptedException {
        sendUnansweredHeartbeat();
        follower.loop().execute(stream::close);
        assertClosedWithoutFurtherEvents();
    }
}
