package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// The limits on connections, requests and memory, and what happens when they are reached.
class NetLimitsTest {

    private static final Duration LONG = Duration.ofHours(1);

    private record PendingRequest(Connection connection, int number, Promise<OutboundFrame> promise) {
        void respond(OutboundFrame response) {
            connection.loop().execute(() -> promise.complete(response));
        }
    }

    private final Queue<PendingRequest> pendingRequests = new ConcurrentLinkedQueue<>();
    private final Queue<Frame> held = new ConcurrentLinkedQueue<>();

    private Promise<OutboundFrame> keepOpen(Connection connection, Frame frame) {
        var promise = new Promise<OutboundFrame>();
        int number = frame.bytes().getInt();
        frame.release();
        pendingRequests.add(new PendingRequest(connection, number, promise));
        return promise;
    }

    private Promise<OutboundFrame> hold(Connection connection, Frame frame) {
        held.add(frame);
        return Promise.completed(OutboundFrame.NONE);
    }

    @Test
    void connectionsAboveTheLimitsAreClosed() throws IOException {
        try (var server =
                new TestServer(2, new TestLimits().connections(3, 2).build(), (_, frame) -> TestServer.echo(frame))) {
            var first = server.connect();
            var second = server.connect();
            echo(first);
            echo(second);
            try (var third = server.connect()) {
                assertTrue(third.isEnded());
            }
            assertEquals(1, server.closedFor(CloseReason.TOO_MANY_FROM_ADDRESS));
            assertEquals(2, server.open());
            first.close();
            TestServer.await("one left", () -> server.open() == 1);
            try (var third = server.connect()) {
                echo(third);
            }
            second.close();
        }
        try (var server = new TestServer(
                        2, new TestLimits().connections(1, 2).build(), (_, frame) -> TestServer.echo(frame));
                var first = server.connect()) {
            echo(first);
            try (var second = server.connect()) {
                assertTrue(second.isEnded());
            }
            assertEquals(1, server.closedFor(CloseReason.TOO_MANY));
            assertEquals(2, server.metrics.value("millrace_connections_accepted_total", "listener", "test"));
            assertEquals(List.of(), List.copyOf(server.closed), "the handler never saw it");
        }
    }

    /// Else a node with few connections for clients could not have enough followers.
    @Test
    void limitsForClientsDoNotKeepNodesApart() throws IOException {
        try (var server =
                new TestServer(1, new TestLimits().connections(1, 1).build(), (_, frame) -> TestServer.echo(frame))) {
            var listener = server.loops.listen(TestServer.ANY, "nodes", new TestServer.Echo());
            try (var first = new TestServer.Peer(listener.address(), 0);
                    var second = new TestServer.Peer(listener.address(), 0)) {
                echo(first);
                echo(second);
            }
        }
    }

    @Test
    void requestsAboveTheLimitWait() throws Exception {
        try (var server = new TestServer(1, new TestLimits().inFlight(4).build(), this::keepOpen);
                var peer = server.connect()) {
            int count = 1000;
            for (int i = 0; i < count; i++) peer.send(i);
            TestServer.await("the first requests", () -> pendingRequests.size() == 4);
            server.runIterations();
            var open = new ArrayDeque<PendingRequest>();
            for (int i = 0; i < count; i++) {
                assertTrue(pendingRequests.size() + open.size() <= 4);
                TestServer.await("the next request", () -> !pendingRequests.isEmpty() || !open.isEmpty());
                for (var request = pendingRequests.poll(); request != null; request = pendingRequests.poll())
                    open.add(request);
                var next = open.remove();
                assertEquals(i, next.number());
                next.respond(TestServer.response(i));
                assertEquals(i, peer.receiveNumber());
            }
            assertEquals(0, server.requestMemory());
        }
    }

    @Test
    void theResponsesOfASlowReaderAreLimited() throws Exception {
        int share = 100_000;
        int size = 10_000;
        var made = new AtomicLong();
        try (var server = new TestServer(
                        1, new TestLimits().responses(share).inFlight(1000).build(), (_, frame) -> {
                            var response = ByteBuffer.allocate(4 + size).putInt(size);
                            response.putInt(frame.bytes().getInt()).rewind();
                            frame.release();
                            made.addAndGet(size);
                            return Promise.completed(OutboundFrame.of(response));
                        });
                var peer = new TestServer.Peer(server.listener.address(), 8 << 10)) {
            int count = 2000;
            var requests = ByteBuffer.allocate(8 * count);
            for (int i = 0; i < count; i++) requests.putInt(4).putInt(i);
            var writer = Thread.ofPlatform().start(() -> {
                try {
                    peer.out.write(requests.array());
                } catch (IOException e) {
                    throw new java.io.UncheckedIOException(e);
                }
            });
            TestServer.await("more than its share", () -> made.get() > share);
            for (int i = 0; i < 100; i++) {
                server.runIterations();
                long waiting = made.get() - server.metrics.value("millrace_net_sent_bytes_total");
                assertTrue(waiting <= share + size, () -> waiting + " bytes wait");
            }
            assertTrue(made.get() < (long) count * size, "the peer has read nothing yet");
            for (int i = 0; i < count; i++) {
                assertEquals(i, ByteBuffer.wrap(peer.receive()).getInt());
            }
            writer.join();
        }
    }

    @Test
    void onlyIdleConnectionsAreClosed() throws Exception {
        var clock = new TestClock();
        var limits = new TestLimits().deadlines(Duration.ofSeconds(60), LONG).build();
        try (var server = new TestServer(1, limits, clock, this::keepOpen);
                var idle = server.connect();
                var busy = server.connect();
                var owed = server.connect()) {
            owed.send(3);
            TestServer.await("the request", () -> pendingRequests.size() == 1);
            TestServer.await("all are there", () -> server.open() == 3);
            server.runIterations();
            for (int i = 0; i < 5; i++) {
                pass(server, clock, 20_000);
                int before = pendingRequests.size();
                busy.send(i);
                TestServer.await("the request", () -> pendingRequests.size() == before + 1);
            }
            assertTrue(idle.isEnded());
            assertEquals(1, server.closedFor(CloseReason.IDLE));
            assertEquals(2, server.open());
            pendingRequests.element().respond(TestServer.response(3));
            assertEquals(3, owed.receiveNumber());
            pass(server, clock, 20_000);
            assertEquals(2, server.open());
            for (var request : pendingRequests) {
                if (!request.promise().isDone()) request.respond(OutboundFrame.NONE);
            }
            server.runIterations();
            for (int i = 0; i < 4; i++) pass(server, clock, 20_000);
            assertTrue(owed.isEnded());
            assertTrue(busy.isEnded());
        }
    }

    @Test
    void aBlockedLoopDoesNotBlamePeersWhoseBytesItHasNotRead() throws Exception {
        var clock = new TestClock();
        var limits = new TestLimits()
                .deadlines(Duration.ofSeconds(60), Duration.ofSeconds(30))
                .build();
        try (var server = new TestServer(1, limits, clock, (_, frame) -> TestServer.echo(frame));
                var betweenFrames = server.connect();
                var withinFrame = server.connect()) {
            echo(betweenFrames);
            withinFrame.out.writeInt(4);
            TestServer.await("the size", () -> server.received() == 12);
            var blocking = new FutureTask<Void>(() -> {
                betweenFrames.send(7);
                withinFrame.out.writeInt(8);
                clock.advanceMs(61_000);
                return null;
            });
            var loop = server.loops.get(0);
            loop.execute(() -> loop.atIterationEnd(blocking));
            blocking.get();
            assertEquals(7, betweenFrames.receiveNumber());
            assertEquals(8, withinFrame.receiveNumber());
        }
    }

    @Test
    void aStalledFrameClosesItsConnection() throws Exception {
        var clock = new TestClock();
        var limits = new TestLimits().deadlines(LONG, Duration.ofSeconds(30)).build();
        try (var server = new TestServer(1, limits, clock, (_, frame) -> TestServer.echo(frame));
                var stalled = server.connect();
                var trickling = server.connect();
                var growing = server.connect()) {
            var some = new byte[5000];
            for (var peer : List.of(stalled, trickling, growing)) peer.out.writeInt(50_000);
            TestServer.await("the sizes", () -> server.received() == 12);
            for (int i = 0; i < 7; i++) {
                pass(server, clock, 7_500);
                long before = server.received();
                if (i < 3) trickling.out.write(1);
                growing.out.write(some);
                TestServer.await("some bytes", () -> server.received() >= before + some.length);
                server.runIterations();
            }
            assertTrue(stalled.isEnded());
            assertTrue(trickling.isEnded());
            assertEquals(2, server.closedFor(CloseReason.FRAME_STALLED));
            growing.out.write(new byte[15_000]);
            assertEquals(50_000, growing.receive().length);
        }
    }

    @Test
    void aPeerThatDoesNotReadItsResponsesIsDisconnected() throws Exception {
        var clock = new TestClock();
        var limits = new TestLimits().deadlines(Duration.ofSeconds(60), LONG).build();
        try (var server = new TestServer(1, limits, clock, this::keepOpen);
                var peer = new TestServer.Peer(server.listener.address(), 8 << 10)) {
            peer.send(1);
            TestServer.await("the request", () -> pendingRequests.size() == 1);
            pendingRequests.element().respond(OutboundFrame.of(ByteBuffer.allocateDirect(64 << 20)));
            TestServer.await("some is sent", () -> server.metrics.value("millrace_net_sent_bytes_total") > 0);
            for (int i = 0; i < 5; i++) pass(server, clock, 20_000);
            TestServer.await("the end", () -> server.closedFor(CloseReason.ANSWERS_STALLED) == 1);
            assertTrue(peer.isEnded());
        }
    }

    @Test
    void readingPausesWhileRequestsUseUpTheMemory() throws Exception {
        int total = 4 << 20;
        try (var server = new TestServer(2, new TestLimits().requests(total).build(), this::hold);
                var peer = server.connect();
                var other = server.connect()) {
            var frame = new byte[20_000];
            int count = 1000;
            var writers = new ArrayList<Thread>();
            for (var each : List.of(peer, other)) {
                writers.add(Thread.ofPlatform().start(() -> {
                    try {
                        for (int i = 0; i < count; i++) each.send(frame);
                    } catch (IOException e) {
                        throw new java.io.UncheckedIOException(e);
                    }
                }));
            }
            int seen = 0;
            long most = 0;
            while (seen < 2 * count) {
                TestServer.await("frames", () -> !held.isEmpty());
                server.runIterations();
                most = Math.max(most, server.requestMemory());
                for (var next = held.poll(); next != null; next = held.poll()) {
                    assertEquals(frame.length, next.bytes().remaining());
                    next.release();
                    seen++;
                }
            }
            for (var writer : writers) writer.join();
            assertTrue(most <= total + 2 * (64 << 10), "held " + most);
            assertEquals(0, server.requestMemory());
        }
    }

    @Test
    void largeFramesThatExceedTheMemoryTogetherAreAllCompleted() throws Exception {
        int total = 4 << 20;
        int size = 3 << 20;
        int count = 12;
        var limits = new TestLimits().requests(total).frame(size).build();
        var most = new AtomicLong();
        var sums = new AtomicInteger();
        try (var server = new TestServer(2, limits, (_, frame) -> {
            if (frame.bytes().remaining() == size) sums.incrementAndGet();
            return TestServer.echo(frame);
        })) {
            var peers = new ArrayList<TestServer.Peer>();
            var frame = new byte[size];
            Arrays.fill(frame, (byte) 5);
            for (int i = 0; i < count; i++) {
                var peer = server.connect();
                peers.add(peer);
                peer.out.writeInt(size);
                peer.out.write(frame, 0, size / 4);
            }
            server.runIterations();
            most.set(server.requestMemory());
            // Small requests are processed meanwhile.
            try (var small = server.connect()) {
                for (int i = 0; i < 100; i++) {
                    small.send(i);
                    assertEquals(i, small.receiveNumber());
                }
            }
            var talks = new ArrayList<Thread>();
            var done = new AtomicInteger();
            for (var peer : peers) {
                talks.add(Thread.ofPlatform().start(() -> {
                    try {
                        peer.out.write(frame, size / 4, size - size / 4);
                        assertArrayEquals(frame, peer.receive());
                        done.incrementAndGet();
                    } catch (IOException e) {
                        throw new java.io.UncheckedIOException(e);
                    }
                }));
            }
            for (var talk : talks) talk.join();
            assertEquals(count, done.get());
            assertEquals(count, sums.get());
            assertTrue(most.get() <= total + 2L * size, () -> "held " + most);
            for (var peer : peers) peer.close();
            TestServer.await("all memory is free", () -> server.requestMemory() == 0);
            assertEquals(0, server.closedFor(CloseReason.FAILURE));
        }
    }

    @Test
    void aPausedConnectionIsChargedForItsOwnBytesOnly() throws Exception {
        var clock = new TestClock();
        var limits = new TestLimits().inFlight(1).deadlines(LONG, LONG).build();
        try (var server = new TestServer(1, limits, clock, this::keepOpen);
                var peer = server.connect()) {
            for (int i = 0; i < 1000; i++) peer.send(i);
            TestServer.await("the first", () -> pendingRequests.size() == 1);
            server.runIterations();
            for (int i = 0; i < 3; i++) pass(server, clock, 6_000);
            for (int i = 0; i < 1000; i++) {
                TestServer.await("the next", () -> !pendingRequests.isEmpty());
                var next = pendingRequests.remove();
                assertEquals(i, next.number());
                next.respond(TestServer.response(i));
                assertEquals(i, peer.receiveNumber());
            }
            TestServer.await("all memory is free", () -> server.requestMemory() == 0);
        }
    }

    private static void pass(TestServer server, TestClock clock, long ms) throws InterruptedException {
        clock.advanceMs(ms);
        server.runIterations();
    }

    private static void echo(TestServer.Peer peer) throws IOException {
        try {
            peer.send(1);
            assertEquals(1, peer.receiveNumber());
        } catch (SocketException e) {
            throw new AssertionError("refused", e);
        }
    }
}
