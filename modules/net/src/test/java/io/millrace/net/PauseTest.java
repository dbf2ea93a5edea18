package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class PauseTest {

    private static final long HOUR_NS = Duration.ofHours(1).toNanos();
    private static final NetLimits LIMITS = new TestLimits()
            .requests(NetLimits.MIN_REQUEST_BYTES_TOTAL)
            .deadlines(Duration.ofSeconds(10), Duration.ofSeconds(30))
            .build();

    private final TestClock clock = new TestClock();
    private final Queue<Integer> handled = new ConcurrentLinkedQueue<>();

    /// After request 1 the client has to pause.
    private Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
        int number = frame.bytes().getInt(0);
        handled.add(number);
        if (number == 1) {
            connection.pauseRequests(HOUR_NS);
            connection.pauseRequests(1);
        }
        return TestServer.echo(frame);
    }

    /// The request is handled at last, although the client is still above its quota and the connection was idle.
    @Test
    void aRequestWaitsDuringAPauseButNotUntilItsClientGivesUp() throws Exception {
        try (var server = new TestServer(1, LIMITS, clock, this::onFrame);
                var paused = server.connect();
                var other = server.connect()) {
            paused.send(1);
            assertEquals(1, paused.receiveNumber());
            paused.send(2);
            for (int number = 3; number < 6; number++) {
                clock.advanceMs(6_000);
                server.runIterations();
                other.send(number);
                assertEquals(number, other.receiveNumber());
            }
            assertEquals(List.of(1, 3, 4, 5), List.copyOf(handled));
            clock.advanceMs(2_000);
            server.runIterations();
            assertEquals(2, paused.receiveNumber());
        }
    }

    /// They would take memory from all other connections, also from those between nodes.
    @Test
    void requestsThatAreReceivedInPartAreHandledDuringAPause() throws Exception {
        var large = ByteBuffer.allocate(400_000).putInt(0, 7).array();
        try (var server = new TestServer(1, LIMITS, clock, this::onFrame)) {
            var peers = new ArrayList<TestServer.Peer>();
            for (int i = 0; i < 20; i++) {
                var peer = server.connect();
                peers.add(peer);
                peer.out.write(ByteBuffer.allocate(200_000)
                        .putInt(4)
                        .putInt(1)
                        .putInt(large.length)
                        .put(large, 0, 200_000 - 12)
                        .array());
                assertEquals(1, peer.receiveNumber());
            }
            for (var peer : peers) {
                peer.out.write(large, 200_000 - 12, large.length - 200_000 + 12);
                peer.send(2);
            }
            for (var peer : peers) assertArrayEquals(large, peer.receive());
            server.runIterations();
            assertEquals(20 * Integer.BYTES, server.requestMemory(), "the sizes of the next requests");
            for (var peer : peers) peer.close();
        }
    }

    @Test
    void aClientMayDisconnectDuringAPause() throws IOException {
        try (var server = new TestServer(1, LIMITS, clock, this::onFrame)) {
            try (var paused = server.connect()) {
                paused.send(1);
                assertEquals(1, paused.receiveNumber());
            }
            TestServer.await("the end of the connection", () -> server.open() == 0);
        }
    }
}
