package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class EventLoopGroupTest {

    @Test
    void connectionsAreDistributedOverAllLoops() throws IOException {
        Set<Integer> seen = ConcurrentHashMap.newKeySet();
        try (var server = new TestServer(3, TestLimits.wide(), (connection, frame) -> {
            assertTrue(connection.loop().inEventLoop());
            assertEquals("test", connection.listenerName());
            seen.add(connection.loop().index());
            return TestServer.echo(frame);
        })) {
            var peers = new ArrayList<TestServer.Peer>();
            for (int i = 0; i < 60; i++) {
                var peer = server.connect();
                peers.add(peer);
                peer.send(i);
            }
            for (int i = 0; i < 60; i++) assertEquals(i, peers.get(i).receiveNumber());
            assertEquals(Set.of(0, 1, 2), seen);
            assertEquals(60, server.open());
            for (var peer : peers) peer.close();
            TestServer.await("all are gone", () -> server.open() == 0 && server.closed.size() == 60);
            assertEquals(60, new HashSet<>(server.closed).size());
        }
    }

    /// A request may wait for another loop than that of its connection, so all clients are disconnected.
    @Test
    void clientsNeedNotWaitForABlockedLoop() throws IOException {
        var resume = new CountDownLatch(1);
        try (var server = new TestServer(2, TestLimits.wide(), (_, frame) -> TestServer.echo(frame));
                var first = server.connect();
                var second = server.connect()) {
            for (var peer : List.of(first, second)) {
                peer.send(7);
                assertEquals(7, peer.receiveNumber());
            }
            assertFalse(server.loops.disconnectIfBlocked(Duration.ofSeconds(30)));
            server.loops.get(1).execute(() -> awaitUninterruptibly(resume));
            TestServer.await("the loop is blocked", () -> server.loops.disconnectIfBlocked(Duration.ofMillis(50)));
            for (var peer : List.of(first, second)) assertThrows(EOFException.class, peer::receiveNumber);
            try (var late = server.connect()) {
                assertThrows(EOFException.class, late::receiveNumber);
            }
            resume.countDown();
            assertFalse(server.loops.disconnectIfBlocked(Duration.ofSeconds(30)));
            try (var next = server.connect()) {
                next.send(8);
                assertEquals(8, next.receiveNumber());
            }
        }
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void tasksFromOneLoopRunInOrderOnAnother() throws InterruptedException {
        int each = 20_000;
        try (var loops = EventLoopGroup.start(3, TestClock.REAL, TestLimits.wide(), Metrics.NONE)) {
            var wrong = new AtomicInteger();
            var done = new CountDownLatch(6);
            for (int from = 0; from < 3; from++) {
                for (int to = 0; to < 3; to++) {
                    if (from == to) continue;
                    var target = loops.get(to);
                    int[] next = {0};
                    loops.get(from).execute(() -> {
                        for (int i = 0; i < each; i++) {
                            int number = i;
                            target.execute(() -> {
                                if (next[0]++ != number || !target.inEventLoop()) wrong.incrementAndGet();
                                if (number == each - 1) done.countDown();
                            });
                        }
                    });
                }
            }
            assertTrue(done.await(30, TimeUnit.SECONDS));
            assertEquals(0, wrong.get());
        }
    }

    @Test
    void timersRunOnTheLoopWhenDue() throws InterruptedException {
        var clock = new TestClock();
        try (var server = new TestServer(1, TestLimits.wide(), clock, (_, frame) -> TestServer.echo(frame))) {
            var loop = server.loops.get(0);
            var order = new ConcurrentLinkedQueue<Integer>();
            loop.execute(() -> {
                for (int ms : new int[] {30, 10, 20}) loop.schedule(ms * 1_000_000L, () -> order.add(ms));
                loop.schedule(15_000_000, () -> order.add(-1)).cancel();
            });
            server.runIterations();
            clock.advanceMs(29);
            server.runIterations();
            assertEquals(List.of(10, 20), List.copyOf(order));
            clock.advanceMs(1);
            TestServer.await("the last timer, without a wake-up", () -> order.contains(30));
            assertEquals(List.of(10, 20, 30), List.copyOf(order));
        }
    }

    @Test
    void aClosedListenerReleasesItsPortAndClosesItsConnections() throws IOException {
        try (var server = new TestServer(2, TestLimits.wide(), (_, frame) -> TestServer.echo(frame));
                var peer = server.connect();
                var other = server.connect()) {
            for (var each : new TestServer.Peer[] {peer, other}) {
                each.send(1);
                assertEquals(1, each.receiveNumber());
            }
            var address = server.listener.address();
            server.listener.close();
            server.listener.close();
            assertEquals(2, server.closed.size());
            assertTrue(peer.isEnded());
            assertTrue(other.isEnded());
            assertThrows(IOException.class, () -> new TestServer.Peer(address, 0).close());
            try (var next = server.loops.listen(address, "next", new Silent())) {
                assertEquals(address, next.address());
                new TestServer.Peer(address, 0).close();
            }
        }
    }

    @Test
    void listeningOnAPortInUseFails() throws IOException {
        try (var server = new TestServer(1, TestLimits.wide(), (_, frame) -> TestServer.echo(frame))) {
            assertThrows(
                    java.net.BindException.class,
                    () -> server.loops.listen(server.listener.address(), "other", new Silent()));
        }
    }

    @Test
    void closeUnderLoadReleasesEverything() throws Exception {
        for (int round = 0; round < 5; round++) {

            Queue<Runnable> late = new ConcurrentLinkedQueue<>();
            var frames = new AtomicInteger();
            var server = new TestServer(2, TestLimits.wide(), (connection, frame) -> {
                frames.incrementAndGet();
                var promise = new Promise<OutboundFrame>();
                late.add(() -> {
                    frame.release();
                    connection.loop().execute(() -> promise.complete(TestServer.response(1)));
                });
                return promise;
            });
            var peers = new ArrayList<TestServer.Peer>();
            for (int i = 0; i < 20; i++) {
                var peer = server.connect();
                peers.add(peer);
                peer.send(new byte[i * 5000]);
                peer.out.writeInt(1_000_000);
                peer.out.write(new byte[i * 10_000]);
            }
            TestServer.await("all frames", () -> frames.get() == 20);
            var threads = List.of(threadOf(server.loops.get(0)), threadOf(server.loops.get(1)));
            var loop = server.loops.get(1);
            var last = new AtomicInteger();
            loop.execute(() -> loop.execute(last::incrementAndGet));
            server.close();
            server.close();

            assertEquals(1, last.get());
            assertEquals(20, server.closed.size());
            assertEquals(0, server.open());
            for (var peer : peers) assertTrue(peer.isEnded());
            for (var peer : peers) peer.close();
            for (var thread : threads) assertFalse(thread.isAlive(), thread::getName);
            assertThrows(RejectedExecutionException.class, () -> loop.execute(() -> {}));
            for (var work : late) assertThrows(RejectedExecutionException.class, work::run);
            assertEquals(0, server.requestMemory());
            assertThrows(IOException.class, () -> server.loops.listen(TestServer.ANY, "late", new Silent()));
        }
    }

    @Test
    void theLoopsCannotBeClosedFromALoop() throws InterruptedException {
        try (var loops = EventLoopGroup.start(1, TestClock.REAL, TestLimits.wide(), Metrics.NONE)) {
            var refused = new CountDownLatch(1);
            loops.get(0).execute(() -> {
                assertThrows(IllegalStateException.class, loops::close);
                refused.countDown();
            });
            assertTrue(refused.await(20, TimeUnit.SECONDS));
        }
    }

    @Test
    void aListenerCanBeClosedFromALoop() throws Exception {
        try (var server = new TestServer(2, TestLimits.wide(), (_, frame) -> TestServer.echo(frame));
                var peer = server.connect()) {
            peer.send(1);
            assertEquals(1, peer.receiveNumber());
            server.loops.get(1).execute(server.listener::close);
            assertTrue(peer.isEnded());
        }
    }

    @Test
    void invalidLimitsAreRejected() {
        assertThrows(
                IllegalArgumentException.class, () -> new TestLimits().frame(0).build());
        assertThrows(
                IllegalArgumentException.class,
                () -> new TestLimits().frame(Integer.MAX_VALUE).build());
        assertThrows(
                IllegalArgumentException.class,
                () -> new TestLimits().requests(1000).build());
        assertThrows(
                IllegalArgumentException.class,
                () -> new TestLimits().inFlight(0).build());
        assertThrows(
                IllegalArgumentException.class,
                () -> EventLoopGroup.start(0, TestClock.REAL, NetLimits.defaults(), Metrics.NONE));
    }

    @Test
    void theMetricsCountTheWorkOfALoop() throws Exception {
        try (var server = new TestServer(1, TestLimits.wide(), (_, frame) -> TestServer.echo(frame));
                var peer = server.connect()) {
            peer.send(new byte[96]);
            assertEquals(96, peer.receive().length);
            server.runIterations();
            assertEquals(100, server.received());
            assertEquals(100, server.metrics.value("millrace_net_sent_bytes_total"));
            assertTrue(server.metrics.value("millrace_loop_turns_total", "loop", "0") > 0);
            assertTrue(server.metrics.value("millrace_loop_tasks_total", "loop", "0") > 0);
            long percent = server.metrics.value("millrace_loop_utilisation_percent", "loop", "0");
            assertTrue(percent >= 0 && percent <= 100);
            assertFalse(server.loops.get(0).inEventLoop());
        }
    }

    @Test
    void theMetricsTellWorkFromWaiting() throws Exception {
        var threads = ManagementFactory.getThreadMXBean();
        var clock = new TestClock();
        try (var server = new TestServer(2, TestLimits.wide(), clock, (_, frame) -> TestServer.echo(frame))) {
            server.loops.get(0).execute(() -> {
                long endNs = threads.getCurrentThreadCpuTime() + 20_000_000;
                while (threads.getCurrentThreadCpuTime() < endNs) Thread.onSpinWait();
                clock.advanceMs(30);
            });
            server.runIterations();
            assertEquals(30, longestMs(server, "", 0));
            assertTrue(longestMs(server, "_cpu", 0) >= 20);
            server.loops.get(1).execute(() -> {
                long endNs = System.nanoTime() + 100_000_000;
                while (System.nanoTime() < endNs) LockSupport.parkNanos(endNs - System.nanoTime());
                clock.advanceMs(100);
            });
            server.runIterations();

            assertEquals(100, longestMs(server, "", 1));
            assertTrue(longestMs(server, "_cpu", 1) < 50);
        }
    }

    private static long longestMs(TestServer server, String kind, int loop) {
        var name = "millrace_loop_longest_iteration" + kind + "_milliseconds";
        return server.metrics.value(name, "loop", Integer.toString(loop));
    }

    private static Thread threadOf(Loop loop) {
        return CompletableFuture.supplyAsync(Thread::currentThread, loop).join();
    }

    private static final class Silent implements FrameHandler {
        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            frame.release();
            return Promise.completed(OutboundFrame.NONE);
        }

        @Override
        public void onClosed(Connection connection) {}
    }
}
