package io.millrace.net;

import io.millrace.model.Clock;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics.Counter;
import io.millrace.model.system.Interruptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The socket I/O of one event loop: its selector, and the connections that belong to it.
///
/// Handlers whose channels are ready wait for their turn, and so do connections with responses to send. Clients
/// take turns, so that the limits per iteration starve nobody ([FairQueue]).
final class SelectorDriver implements EventLoop.IoDriver {

    private static final Logger LOG = LoggerFactory.getLogger(SelectorDriver.class);

    /// An iteration reads about this much: little enough to still be in the CPU cache when the logs are written at
    /// its end.
    private static final long MAX_RECEIVED_BYTES_PER_ITERATION = 1 << 20;
    /// Then sockets are read again, before further responses are sent.
    private static final long MAX_SENT_BYTES_PER_ITERATION = 4 << 20;

    /// After this time sockets are read again too. A few bytes may ask for much work: otherwise the request of
    /// another client would wait for that of each connection that was ready before it.
    private static final long MAX_POLL_NS = 2_000_000;

    /// A longer transfer was probably interrupted, by other processes or a garbage collection.
    private static final long MAX_TRANSFER_NS = 10_000_000;

    private static final int STAGING_BYTES = 256 << 10;
    private static final long NS_PER_MS = 1_000_000;
    private static final long MAX_CHECK_INTERVAL_NS = 5_000 * NS_PER_MS;

    /// When memory is short, many connections may wait for it, and there may be thousands of unknown clients.
    private static final long UNKNOWN_CHECK_DELAY_NS = 10 * NS_PER_MS;

    private final EventLoop loop;
    private final Clock clock;
    private final SharedNetState shared;
    private final Map<Traffic, ChunkPool> pools = new EnumMap<>(Traffic.class);
    private final LoopSelector selector;
    private final LogRateLimiter logRateLimiter = new LogRateLimiter();
    private final Counter failures;
    private final ByteBuffer staging = ByteBuffer.allocateDirect(STAGING_BYTES);
    private final FairQueue<SelectionHandler> readyHandlers = new FairQueue<>();
    private final FairQueue<SocketConnection> toFlush = new FairQueue<>();
    private final Map<Object, LoopClient> clients = new HashMap<>();
    private final ArrayDeque<SocketConnection> waitingForMemory = new ArrayDeque<>();
    private final Set<SocketConnection> connections = new LinkedHashSet<>();
    private final UnknownClients unknownClients = new UnknownClients();

    private final ToLongFunction<SelectionHandler> receive = this::receive;
    private final ToLongFunction<SocketConnection> send = this::send;
    private final AtomicBoolean memoryRetryScheduled = new AtomicBoolean();
    private @Nullable TlsBuffers tlsBuffers;

    private boolean checkScheduled;
    private boolean isUnknownCheckScheduled;
    private boolean closing;
    private long receivedBytes;
    private long sentBytes;

    /// When the last transfer ended, or the first of an iteration began.
    private long lastTransferNs;

    /// @throws IOException when a selector cannot be opened
    SelectorDriver(int index, Clock clock, SharedNetState shared) throws IOException {
        this.clock = clock;
        this.shared = shared;
        failures = shared.metrics().failureCounter(index);
        selector = new LoopSelector(this::enqueue, this::reportFailure);
        loop = new EventLoop(index, clock::monotonicNs, this, this::reportFailure, selector.completions());
        shared.budgets()
                .forEach((traffic, budget) -> pools.put(traffic, budget.createPool(loop, this::scheduleMemoryRetry)));
    }

    @Override
    public int poll(long nowNs, int budget) {
        selector.poll();
        int max = Math.min(readyHandlers.size(), budget);
        int count = 0;
        if (max > 0) lastTransferNs = clock.monotonicNs();
        long endNs = lastTransferNs + MAX_POLL_NS;
        while (count < max && receivedBytes < MAX_RECEIVED_BYTES_PER_ITERATION && lastTransferNs - endNs < 0) {
            readyHandlers.serveNext(receive);
            count++;
        }
        return count;
    }

    @Override
    public void flush() {
        if (!toFlush.isEmpty()) lastTransferNs = clock.monotonicNs();
        for (int i = toFlush.size(); i > 0 && sentBytes < MAX_SENT_BYTES_PER_ITERATION; i--) toFlush.serveNext(send);
        shared.metrics().countReceived(receivedBytes);
        shared.metrics().countSent(sentBytes);
        receivedBytes = 0;
        sentBytes = 0;
    }

    private long receive(SelectionHandler handler) {
        long before = receivedBytes;
        loop.startActivity(handler, lastTransferNs);
        handler.handleReadyOps();
        return cost(receivedBytes - before);
    }

    private long send(SocketConnection connection) {
        long before = sentBytes;
        loop.startActivity(connection, lastTransferNs);
        connection.flush();
        return cost(sentBytes - before);
    }

    /// What a transfer that ends now counts for the client: its bytes, or if that is more, its nanoseconds. A
    /// gigabyte per second is about what a loop can transfer.
    private long cost(long bytes) {
        long nowNs = clock.monotonicNs();
        long durationNs = nowNs - lastTransferNs;
        lastTransferNs = nowNs;
        return Math.max(bytes, Math.min(durationNs, MAX_TRANSFER_NS));
    }

    @Override
    public boolean hasPendingWork() {
        return !readyHandlers.isEmpty() || !toFlush.isEmpty();
    }

    @Override
    public void await(long maxNs) {
        selector.select(maxNs);
    }

    @Override
    public void wakeup() {
        selector.wakeup();
    }

    EventLoop loop() {
        return loop;
    }

    LoopSelector selector() {
        return selector;
    }

    ChunkPool pool(Traffic traffic) {
        return Objects.requireNonNull(pools.get(traffic));
    }

    UnknownClients unknownClients() {
        return unknownClients;
    }

    Interruptions interruptions() {
        return shared.interruptions();
    }

    MemoryAccount memory() {
        return shared.memory();
    }

    NetLimits limits() {
        return shared.limits();
    }

    long nowNs() {
        return loop.nowNs();
    }

    /// The buffer in which small responses are gathered for one write.
    ByteBuffer staging() {
        return staging;
    }

    /// The wall clock, with which certificates are compared.
    long wallMs() {
        return clock.wallMs();
    }

    /// The buffers of this loop's TLS connections.
    TlsBuffers tlsBuffers() {
        if (tlsBuffers == null) tlsBuffers = TlsBuffers.allocate();
        return tlsBuffers;
    }

    /// The threads for the key operations of TLS handshakes.
    ///
    /// @param isBetweenNodes whether the connection is to or from another node
    Executor tlsThreads(boolean isBetweenNodes) {
        return isBetweenNodes ? shared.nodeTlsThread() : shared.tlsThreads();
    }

    /// Creates a TLS engine for an open connection on another thread, and generates the keys for its
    /// handshake. One of the callbacks is called on this loop.
    ///
    /// @param onFailure gets the reason if this JDK does not support TLS as it is needed
    void createTlsEngine(
            Supplier<SSLEngine> newEngine,
            Executor keyOperations,
            Consumer<SSLEngine> onCreated,
            Consumer<Throwable> onFailure) {
        keyOperations.execute(() -> {
            try {
                var engine = newEngine.get();
                engine.beginHandshake();
                callLater(() -> onCreated.accept(engine));
            } catch (SSLException | RuntimeException | LinkageError e) {
                callLater(() -> onFailure.accept(e));
            }
        });
    }

    private void callLater(Runnable callback) {
        try {
            loop.execute(callback);
        } catch (RejectedExecutionException e) {
            LOG.debug("a connection was to be encrypted after loop {} had ended", loop.index(), e);
        }
    }

    /// Queues the connection with this key for reading, unless it is closed.
    void resumeReading(SelectionKey key) {
        if (key.isValid() && key.attachment() instanceof SelectionHandler handler)
            enqueue(handler, SelectionKey.OP_READ);
    }

    /// Registers a listening socket.
    SelectionKey register(ServerSocketChannel server, SelectionHandler handler) throws IOException {
        return selector.register(server, SelectionKey.OP_ACCEPT, handler);
    }

    /// Registers the socket of an outbound connection, without any interest yet.
    SelectionKey register(SocketChannel socket, Connector connector) throws IOException {
        return selector.register(socket, 0, connector);
    }

    /// Starts to open an outbound connection.
    ///
    /// @throws RejectedExecutionException when the loops are closing
    OutboundConnection dial(InetSocketAddress remoteAddress, String purpose, Duration timeout, DialHandler handler) {
        if (closing) throw new RejectedExecutionException("the loops are closing");
        var connector = new Connector(this, remoteAddress, purpose, handler);
        connector.connect(timeout);
        return connector;
    }

    /// Adds an accepted connection to this loop. Returns null if its socket was closed instead.
    @Nullable
    SocketConnection addAccepted(long id, SocketChannel socket, Acceptor acceptor, InetAddress remoteAddress) {
        if (closing || acceptor.isClosed()) {
            refuse(socket, acceptor, remoteAddress, CloseReason.LISTENER);
            return null;
        }
        try {
            socket.configureBlocking(false);
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            var info = new SocketConnection.ConnectionInfo(
                    id, (InetSocketAddress) socket.getRemoteAddress(), (InetSocketAddress) socket.getLocalAddress());
            var key = selector.register(socket, SelectionKey.OP_READ, null);
            var connection = open(acceptor.openTransport(socket, key, this), key, acceptor, info);
            acceptor.onAccepted(connection);
            return connection;
        } catch (IOException e) {
            LOG.debug("a connection from {} was closed before its first request", remoteAddress, e);
            refuse(socket, acceptor, remoteAddress, CloseReason.IO);
            return null;
        }
    }

    /// Creates the connection for a socket that is connected and registered for reading.
    SocketConnection open(
            Transport transport, SelectionKey key, ConnectionOwner owner, SocketConnection.ConnectionInfo info) {
        var connection = new SocketConnection(this, owner, transport, key, info);
        key.attach(connection);
        connections.add(connection);
        if (!checkScheduled) scheduleCheck();
        return connection;
    }

    /// Queues `handler`, as if the selector had reported `ops` for it.
    void enqueue(SelectionHandler handler, int ops) {
        if (handler.addReadyOps(ops)) readyHandlers.add(handler.flow(), handler);
    }

    void scheduleFlush(SocketConnection connection) {
        toFlush.add(connection.sendingFlow(), connection);
    }

    /// Adds a connection to a client of this loop.
    LoopClient addToClient(Object key) {
        var client = clients.computeIfAbsent(key, _ -> LoopClient.ofClient());
        client.connections++;
        return client;
    }

    void removeFromClient(Object key) {
        clients.computeIfPresent(key, (_, client) -> --client.connections == 0 ? null : client);
    }

    /// Makes the connection read again once receive memory has been released.
    void retryWhenMemoryFreed(SocketConnection connection) {
        waitingForMemory.add(connection);
        if (isUnknownCheckScheduled || connection.owner().traffic() != Traffic.CLIENTS) return;
        isUnknownCheckScheduled = true;
        loop.schedule(UNKNOWN_CHECK_DELAY_NS, () -> {
            isUnknownCheckScheduled = false;
            unknownClients.closeThoseWithMemory();
        });
    }

    /// Counts an attempt to open a connection by its outcome.
    void countDialAttempt(String purpose, String outcome) {
        shared.metrics().countDialAttempt(purpose, outcome);
    }

    void countReceived(int bytes) {
        receivedBytes += bytes;
    }

    void countSent(long bytes) {
        sentBytes += bytes;
    }

    /// Removes a connection that closes, or whose socket moves to another loop.
    void remove(SocketConnection connection) {
        connections.remove(connection);
        unknownClients.remove(connection);
    }

    /// Counts a connection that closes. Its owner still gets the call of [ConnectionOwner#onClosed].
    void onConnectionClosing(SocketConnection connection, CloseReason reason) {
        shared.metrics().countClosed(reason);
        connection.owner().onClosing(connection);
    }

    /// Empty if a connection from this address was closed for the same cause in the last minutes. Otherwise the
    /// number of those that were not logged.
    OptionalLong reportCause(InetAddress remoteAddress, String cause) {
        return shared.reportedCauses().add(remoteAddress, cause, nowNs());
    }

    /// Logs a line that a peer has caused, subject to the rate limit.
    void log(Logger log, CloseReason reason, String message, Object... arguments) {
        var level = reason.level();
        if (!log.isEnabledForLevel(level)) return;
        if (logRateLimiter.tryAcquire(nowNs()))
            log.atLevel(level).log(message + logRateLimiter.suppressedSuffix(), arguments);
    }

    /// Logs and counts an unexpected exception.
    void reportFailure(Throwable failure) {
        failures.add(1);
        LOG.error("a task on loop {} failed", loop.index(), failure);
    }

    /// Counts a failure that could not be logged.
    void countFailure() {
        failures.add(1);
    }

    /// Closes the connections that match `filter`. Their sockets are released by the `select` that follows.
    void close(Predicate<SocketConnection> filter, String details) {
        for (var connection : List.copyOf(connections)) {
            if (filter.test(connection)) connection.close(CloseReason.LISTENER, details);
        }
        selector.select(0);
    }

    /// Closes all connections, also those that are being opened, and rejects new ones.
    void closeAll() {
        closing = true;
        for (var key : List.copyOf(selector.keys())) {
            if (key.attachment() instanceof Connector connector) connector.close("this node is shutting down");
        }
        close(_ -> true, "this node is shutting down");
    }

    /// Tells the other side of each connection that it is closed. Any thread: the loop itself may be blocked.
    /// When it continues, it closes the connections.
    void disconnectAll() {
        for (var key : selector.keys()) {
            if (!(key.channel() instanceof SocketChannel socket) || !socket.isConnected()) continue;
            try {
                socket.shutdownOutput();
            } catch (IOException e) {
                LOG.debug("a connection of loop {} is closed already", loop.index(), e);
            }
        }
    }

    /// Closes the selector, after the last iteration of the loop.
    void closeSelector() {
        try {
            selector.close();
        } catch (IOException e) {
            LOG.warn("the selector of loop {} could not be closed", loop.index(), e);
        }
    }

    private void refuse(SocketChannel socket, Acceptor acceptor, InetAddress remoteAddress, CloseReason reason) {
        shared.metrics().countClosed(reason);
        acceptor.onClosing(remoteAddress);
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("a connection from {} could not be closed", remoteAddress, e);
        }
    }

    private void scheduleMemoryRetry() {
        if (!memoryRetryScheduled.compareAndSet(false, true)) return;
        try {
            loop.execute(this::retryWaitingForMemory);
        } catch (RejectedExecutionException e) {
            LOG.debug("memory was released after loop {} had ended", loop.index(), e); // no connection waits for it
        }
    }

    private void retryWaitingForMemory() {
        memoryRetryScheduled.set(false);
        for (int i = waitingForMemory.size(); i > 0; i--)
            waitingForMemory.remove().onMemoryFreed();
    }

    private void scheduleCheck() {
        long shortest = Math.min(
                limits().idleTimeout().toNanos(), limits().frameStallTimeout().toNanos());
        checkScheduled = true;
        loop.schedule(Math.clamp(shortest / 4, 10 * NS_PER_MS, MAX_CHECK_INTERVAL_NS), this::checkConnections);
    }

    private void checkConnections() {
        for (var connection : List.copyOf(connections)) connection.checkTimeouts(nowNs());
        // connections of other loops may wait for the memory
        if (pool(Traffic.CLIENTS).isLowOnMemory()) unknownClients.closeThoseWithMemory();
        pools.values().forEach(ChunkPool::trim);
        checkScheduled = false;
        if (!connections.isEmpty() || pools.values().stream().anyMatch(pool -> pool.idleBytes() > 0)) scheduleCheck();
    }
}
