package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.net.FairQueue.Flow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class FairQueueTest {

    private static final int BUSY_CONNECTIONS = 50;

    private final FairQueue<String> queue = new FairQueue<>();

    @Test
    void clientsTakeTurnsWithAllTheirConnections() {
        var busy = new Flow<String>(false);
        var quiet = new Flow<String>(false);
        for (int i = 0; i < 4; i++) queue.add(busy, "busy" + i);
        queue.add(quiet, "quiet");
        var order = new ArrayList<String>();
        while (!queue.isEmpty()) {
            queue.serveNext(item -> {
                order.add(item);
                return 1 << 20;
            });
        }
        assertEquals(List.of("busy0", "quiet", "busy1", "busy2", "busy3"), order);
    }

    /// One client transfers a megabyte at a time, the other much less.
    @Test
    void clientsGetTheSameNumberOfBytes() {
        var large = new Flow<String>(false);
        var small = new Flow<String>(false);
        Map<String, Long> bytes = new HashMap<>();
        for (int i = 0; i < 10_000; i++) {
            if (large.isIdle()) queue.add(large, "large");
            if (small.isIdle()) queue.add(small, "small");
            queue.serveNext(item -> {
                long transferred = item.equals("large") ? 1 << 20 : 8 << 10;
                bytes.merge(item, transferred, Long::sum);
                return transferred;
            });
        }
        double ratio = (double) bytes.getOrDefault("large", 0L) / bytes.getOrDefault("small", 1L);
        assertTrue(ratio > 0.9 && ratio < 1.1, "ratio " + ratio);
    }

    @Test
    void anIdleClientSavesUpNoTurns() {
        var busy = new Flow<String>(false);
        var late = new Flow<String>(false);
        for (int i = 0; i < 10; i++) {
            queue.add(busy, "busy");
            queue.serveNext(_ -> 1 << 20);
        }
        for (int i = 0; i < 2; i++) {
            queue.add(busy, "busy");
            queue.add(late, "late");
        }
        var order = new ArrayList<String>();
        while (!queue.isEmpty()) {
            queue.serveNext(item -> {
                order.add(item);
                return 2 << 20;
            });
        }
        assertEquals(List.of("late", "busy", "late", "busy"), order);
    }

    /// Two thirds of what a node receives are records of other leaders, if there are three replicas.
    @Test
    void replicationGetsAsMuchAsAllClientsTogether() {
        var node = new Flow<String>(true);
        var clients = new ArrayList<Flow<String>>();
        for (int i = 0; i < 50; i++) clients.add(new Flow<>(false));
        Map<String, Long> bytes = new HashMap<>();
        for (int i = 0; i < 10_000; i++) {
            if (node.isIdle()) queue.add(node, "node");
            for (var client : clients) if (client.isIdle()) queue.add(client, "client");
            queue.serveNext(item -> {
                long transferred = item.equals("node") ? 1 << 20 : 64 << 10;
                bytes.merge(item, transferred, Long::sum);
                return transferred;
            });
        }
        double ratio = (double) bytes.getOrDefault("node", 0L) / bytes.getOrDefault("client", 1L);
        assertTrue(ratio > 0.9 && ratio < 1.1, "ratio " + ratio);
    }

    /// Its other connections still get their turn.
    @Test
    void aFailedTransferEndsTheTurn() {
        var flow = new Flow<String>(false);
        queue.add(flow, "failing");
        queue.add(flow, "next");
        assertThrows(
                IllegalStateException.class,
                () -> queue.serveNext(item -> {
                    throw new IllegalStateException(item);
                }));
        queue.serveNext(item -> {
            assertEquals("next", item);
            return 1;
        });
        assertTrue(queue.isEmpty());
    }

    @Test
    void aRequestDoesNotWaitForAllConnectionsOfABusyClient() throws IOException {
        assertTrue(handledBefore(false) > BUSY_CONNECTIONS / 2, "if they belong to different clients");
        assertTrue(handledBefore(true) <= 3);
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// How many requests of busy connections are handled before one that arrives after them.
    ///
    /// @param isOneClient whether the busy connections belong to the same client
    private static int handledBefore(boolean isOneClient) throws IOException {
        Queue<Integer> handled = new ConcurrentLinkedQueue<>();
        var resume = new CountDownLatch(1);
        try (var server = new TestServer(1, TestLimits.wide(), (connection, frame) -> {
            int number = frame.bytes().getInt(0);
            connection.setClient(isOneClient && number > 0 ? "busy" : number);
            handled.add(number);
            frame.release();
            return Promise.completed(TestServer.response(number));
        })) {
            var peers = new ArrayList<TestServer.Peer>();
            for (int i = 0; i <= BUSY_CONNECTIONS; i++) {
                var peer = server.connect();
                peers.add(peer);
                peer.send(i);
                assertEquals(i, peer.receiveNumber());
            }
            handled.clear();
            var blocked = new CountDownLatch(1);
            server.loops.get(0).execute(() -> {
                blocked.countDown();
                awaitUninterruptibly(resume);
            });
            awaitUninterruptibly(blocked);
            for (int i = BUSY_CONNECTIONS; i >= 0; i--) peers.get(i).send(new byte[] {0, 0, 0, (byte) i, 0, 0});
            resume.countDown();
            for (var peer : peers) peer.receiveNumber();
            for (var peer : peers) peer.close();
        }
        return List.copyOf(handled).indexOf(0);
    }

    /// It arrives while the first of them is handled. Each takes 3 ms.
    @Test
    void aRequestDoesNotWaitForAllTheWorkOfABusyClient() throws IOException {
        var clock = new TestClock();
        var peers = new ArrayList<TestServer.Peer>();
        Queue<Integer> handled = new ConcurrentLinkedQueue<>();
        var areConnected = new AtomicBoolean();
        try (var server = new TestServer(1, TestLimits.wide(), clock, (connection, frame) -> {
            int number = frame.bytes().getInt(0);
            connection.setClient(number > 0 ? "busy" : "quiet");
            frame.release();
            if (areConnected.get()) {
                if (handled.isEmpty()) send(peers.getFirst(), 0);
                handled.add(number);
                if (number > 0) clock.advanceMs(3);
            }
            return Promise.completed(TestServer.response(number));
        })) {
            for (int i = 0; i <= BUSY_CONNECTIONS; i++) {
                var peer = server.connect();
                peers.add(peer);
                peer.send(i);
                assertEquals(i, peer.receiveNumber());
            }
            areConnected.set(true);
            var resume = new CountDownLatch(1);
            server.loops.get(0).execute(() -> awaitUninterruptibly(resume));
            for (int i = 1; i <= BUSY_CONNECTIONS; i++) send(peers.get(i), i);
            resume.countDown();
            for (var peer : peers) peer.receiveNumber();
            for (var peer : peers) peer.close();
        }
        int place = List.copyOf(handled).indexOf(0);
        assertTrue(place <= 3, () -> "handled after " + place + " others");
    }

    private static void send(TestServer.Peer peer, int number) {
        try {
            peer.send(number);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
