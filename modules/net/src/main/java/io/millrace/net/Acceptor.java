package io.millrace.net;

import io.millrace.model.metrics.Metrics.Counter;
import io.millrace.model.system.Errno;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts the connections of one listener on one loop, and assigns them to others in round-robin order. The
/// handler may choose another loop when it sees the first frame ([FrameHandler#chooseLoop]).
///
/// Connections above the limits are closed at once, unless one of a client that has not logged in can be closed
/// instead ([UnknownClients]). If accepting fails, for example for lack of file descriptors, it pauses for 100 ms
/// instead of retrying in a busy loop.
final class Acceptor extends SelectionHandler implements ConnectionOwner {

    private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);
    private static final int BACKLOG = 1024;
    private static final int MAX_ACCEPTS_PER_ITERATION = 64;
    private static final long RETRY_ACCEPT_NS = 100_000_000;

    /// A client that connects too often would try again at once if its connection was closed immediately.
    private static final long REFUSAL_DELAY_NS = 1_000_000_000;

    /// Further connections that come too often are closed at once.
    private static final int MAX_WAITING_REFUSALS = 1_000;

    private final String name;
    private final FrameHandler handler;
    private final @Nullable TlsEngineFactory tls;
    private final @Nullable ConnectionRates rates;
    private final ConnectionQuotas quotas;
    private final FairQueue.Flow<SelectionHandler> flow = new FairQueue.Flow<>(false);
    private final SelectorDriver acceptingDriver;
    private final List<SelectorDriver> drivers;
    private final SharedNetState shared;
    private final ServerSocketChannel server;
    private final InetSocketAddress address;
    private final AtomicInteger openConnections = new AtomicInteger();
    private final Counter accepted;
    private @Nullable SelectionKey key;
    private int nextDriver;

    /// How many refused connections wait to be closed.
    private int waitingRefusals;

    private volatile boolean closed;

    /// Written by the thread that watches the loops.
    private volatile boolean areLoopsBlocked;

    /// What a listener is for.
    ///
    /// @param tls   creates the TLS engines of its connections; null for connections without TLS
    /// @param rates limits how fast clients may connect; null for a listener between nodes
    record Purpose(
            String name,
            FrameHandler handler,
            @Nullable TlsEngineFactory tls,
            @Nullable ConnectionRates rates) {}

    /// Binds the address; accepts nothing before [#startAccepting].
    ///
    /// @param acceptingDriver the loop that accepts connections
    /// @param drivers         the loops that get them
    /// @throws IOException when the address cannot be bound
    Acceptor(
            InetSocketAddress bindAddress,
            Purpose purpose,
            SelectorDriver acceptingDriver,
            List<SelectorDriver> drivers,
            SharedNetState shared)
            throws IOException {
        name = purpose.name();
        handler = purpose.handler();
        tls = purpose.tls();
        rates = purpose.rates();
        quotas = rates == null ? shared.nodeQuotas() : shared.quotas();
        this.acceptingDriver = acceptingDriver;
        this.drivers = drivers;
        this.shared = shared;
        server = ServerSocketChannel.open();
        boolean bound = false;
        try {
            server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            server.configureBlocking(false);
            server.bind(bindAddress, BACKLOG);
            address = (InetSocketAddress) server.getLocalAddress();
            bound = true;
        } finally {
            if (!bound) server.close();
        }
        accepted = shared.metrics().acceptedCounter(name);
        shared.metrics().registerOpenGauge(name, openConnections::get);
    }

    @Override
    FairQueue.Flow<SelectionHandler> flow() {
        return flow;
    }

    @Override
    void onReady(int ops) {
        for (int i = 0; i < MAX_ACCEPTS_PER_ITERATION && !closed; i++) {
            try {
                var socket = server.accept();
                if (socket == null) return;
                accepted.add(1);
                boolean isAdmitted = admit(socket);
                long pauseNs = isAdmitted && rates != null ? rates.onAccepted(acceptingDriver.nowNs()) : 0;
                if (pauseNs > 0) {
                    pauseAccepting(pauseNs);
                    return;
                }
            } catch (IOException e) {
                pauseAccepting(e);
                return;
            }
        }
    }

    /// Starts to accept connections. On the accepting loop.
    void startAccepting() {
        try {
            key = acceptingDriver.register(server, this);
        } catch (IOException e) {
            acceptingDriver.reportFailure(e);
        }
    }

    /// Closes connections that are accepted from now on. Any thread; [#closeSocket] follows.
    void rejectNew() {
        closed = true;
    }

    /// While loops are blocked, new connections are closed at once: they would wait unseen. Any thread.
    void setLoopsBlocked(boolean areBlocked) {
        areLoopsBlocked = areBlocked;
    }

    /// Closes the listening socket. On the accepting loop, once.
    void closeSocket() {
        shared.metrics().removeOpenGauge(name);
        try {
            server.close();
        } catch (IOException e) {
            LOG.warn("listener {} could not be closed", name, e);
        }
        LOG.info("listener {} on {} is closed", name, address);
    }

    boolean isClosed() {
        return closed;
    }

    InetSocketAddress address() {
        return address;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Traffic traffic() {
        return rates == null ? Traffic.CONTROL : Traffic.CLIENTS;
    }

    /// The transport of an accepted connection. On its loop.
    Transport openTransport(SocketChannel socket, SelectionKey socketKey, SelectorDriver driver) throws IOException {
        if (tls == null) return new Transport.Plain(socket);
        var engine = tls.createEngine((InetSocketAddress) socket.getRemoteAddress());
        return new TlsTransport(socket, socketKey, engine, driver, driver.tlsThreads(false), traffic());
    }

    /// An accepted connection is open. On its loop.
    void onAccepted(SocketConnection connection) {
        if (rates != null) connection.setUnknownClient();
        try {
            handler.onOpened(connection);
        } catch (Throwable failure) {
            connection.fail(failure);
        }
    }

    @Override
    public int pipelineOf(ByteBuffer frameStart) {
        return handler.pipelineOf(frameStart);
    }

    @Override
    public void onFrame(SocketConnection connection, ReceivedFrame frame) {
        if (connection.isMovable(frame) && moveToChosenLoop(connection, frame)) return;
        connection.addResponse(connection.order().start(handler, connection, frame));
    }

    /// Returns false if the connection stays on its loop.
    private boolean moveToChosenLoop(SocketConnection connection, ReceivedFrame firstFrame) {
        int current = connection.loop().index();
        int chosen = handler.chooseLoop(firstFrame.bytes().duplicate(), drivers.size())
                .orElse(current);
        if (chosen == current) return false;
        var driver = drivers.get(chosen);
        var socket = connection.detachSocket();
        driver.loop().execute(() -> {
            var moved = driver.addAccepted(
                    connection.id(), socket, this, connection.remoteAddress().getAddress());
            if (moved == null) firstFrame.release();
            else moved.onMoved(firstFrame);
        });
        return true;
    }

    @Override
    public void onClosing(SocketConnection connection) {
        onClosing(connection.remoteAddress().getAddress());
    }

    /// A connection that was counted has closed. Any thread.
    void onClosing(InetAddress remoteAddress) {
        quotas.release(remoteAddress);
        openConnections.decrementAndGet();
    }

    @Override
    public void onClosed(SocketConnection connection, String details) {
        handler.onClosed(connection);
    }

    /// Assigns the connection to a loop. Returns false if it was refused.
    private boolean admit(SocketChannel socket) throws IOException {
        if (areLoopsBlocked) {
            shared.metrics().countClosed(CloseReason.LISTENER);
            socket.close();
            return false;
        }
        var remoteAddress = ((InetSocketAddress) socket.getRemoteAddress()).getAddress();
        var exceededLimit = quotas.acquire(remoteAddress, this::makeRoom);
        if (exceededLimit != null) {
            reportRefusal(remoteAddress, exceededLimit);
            socket.close();
            return false;
        }
        if (rates != null && !rates.tryAccept(remoteAddress, acceptingDriver.nowNs())) {
            quotas.release(remoteAddress);
            reportRefusal(remoteAddress, CloseReason.ABOVE_RATE);
            if (waitingRefusals >= MAX_WAITING_REFUSALS) {
                socket.close();
            } else {
                waitingRefusals++;
                acceptingDriver.loop().schedule(REFUSAL_DELAY_NS, () -> closeRefused(socket, remoteAddress));
            }
            return false;
        }
        openConnections.incrementAndGet();
        var driver = drivers.get(nextDriver);
        nextDriver = (nextDriver + 1) % drivers.size();
        long id = SocketConnection.nextId(); // assigned here, so that ids have the order of accepting on all loops
        driver.loop().execute(() -> driver.addAccepted(id, socket, this, remoteAddress));
        return true;
    }

    /// Closes a connection of an unknown client if there is one.
    private boolean makeRoom() {
        if (rates == null) return false;
        for (var driver : drivers) {
            if (!driver.unknownClients().reservePlace()) continue;
            driver.loop().execute(driver.unknownClients()::closeOldest);
            return true;
        }
        return false;
    }

    private void reportRefusal(InetAddress remoteAddress, CloseReason reason) {
        shared.metrics().countClosed(reason);
        var limit = switch (reason) {
            case TOO_MANY -> "there are as many connections as max.connections allows";
            case TOO_MANY_FROM_ADDRESS -> "it has as many connections as max.connections.per.ip allows";
            default -> "it connects more often than its quota allows";
        };
        acceptingDriver.log(LOG, reason, "connection from {} to {} refused: {}", remoteAddress, name, limit);
    }

    private void closeRefused(SocketChannel socket, InetAddress remoteAddress) {
        waitingRefusals--;
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("a connection from {} could not be closed", remoteAddress, e);
        }
    }

    private void pauseAccepting(IOException failure) {
        if (closed || key == null) return;
        shared.metrics().countAcceptFailure();
        var message = String.valueOf(failure.getMessage());
        var advice = Errno.isReasonOf(failure, Errno.EMFILE, Errno.ENFILE)
                ? "; raise the limit (ulimit -n, LimitNOFILE), or lower max.connections"
                : "";
        acceptingDriver.log(
                LOG, CloseReason.FAILURE, "listener {} cannot accept connections: {}{}", name, message, advice);
        pauseAccepting(RETRY_ACCEPT_NS);
    }

    private void pauseAccepting(long pauseNs) {
        if (closed || key == null) return;
        key.interestOps(0);
        acceptingDriver.loop().schedule(pauseNs, this::resumeAccepting);
    }

    private void resumeAccepting() {
        if (!closed && key != null) key.interestOps(SelectionKey.OP_ACCEPT);
    }
}
