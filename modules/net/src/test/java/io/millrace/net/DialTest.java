package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.net.DialHandler.EndReason;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Outbound connections.
class DialTest {

    /// Holds a port without listening, so that no other test gets it.
    @AutoClose
    private final Socket portHolder = new Socket();

    @Test
    void framesAreSentInBothDirections() throws Exception {
        long seed = System.nanoTime();
        System.out.println("seed " + seed);
        var random = new Random(seed);
        try (var server = new TestServer(2, TestLimits.wide(), (_, frame) -> TestServer.echo(frame))) {
            var caller = TestClient.dial(server.loops, 1, server.listener.address());
            TestServer.await("the connection", caller::isOpen);
            var frames = new ArrayList<byte[]>();
            for (int i = 0; i < 200; i++) {
                var frame = new byte[20 + random.nextInt(1 << random.nextInt(21))];
                random.nextBytes(frame);
                frames.add(frame);
                caller.send(frame);
            }
            TestServer.await("all responses", () -> caller.received.size() == frames.size());
            for (var frame : frames) assertArrayEquals(frame, caller.received.remove());
            TestServer.await("all memory is free", () -> server.requestMemory() == 0);

            caller.onConnection(connection -> connection.close("the test is done"));
            TestServer.await("the end", () -> caller.ends.size() == 1 && server.open() == 0);
            assertEquals(EndReason.CLOSED, caller.ends.element());
            assertEquals(1, dialled(server, "opened"));
        }
    }

    /// Neither side may wait for the other to read first.
    @Test
    void aFloodInBothDirectionsDrains() throws Exception {
        var limits = new TestLimits().responses(50_000).inFlight(4).build();
        try (var server = new TestServer(2, limits, (_, frame) -> TestServer.echo(frame))) {
            var caller = TestClient.dial(server.loops, 0, server.listener.address());
            TestServer.await("the connection", caller::isOpen);
            int count = 400;
            for (int i = 0; i < count; i++) caller.send(new byte[100_000]);
            TestServer.await("all responses", () -> caller.received.size() == count);
            var unsent = new AtomicReference<>(-1L);
            caller.onConnection(connection -> unsent.set(connection.unsentBytes()));
            TestServer.await("nothing waits", () -> unsent.get() == 0);
        }
    }

    @Test
    void aPortWithoutListenerRefuses() throws Exception {
        try (var server = new TestServer(1, TestLimits.wide(), (_, frame) -> TestServer.echo(frame))) {
            var unused = freeAddress();
            for (int i = 0; i < 20; i++) {
                var caller = TestClient.dial(server.loops, 0, unused);
                TestServer.await("the refusal", () -> caller.ends.size() == 1);
                assertEquals(EndReason.REFUSED, caller.ends.element());
                assertEquals(0, caller.opened.get());
            }
            assertEquals(20, dialled(server, "refused"));
        }
    }

    @Test
    void anUnresponsiveHostIsUnreachableAfterTheTimeout() throws Exception {
        var clock = new TestClock();
        try (var unresponsive = new UnresponsiveServer();
                var server = new TestServer(1, TestLimits.wide(), clock, (_, frame) -> TestServer.echo(frame))) {
            var callers = unresponsive.callers(server);
            clock.advanceMs(TestClient.LIMIT.toMillis() - 1);
            server.runIterations();
            assertTrue(callers.stream().allMatch(caller -> caller.ends.isEmpty()));
            clock.advanceMs(1);
            TestServer.await("their ends", () -> callers.stream().allMatch(caller -> caller.ends.size() == 1));
            for (var caller : callers) assertEquals(EndReason.UNREACHABLE, caller.ends.element());
        }
    }

    @Test
    void aConnectionCanBeClosedWhileConnecting() throws Exception {
        try (var unresponsive = new UnresponsiveServer();
                var server = new TestServer(1, TestLimits.wide(), (_, frame) -> TestServer.echo(frame))) {
            var callers = unresponsive.callers(server);
            for (var caller : callers) {
                caller.onConnection(connection -> connection.close("the test does not want it"));
                caller.onConnection(connection -> connection.close("nor twice"));
            }
            TestServer.await("their ends", () -> callers.stream().noneMatch(caller -> caller.ends.isEmpty()));
            server.runIterations();
            for (var caller : callers) assertEquals(List.of(EndReason.CLOSED), List.copyOf(caller.ends));
        }
    }

    @Test
    void theHandlerIsNotifiedWhenTheLoopsClose() throws Exception {
        try (var unresponsive = new UnresponsiveServer();
                var other = new TestServer(1, TestLimits.wide(), (_, frame) -> TestServer.echo(frame))) {
            var server = new TestServer(2, TestLimits.wide(), (_, frame) -> TestServer.echo(frame));
            var callers = unresponsive.callers(server);
            var open = TestClient.dial(server.loops, 1, other.listener.address());
            TestServer.await("the connection", open::isOpen);
            var refused = new AtomicReference<Throwable>();
            var loop = server.loops.get(1);
            loop.execute(() -> open.endListener = () -> refused.set(assertThrows(
                    RejectedExecutionException.class,
                    () -> server.loops.dial(other.listener.address(), "test", loop, TestClient.LIMIT, open))));
            server.loops.close();

            for (var caller : callers) assertEquals(List.of(EndReason.CLOSED), List.copyOf(caller.ends));
            assertEquals(List.of(EndReason.CLOSED), List.copyOf(open.ends));
            assertNotNull(refused.get());
            TestServer.await("the other end", () -> other.open() == 0);
        }
    }

    @Test
    void requestsWithoutResponseDoNotWaitForOthers() throws Exception {
        Queue<Promise<OutboundFrame>> open = new ConcurrentLinkedQueue<>();
        var seen = new ConcurrentLinkedQueue<Integer>();
        try (var server = new TestServer(1, new TestLimits().inFlight(3).build(), (_, frame) -> {
                    int number = frame.bytes().getInt();
                    frame.release();
                    seen.add(number);
                    if (number != 0) return Promise.completed(OutboundFrame.NONE);
                    var promise = new Promise<OutboundFrame>();
                    open.add(promise);
                    return promise;
                });
                var peer = server.connect()) {
            peer.send(0);
            for (int i = 1; i <= 100; i++) peer.send(i);
            TestServer.await("all of them, before the first response", () -> seen.size() == 101);
            server.loops.get(0).execute(() -> open.remove().complete(TestServer.response(7)));
            assertEquals(7, peer.receiveNumber());
        }
    }

    @Test
    void anOversizedFrameClosesTheConnectionOnEitherSide() throws Exception {
        var limits = new TestLimits().frame(1000).build();
        try (var server = new TestServer(1, limits, (connection, frame) -> {
            connection.setMaxFrameBytes(100);
            return TestServer.echo(frame);
        })) {
            var caller = TestClient.dial(server.loops, 0, server.listener.address());
            TestServer.await("the connection", caller::isOpen);
            caller.send(new byte[1000]);
            TestServer.await("the response", () -> caller.received.size() == 1);
            caller.send(new byte[100]);
            TestServer.await("the response", () -> caller.received.size() == 2);
            caller.send(new byte[101]);
            TestServer.await("the end", () -> caller.ends.size() == 1);
            assertEquals(1, server.closedFor(CloseReason.FRAME_SIZE));

            var other = TestClient.dial(server.loops, 0, server.listener.address());
            TestServer.await("the connection", other::isOpen);
            other.onConnection(connection -> connection.setMaxFrameBytes(49));
            other.send(new byte[50]);
            TestServer.await("the end", () -> other.ends.size() == 1);
            assertEquals(2, server.closedFor(CloseReason.FRAME_SIZE));
            assertEquals(0, server.requestMemory());
        }
    }

    @Test
    void anExceptionOfTheHandlerClosesItsConnectionOnly() throws Exception {
        try (var server = new TestServer(1, TestLimits.wide(), (_, frame) -> TestServer.echo(frame))) {
            var failing = TestClient.dial(server.loops, 0, server.listener.address());
            var other = TestClient.dial(server.loops, 0, server.listener.address());
            TestServer.await("the connections", () -> failing.isOpen() && other.isOpen());
            failing.send(new byte[13]);
            TestServer.await("the end", () -> failing.ends.size() == 1);
            other.send(new byte[14]);
            TestServer.await("the response", () -> other.received.size() == 1);
            assertEquals(1, server.closedFor(CloseReason.FAILURE));
        }
    }

    /// Only the accepting side has an idle timeout.
    @Test
    void anIdleOutboundConnectionIsKept() throws Exception {
        var limits = new TestLimits()
                .deadlines(Duration.ofSeconds(60), Duration.ofHours(10))
                .build();
        var clock = new TestClock();
        try (var patient = new TestServer(1, TestLimits.wide(), (_, frame) -> TestServer.echo(frame));
                var server = new TestServer(1, limits, clock, (_, frame) -> TestServer.echo(frame))) {
            var caller = TestClient.dial(server.loops, 0, patient.listener.address());
            TestServer.await("the connection", caller::isOpen);
            for (int i = 0; i < 10; i++) {
                clock.advanceMs(20_000);
                server.runIterations();
            }
            caller.send(new byte[5]);
            TestServer.await("the response", () -> caller.received.size() == 1);
            assertTrue(caller.isOpen());
        }
    }

    @Test
    void dialRequiresTheLoopAndAResolvedAddress() throws Exception {
        try (var server = new TestServer(1, TestLimits.wide(), (_, frame) -> TestServer.echo(frame))) {
            var caller = TestClient.dial(server.loops, 0, freeAddress());
            var loop = server.loops.get(0);
            assertThrows(
                    IllegalArgumentException.class,
                    () -> server.loops.dial(server.listener.address(), "test", loop, TestClient.LIMIT, caller));
            var unknown = InetSocketAddress.createUnresolved("localhost", 1);
            assertThrows(
                    IllegalArgumentException.class,
                    () -> server.loops.dial(unknown, "test", loop, TestClient.LIMIT, caller));
        }
    }

    private static long dialled(TestServer server, String outcome) {
        return server.metrics.value("millrace_connections_dialled_total", "purpose", "test", "outcome", outcome);
    }

    /// A loopback address without a listener.
    private InetSocketAddress freeAddress() throws IOException {
        portHolder.bind(TestServer.ANY);
        return (InetSocketAddress) portHolder.getLocalSocketAddress();
    }

    /// A server that accepts a few connections and does not respond to further ones, like a host that is down.
    private static final class UnresponsiveServer implements AutoCloseable {

        private final ServerSocket socket = new ServerSocket(0, 1, TestServer.ANY.getAddress());

        UnresponsiveServer() throws IOException {}

        /// Connections that get no response.
        List<TestClient> callers(TestServer server) throws InterruptedException {
            var callers = new ArrayList<TestClient>();
            var to = (InetSocketAddress) socket.getLocalSocketAddress();
            for (int i = 0; i < 10; i++) callers.add(TestClient.dial(server.loops, 0, to));
            TestServer.await("the few", () -> callers.stream().anyMatch(caller -> caller.opened.get() > 0));
            for (int i = 0; i < 20; i++) server.runIterations();
            callers.removeIf(caller -> caller.opened.get() > 0);
            assertTrue(!callers.isEmpty(), "the system accepts any number of connections");
            return callers;
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
