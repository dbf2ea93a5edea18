package io.millrace.net;

import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.system.Interruptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The event loops of a process, with its listeners and outbound connections. Each loop has a platform thread,
/// but loops under light load run on a shared thread ([ThreadSharing]).
///
/// The *control loop* accepts connections, but serves none. It never waits for a disk, so what runs there
/// continues when the disk does not respond. A group without one accepts on its first loop.
public final class EventLoopGroup implements Dialer, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EventLoopGroup.class);
    private static final long CLOSE_TIMEOUT_MS = 10_000;

    private final List<LoopThread> threads;
    private final List<SelectorDriver> drivers;
    private final SharedNetState shared;

    /// How many loops serve accepted connections. The control loop follows them.
    private final int count;

    private final List<OpenListener> listeners = new ArrayList<>();
    private final AtomicBoolean closed = new AtomicBoolean();

    private EventLoopGroup(List<LoopThread> threads, int count, SharedNetState shared) {
        this.threads = threads;
        this.count = count;
        this.shared = shared;
        drivers = threads.stream().map(LoopThread::driver).toList();
    }

    /// Starts `count` loops, at least one, without a control loop.
    ///
    /// @throws UncheckedIOException when a selector cannot be opened
    public static EventLoopGroup start(int count, Clock clock, NetLimits limits, Metrics metrics) {
        return start(count, count, clock, limits, metrics);
    }

    /// Starts `count` loops, at least one, and a control loop.
    ///
    /// @throws UncheckedIOException when a selector cannot be opened
    public static EventLoopGroup startWithControlLoop(int count, Clock clock, NetLimits limits, Metrics metrics) {
        return start(count, count + 1, clock, limits, metrics);
    }

    private static EventLoopGroup start(int count, int threadCount, Clock clock, NetLimits limits, Metrics metrics) {
        if (count < 1) throw new IllegalArgumentException("at least one loop is needed, not " + count);
        var shared = SharedNetState.of(limits, count, clock, metrics);
        var threads = new ArrayList<LoopThread>();
        try {
            for (int i = 0; i < threadCount; i++) threads.add(new LoopThread(i, clock, shared));
        } catch (IOException e) {
            threads.forEach(thread -> thread.driver().closeSelector());
            throw new UncheckedIOException(e);
        }
        // only the control loop can notice that a shared thread is blocked
        for (int first = 0; first < count && threadCount > count; first += ThreadSharing.MAX_LOOPS)
            threads.get(first).host(threads.subList(first + 1, Math.min(count, first + ThreadSharing.MAX_LOOPS)));
        threads.forEach(LoopThread::start);
        return new EventLoopGroup(List.copyOf(threads), count, shared);
    }

    /// The loop with this index.
    public Loop get(int index) {
        return drivers.get(index).loop();
    }

    /// The number of loops, without the control loop.
    @Override
    public int loopCount() {
        return count;
    }

    /// All loops but the control loop, in the order of their indexes.
    public List<Loop> all() {
        return drivers.stream().limit(count).<Loop>map(SelectorDriver::loop).toList();
    }

    /// The control loop; the first loop if there is none.
    public Loop control() {
        return controlDriver().loop();
    }

    /// After one of these, accepted connections drop the requests of clients that have gone.
    public Interruptions interruptions() {
        return shared.interruptions();
    }

    private SelectorDriver controlDriver() {
        return count < drivers.size() ? drivers.getLast() : drivers.getFirst();
    }

    /// Listens on `address` (port 0: any free port) for other nodes. Connections are assigned to the loops in
    /// round-robin order, unless the handler chooses one ([FrameHandler#chooseLoop]).
    ///
    /// @param listenerName for metrics, logs and [Connection#listenerName]; unique among the open listeners
    /// @throws IOException when the address cannot be bound
    public Listener listen(InetSocketAddress address, String listenerName, FrameHandler handler) throws IOException {
        return listen(address, new Acceptor.Purpose(listenerName, handler, null, null));
    }

    /// As [#listen], for clients. They cannot take the places of other nodes' connections.
    ///
    /// @param tls   creates the engine of each connection; null for connections without TLS
    /// @param rates limits how fast clients may connect; of the [#control] loop
    public Listener listenForClients(
            InetSocketAddress address,
            String listenerName,
            FrameHandler handler,
            @Nullable TlsEngineFactory tls,
            ConnectionRates rates)
            throws IOException {
        return listen(address, new Acceptor.Purpose(listenerName, handler, tls, rates));
    }

    private Listener listen(InetSocketAddress address, Acceptor.Purpose purpose) throws IOException {
        if (closed.get()) throw new IOException("the loops are closed");
        var listener =
                new OpenListener(new Acceptor(address, purpose, controlDriver(), drivers.subList(0, count), shared));
        synchronized (listeners) {
            listeners.add(listener);
        }
        control().execute(listener.acceptor::startAccepting);
        LOG.info("listener {} accepts connections on {}", purpose.name(), listener.address());
        return listener;
    }

    /// If an iteration takes longer than `limit`, the loops that share its thread continue on their own. Any
    /// thread.
    ///
    /// @return whether a loop is blocked
    public boolean separateIfBlocked(Duration limit) {
        var served = threads.subList(0, count);
        if (served.stream().noneMatch(thread -> thread.isBlockedFor(limit))) return false;
        served.forEach(LoopThread::takeBack);
        return true;
    }

    /// If a loop is blocked, disconnects the clients of all loops but the control loop: any of their requests may
    /// wait for the blocked one. They can connect to another node then, instead of waiting until their timeouts.
    /// New connections are closed too, until a call finds no blocked loop. Any thread.
    ///
    /// @param limit a loop is blocked if one iteration takes longer than this
    /// @return whether a loop is blocked
    public boolean disconnectIfBlocked(Duration limit) {
        boolean isBlocked = separateIfBlocked(limit);
        synchronized (listeners) {
            listeners.forEach(listener -> listener.acceptor.setLoopsBlocked(isBlocked));
        }
        if (isBlocked)
            threads.subList(0, count).forEach(thread -> thread.driver().disconnectAll());
        return isBlocked;
    }

    @Override
    public OutboundConnection dial(
            InetSocketAddress remoteAddress, String purpose, Loop loop, Duration timeout, DialHandler handler) {
        if (remoteAddress.isUnresolved())
            throw new IllegalArgumentException("the host name is not resolved: " + remoteAddress);
        var driver = drivers.get(loop.index());
        if (driver.loop() != loop || !loop.inEventLoop())
            throw new IllegalArgumentException("dial() must be called on the loop of the connection");
        return driver.dial(remoteAddress, purpose, timeout, handler);
    }

    /// Stops accepting, closes all connections, runs the queued tasks and ends the threads. Not to be called on a
    /// loop.
    @Override
    public void close() {
        if (isOnLoop()) throw new IllegalStateException("close() waits for the loops: it must not be called on one");
        if (!closed.compareAndSet(false, true)) return;
        List<OpenListener> openListeners;
        synchronized (listeners) {
            openListeners = List.copyOf(listeners);
        }
        openListeners.forEach(OpenListener::close);
        runOnAll(SelectorDriver::closeAll);
        runOnAll(_ -> {}); // connections and tasks that were on their way to another loop
        runOnAll(_ -> {}); // and the tasks that these added
        threads.forEach(LoopThread::stop);
        try {
            for (var thread : threads) {
                if (!thread.join(CLOSE_TIMEOUT_MS)) LOG.warn("{} did not end in {} ms", thread, CLOSE_TIMEOUT_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isOnLoop() {
        return drivers.stream().anyMatch(driver -> driver.loop().inEventLoop());
    }

    /// Runs `task` on every loop, and waits for it unless the calling thread is a loop.
    private void runOnAll(Consumer<SelectorDriver> task) {
        var pending = new CountDownLatch(drivers.size());
        for (var driver : drivers) {
            driver.loop().execute(() -> {
                try {
                    task.accept(driver);
                } finally {
                    pending.countDown();
                }
            });
        }
        if (isOnLoop()) return;
        try {
            if (!pending.await(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS))
                LOG.warn("a loop did not respond within {} ms; continuing without it", CLOSE_TIMEOUT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// A listener of this group; closing it involves all loops.
    private final class OpenListener implements Listener {

        private final Acceptor acceptor;
        private final AtomicBoolean closed = new AtomicBoolean();

        OpenListener(Acceptor acceptor) {
            this.acceptor = acceptor;
        }

        @Override
        public InetSocketAddress address() {
            return acceptor.address();
        }

        @Override
        public void close() {
            if (!closed.compareAndSet(false, true)) return;
            synchronized (listeners) {
                listeners.remove(this);
            }
            acceptor.rejectNew();
            runOnAll(driver -> {
                if (driver == controlDriver()) acceptor.closeSocket();
                driver.close(connection -> connection.owner() == acceptor, "the listener was closed");
            });
            runOnAll(_ -> {}); // connections on their way to a loop, and the last calls of the handler
        }
    }
}
