package io.millrace.quorum;

import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.log.RaftTransport;
import io.millrace.quorum.log.VoterStorage;
import io.millrace.quorum.ratis.RatisStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Apache Ratis voters in one process, with an in-memory network.
final class RatisVoters implements VotersEnvironment {

    private static final int RESPONSE_TIMEOUT_S = 5;

    private final ManualLoop loop = new ManualLoop();
    private final Path dir;
    private StorageFactory storageFactory;
    private final Map<Integer, MetadataLog> logs = new ConcurrentHashMap<>();
    private final Set<Integer> isolatedNodes = ConcurrentHashMap.newKeySet();
    private final Set<Integer> unreachableNodes = ConcurrentHashMap.newKeySet();
    private final AtomicInteger undeliveredCount = new AtomicInteger();
    private volatile long responseDelayNs;

    /// Opens the storage of a node.
    interface StorageFactory {
        VoterStorage open(Path dir, String clusterId, int node);
    }

    RatisVoters(Path dir) {
        this(dir, RatisStorage::new);
    }

    RatisVoters(Path dir, StorageFactory storageFactory) {
        this.dir = dir;
        this.storageFactory = storageFactory;
    }

    /// Whether this node has ever been a voter.
    boolean hasLog(int node) {
        return Files.isDirectory(directoryOf(node));
    }

    private Path directoryOf(int node) {
        return dir.resolve("node-" + node);
    }

    @Override
    public MetadataLog createLog(int node) {
        try (var storage = storageFactory.open(directoryOf(node), "cluster-1", node)) {
            var log = storage.createLog(node == 1, transportOf(node));
            logs.put(node, log);
            return log;
        }
    }

    @Override
    public void preventFailover() {
        storageFactory = Failover.NEVER::openStorage;
    }

    /// The number of messages to nodes that do not exist.
    int undeliveredCount() {
        return undeliveredCount.get();
    }

    /// The node gets no more requests, but still gets the responses to its own.
    void makeUnreachable(int node) {
        unreachableNodes.add(node);
    }

    /// Delays all later responses.
    void delayResponses(int ms) {
        responseDelayNs = TimeUnit.MILLISECONDS.toNanos(ms);
    }

    private RaftTransport transportOf(int node) {
        return new RaftTransport() {
            @Override
            public ByteBuffer send(int to, ByteBuffer message) throws IOException {
                var receiver = logs.get(to);
                if (receiver == null) {
                    undeliveredCount.incrementAndGet();
                    throw new IOException("there is no node " + to);
                }
                checkConnected(node, to);
                if (unreachableNodes.contains(to)) throw new IOException("unreachable");
                var response = responseOf(receiver, message);
                long arrivesNs = System.nanoTime() + responseDelayNs;
                while (System.nanoTime() < arrivesNs) LockSupport.parkNanos(arrivesNs - System.nanoTime());
                checkConnected(to, node);
                return response;
            }

            @Override
            public List<Integer> peers() {
                return logs.keySet().stream().filter(other -> other != node).toList();
            }
        };
    }

    /// A voter that is being closed may never respond. As over a network, the caller does not wait for it.
    private static ByteBuffer responseOf(MetadataLog receiver, ByteBuffer message) throws IOException {
        var response = new FutureTask<>(() -> receiver.handleMessage(message));
        Thread.startVirtualThread(response);
        try {
            return response.get(RESPONSE_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("no response", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the response", e);
        }
    }

    /// Wakes the test: voters exchange messages all the time, so a waiting test checks its condition often.
    private void checkConnected(int from, int to) throws IOException {
        loop.execute(() -> {});
        if (isolatedNodes.contains(from) || isolatedNodes.contains(to)) throw new IOException("disconnected");
    }

    @Override
    public void isolate(int node) {
        isolatedNodes.add(node);
    }

    @Override
    public void heal() {
        isolatedNodes.clear();
    }

    @Override
    public void execute(Runnable work) {
        loop.execute(work);
    }

    @Override
    public void runUntil(BooleanSupplier condition) {
        loop.until(condition);
    }

    @Override
    public void close() {}
}
