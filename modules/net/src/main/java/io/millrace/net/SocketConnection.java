package io.millrace.net;

import io.millrace.model.Promise;
import io.millrace.model.Requester;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.system.ClientSocket;
import io.millrace.model.system.Interruptions;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A TCP connection on the selector of its loop: decides when it is read, written and closed.
///
/// An inbound connection is read only while its pending requests and the memory of its unsent responses are within
/// the limits. Otherwise frames that are received already wait too, until sending responses has made space.
///
/// A request also waits for earlier requests ([RequestOrder]). That can take as long as the client likes, so the
/// request stays in the socket if possible, and not in memory that all connections share.
///
/// If a request has waited through an interruption of this node and its client has gone, the connection is closed,
/// and neither this request nor those behind it are handled.
///
/// Outbound connections have no read back-pressure: the server stops reading while its responses are not consumed,
/// so pausing here could deadlock. They have no idle timeout either; the caller closes them.
final class SocketConnection extends SelectionHandler implements Connection {

    private static final Logger LOG = LoggerFactory.getLogger(SocketConnection.class);

    private static final AtomicLong NEXT_ID = new AtomicLong();

    /// An interruption that was reported within this time may still last.
    private static final long RECENT_NS = Interruptions.MIN_FREEZE.toNanos();

    private final long id;
    private final SelectorDriver driver;
    private final ConnectionOwner owner;
    private final boolean isOutbound;
    private Transport transport;
    private final SelectionKey key;
    private final InetSocketAddress remoteAddress;
    private final InetSocketAddress localAddress;
    private final FrameReceiver receiver;
    private final ResponseQueue responses;
    private final PeerTimeouts timeouts;
    private final RequestPause pause;
    private final RequestOrder order;
    private final ClientSocket clientSocket;
    private Requester requester = Requester.NODE;
    private int interestOps = SelectionKey.OP_READ;
    private boolean closed;

    /// Set by [#closeAfterResponses], while earlier requests are being answered.
    private @Nullable ClosingCause pendingClose;

    /// Until [#setClient] says more, this is a connection between nodes.
    private LoopClient client = LoopClient.ofNode();

    /// What [#client] was found by; null if the connection has it for itself.
    private @Nullable Object clientKey;

    /// Set by [#encrypt], until the connection is encrypted.
    private @Nullable TlsUpgrade tlsUpgrade;

    /// Whether requests are refused until the client has logged in.
    private boolean requiresLogin;

    /// Whether this connection is one of the loop's [UnknownClients].
    private boolean isClientUnknown;

    /// Whether the first frame of the socket was received on another loop.
    private boolean hasMoved;

    private boolean waitsForMemory;
    private boolean flushScheduled;
    private @Nullable Object attachment;

    /// @param key registered for reading
    SocketConnection(
            SelectorDriver driver, ConnectionOwner owner, Transport transport, SelectionKey key, ConnectionInfo info) {
        id = info.id();
        this.driver = driver;
        this.owner = owner;
        isOutbound = owner instanceof Connector;
        this.transport = transport;
        this.key = key;
        remoteAddress = info.remoteAddress();
        localAddress = info.localAddress();
        receiver = new FrameReceiver(
                this, driver.pool(owner.traffic()), owner.traffic().maxFrameBytes(driver.limits()));
        responses = new ResponseQueue(
                this, !isOutbound && owner.traffic() == Traffic.CLIENTS ? driver.memory() : MemoryAccount.UNLIMITED);
        timeouts = new PeerTimeouts(driver.limits(), receiver, responses, driver.nowNs());
        order = new RequestOrder(owner::pipelineOf);
        clientSocket = new ClientSocket(key.channel(), driver.interruptions());
        pause = new RequestPause(driver, () -> driver.enqueue(this, SelectionKey.OP_READ));
    }

    /// The id of a connection and its two addresses.
    record ConnectionInfo(long id, InetSocketAddress remoteAddress, InetSocketAddress localAddress) {}

    /// The id for the next connection.
    static long nextId() {
        return NEXT_ID.getAndIncrement();
    }

    @Override
    FairQueue.Flow<SelectionHandler> flow() {
        return client.reading;
    }

    /// The same for sending responses.
    FairQueue.Flow<SocketConnection> sendingFlow() {
        return client.sending;
    }

    @Override
    void onReady(int ops) {
        if (closed) return;
        try {
            if ((ops & SelectionKey.OP_WRITE) != 0 && transport.flush()) {
                responses.onWritable();
                scheduleFlush();
            }
            if (receiver.hasCompleteFrames() && mayHandleFrame()) receiver.resume();
            if ((ops & SelectionKey.OP_READ) != 0 && mayRead()) read();
        } catch (IOException e) {
            close(ClosingCause.of(e));
        } catch (Throwable failure) {
            fail(failure);
        }
        updateInterest();
    }

    /// Sends the responses that are ready, at the end of an iteration.
    void flush() {
        flushScheduled = false;
        if (closed) return;
        try {
            long sent = responses.flush(transport, driver.staging());
            if (sent > 0) {
                timeouts.onTraffic(driver.nowNs());
                driver.countSent(sent);
            }
            if (tlsUpgrade != null && tlsUpgrade.isPrepared() && responses.pendingCount() == 0)
                transport = tlsUpgrade.start(transport, receiver, key, driver, owner.traffic());
        } catch (IOException e) {
            close(ClosingCause.of(e));
        } catch (Throwable failure) {
            fail(failure);
        }
        if (pendingClose != null && responses.pendingCount() == 0 && !transport.hasUnsentBytes())
            pendingClose.whenDue(loop(), this::close);
        if (closed) return;
        if (responses.isReady()) scheduleFlush();
        if (receiver.hasCompleteFrames() && mayHandleFrame()) driver.enqueue(this, 0);
        updateInterest();
    }

    /// Passes a received frame to the owner. If that throws, the connection is closed.
    void handleFrame(ReceivedFrame frame) {
        if (isClientUnknown && !requiresLogin) onClientKnown();
        try {
            if (!isOutbound) requester = findRequester(frame);
            if (requester.hasGivenUp()) {
                frame.release();
                close(CloseReason.ABANDONED, "its requests are dropped: it ended while this node was frozen or fenced");
                return;
            }
            owner.onFrame(this, frame);
        } catch (IllegalArgumentException e) {
            frame.releaseIfHeld();
            closeAfterResponses(CloseReason.BAD_REQUEST, String.valueOf(e.getMessage()));
        } catch (Throwable failure) {
            frame.releaseIfHeld();
            fail(failure);
        }
    }

    /// Clients send the requests of a pipeline, such as writes and commits, also just before they close. So these
    /// count as delayed only if they have arrived before the end of an interruption.
    private Requester findRequester(ReceivedFrame frame) {
        boolean isAwaited = owner.pipelineOf(frame.bytes()) == FrameHandler.NO_PIPELINE;
        return clientSocket.requester(clientSocket.onRequest(isAwaited));
    }

    @Override
    public Requester requester() {
        return requester;
    }

    @Override
    public boolean hasEnded() {
        return clientSocket.hasEnded();
    }

    /// Whether another frame may be passed to the owner.
    boolean mayHandleFrame() {
        var limits = driver.limits();
        return !isClosing()
                && (tlsUpgrade == null || tlsUpgrade.hasStarted())
                && (isOutbound
                        || (responses.pendingCount() < limits.maxInFlightPerConnection()
                                && responses.heldBytes() <= limits.maxResponseBytesPerConnection()));
    }

    void scheduleFlush() {
        if (flushScheduled) return;
        flushScheduled = true;
        driver.scheduleFlush(this);
    }

    /// Receive memory was released: try to read again.
    void onMemoryFreed() {
        waitsForMemory = false;
        timeouts.onProgress(driver.nowNs());
        if (!closed) driver.enqueue(this, SelectionKey.OP_READ);
    }

    /// Closes the connection if the peer has exceeded a timeout. Called periodically.
    void checkTimeouts(long nowNs) {
        if (closed) return;
        receiver.moveWaitingFrames();
        // what the peer has sent while this loop was blocked is still in the socket
        if (exceededTimeout(nowNs) != null) onReady(SelectionKey.OP_READ);
        var exceeded = exceededTimeout(nowNs);
        if (exceeded != null) close(exceeded);
    }

    private @Nullable ClosingCause exceededTimeout(long nowNs) {
        boolean maySendRequests = !isOutbound && !waitsForMemory && !isPaused();
        return timeouts.check(transport, pendingClose, maySendRequests, mayRead(), nowNs);
    }

    /// Closes the connection because of a request that gets no response. Those before it are answered first, for
    /// at most [NetLimits#idleTimeout], because the peer cannot know which one was refused. Nothing more is read.
    void closeAfterResponses(CloseReason reason, String details) {
        if (isOutbound || responses.pendingCount() == 0) close(reason, details);
        else pendingClose = new ClosingCause(reason, details);
    }

    /// Closes the connection of a client with another protocol, and tells it so if the socket accepts that at
    /// once.
    void refuse(ForeignProtocol protocol) {
        try {
            if (!isOutbound) transport.write(protocol.answerBytes());
        } catch (IOException e) {
            LOG.debug("connection {} was closed before it could be refused", this, e);
        }
        close(
                CloseReason.FRAME_SIZE,
                isOutbound ? "the server speaks another protocol, such as HTTP" : protocol.details());
    }

    /// Whether it is closed, or will be when the pending responses are sent.
    boolean isClosing() {
        return closed || pendingClose != null;
    }

    private void close(ClosingCause cause) {
        close(cause.reason(), cause.details());
    }

    /// Closes the connection and releases its memory. Later calls do nothing.
    void close(CloseReason reason, String details) {
        if (closed) return;
        leaveLoop();
        driver.onConnectionClosing(this, reason); // counted before the peer can see it
        try (var _ = (Closeable) transport::close) {
            if (isOutbound && driver.interruptions().hasOccurredSince(driver.nowNs() - RECENT_NS)) discardUnsent();
        } catch (IOException e) {
            LOG.debug("the socket of connection {} could not be closed", this, e);
        }
        ClosingLog.write(driver, this, isOutbound, reason, details);
        driver.loop().execute(() -> owner.onClosed(this, details));
    }

    /// Otherwise the kernel would deliver the requests when the network is back, although they were given up.
    private void discardUnsent() throws IOException {
        ((SocketChannel) key.channel()).setOption(StandardSocketOptions.SO_LINGER, 0);
    }

    private void leaveLoop() {
        closed = true;
        pause.cancel();
        receiver.close();
        responses.close();
        driver.remove(this);
        if (clientKey != null) driver.removeFromClient(clientKey);
        key.cancel();
    }

    /// Whether the socket can move to another loop with this frame: nothing else was received on it.
    boolean isMovable(ReceivedFrame frame) {
        return receiver.receivedBytes() == Integer.BYTES + frame.bytes().remaining()
                && transport instanceof Transport.Plain
                && !hasMoved;
    }

    /// Ends this connection, but leaves its socket open for another loop.
    SocketChannel detachSocket() {
        leaveLoop();
        driver.loop().execute(() -> owner.onClosed(this, "moved to another event loop"));
        return (SocketChannel) key.channel();
    }

    /// Handles the first frame of a socket that another loop has detached.
    void onMoved(ReceivedFrame firstFrame) {
        hasMoved = true;
        if (isClosing()) firstFrame.release();
        else handleFrame(firstFrame);
    }

    @Override
    public void encrypt() {
        encrypt(() -> {});
    }

    /// Encrypts the connection after the frames that were sent so far. Nothing is read until then.
    void encrypt(Runnable onEncrypted) {
        upgrade(() -> AnonymousTls.createEngine(isOutbound), driver.tlsThreads(true), onEncrypted);
    }

    /// The same with any engine, which is created by `keyOperations`.
    void upgrade(Supplier<SSLEngine> newEngine, Executor keyOperations, Runnable onEncrypted) {
        var upgrade = new TlsUpgrade(keyOperations, onEncrypted);
        tlsUpgrade = upgrade;
        driver.createTlsEngine(
                newEngine,
                keyOperations,
                engine -> {
                    upgrade.prepare(engine);
                    scheduleFlush();
                },
                failure -> close(CloseReason.TLS, "this node cannot encrypt connections: " + failure));
    }

    @Override
    public byte[] keyingMaterial() {
        if (transport instanceof TlsTransport tls) return tls.keyingMaterial();
        throw new IllegalStateException("the connection is not encrypted");
    }

    RequestOrder order() {
        return order;
    }

    ConnectionOwner owner() {
        return owner;
    }

    /// Adds the response to the request that was just received.
    void addResponse(Promise<OutboundFrame> response) {
        responses.add(response);
    }

    @Override
    public void send(OutboundFrame frame) {
        responses.add(Promise.completed(frame));
    }

    long unsentBytes() {
        return responses.heldBytes();
    }

    /// Logs and counts an exception of a handler.
    void reportFailure(Throwable failure) {
        driver.reportFailure(failure);
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public Loop loop() {
        return driver.loop();
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return remoteAddress;
    }

    @Override
    public InetSocketAddress localAddress() {
        return localAddress;
    }

    @Override
    public String listenerName() {
        return owner.name();
    }

    @Override
    public String certificateName() {
        return transport.certificateName();
    }

    @Override
    public String certificateIssuer() {
        return transport.certificateIssuer();
    }

    @Override
    public @Nullable Object attachment() {
        return attachment;
    }

    @Override
    public void attach(Object attachment) {
        this.attachment = attachment;
    }

    @Override
    public void setMaxFrameBytes(int maxBytes) {
        int limit = owner.traffic().maxFrameBytes(driver.limits());
        receiver.setMaxFrameBytes(Math.min(maxBytes, limit));
        requiresLogin = maxBytes < limit;
        if (isClientUnknown && !requiresLogin) onClientKnown();
    }

    /// The connection was accepted from a client that has not said anything yet.
    void setUnknownClient() {
        setClient(remoteAddress.getAddress());
        isClientUnknown = true;
        driver.unknownClients().add(this);
    }

    private void onClientKnown() {
        isClientUnknown = false;
        driver.unknownClients().remove(this);
    }

    /// Whether a client that has not logged in, or has not finished the TLS handshake, occupies memory that others
    /// may need.
    boolean holdsMemoryBeforeLogin() {
        return (requiresLogin || !transport.isEstablished())
                && (receiver.hasPartialFrame() || transport.heldBytes() > 0);
    }

    @Override
    public void setClient(Object newClient) {
        if (closed || newClient.equals(clientKey)) return;
        if (clientKey != null) driver.removeFromClient(clientKey);
        clientKey = newClient;
        client = driver.addToClient(newClient);
    }

    @Override
    public void pauseRequests(long durationNs) {
        if (!closed) pause.startOrExtend(durationNs);
    }

    /// Whether only the frame that is received in part may be read to its end.
    ///
    /// In the pause for a quota, complete frames are handled nevertheless, and a partial frame is completed:
    /// memory that all connections share must not be occupied for as long as a pause takes. Behind an exclusive
    /// request both wait. Of the next frame only the size is read, so that the end of the connection is noticed.
    boolean isPaused() {
        return pause.isActive() || order.isExclusive();
    }

    @Override
    public void closeAfterResponses(String details) {
        closeAfterResponses(CloseReason.ASKED, details);
    }

    @Override
    public void askToReconnect(String details) {
        if (!isClosing()) pendingClose = new ClosingCause(CloseReason.ASKED, details, true);
        scheduleFlush();
    }

    @Override
    public void sendElsewhere(String details) {
        loop().atIterationEnd(() -> closeAfterResponses(details));
    }

    @Override
    public void close(String details) {
        if (loop().inEventLoop()) {
            close(CloseReason.ASKED, details);
        } else {
            loop().execute(() -> close(CloseReason.ASKED, details));
        }
    }

    @Override
    public String toString() {
        return isOutbound
                ? "to " + remoteAddress + " for " + owner.name()
                : "from " + remoteAddress + " to " + owner.name();
    }

    private void read() throws IOException {
        int read = receiver.receive(transport);
        if (read > 0) {
            timeouts.onTraffic(driver.nowNs());
            driver.countReceived(read);
        } else if (read == FrameReceiver.NO_MEMORY) {
            waitsForMemory = true;
            driver.retryWhenMemoryFreed(this);
        } else if (read < 0) {
            close(CloseReason.PEER, "closed by the peer");
        }
        var upgrade = tlsUpgrade;
        if (upgrade != null && upgrade.hasStarted() && !closed && transport.isEstablished()) {
            tlsUpgrade = null;
            upgrade.onEncrypted().run();
        }
    }

    private boolean mayRead() {
        return !waitsForMemory
                && !receiver.hasCompleteFrames()
                && !(isPaused() && receiver.hasOnlySizeField())
                && !(order.isExclusive() && receiver.hasPartialFrame())
                && mayHandleFrame()
                && !transport.isReadPaused();
    }

    private void updateInterest() {
        if (closed) return;
        boolean mayRead = mayRead();
        boolean waitsForSocket = responses.isBlocked() || transport.hasUnsentBytes();
        if (mayRead && transport.hasReadableBytes()) driver.enqueue(this, SelectionKey.OP_READ);
        int ops = (mayRead ? SelectionKey.OP_READ : 0) | (waitsForSocket ? SelectionKey.OP_WRITE : 0);
        if (ops == interestOps) return;
        interestOps = ops;
        key.interestOps(ops);
    }

    /// Closes the connection because of an unexpected exception.
    void fail(Throwable failure) {
        reportFailure(failure);
        close(CloseReason.FAILURE, failure.toString());
    }
}
