package io.millrace.rpc;

import io.millrace.config.HostPort;
import io.millrace.net.DialHandler;
import io.millrace.net.Frame;
import io.millrace.net.Loop;
import io.millrace.net.OutboundConnection;
import io.millrace.net.OutboundFrame;
import io.millrace.net.Traffic;
import io.millrace.rpc.Handshake.Side;
import io.millrace.rpc.RpcResult.Failed;
import io.millrace.rpc.RpcResult.FailureKind;
import java.net.InetSocketAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One connection of an [RpcChannel], from the host name lookup to its end. Belongs to the event loop of the
/// channel.
///
/// A request is in `pendingRequests` from when it is queued until it has its result. The code that removes it
/// completes it, so each is completed exactly once. Requests are sent in the order of the queue, as soon as both
/// sides are authenticated, and their responses arrive in the same order.
final class RpcConnection implements DialHandler {

    private static final Logger LOG = LoggerFactory.getLogger(RpcConnection.class);

    /// The states of the connection, in their order.
    private enum Stage {
        CONNECTING,
        HANDSHAKE_SENT,
        ENCRYPTING,
        PROOF_SENT,
        READY,
        CLOSED
    }

    /// How many requests may be pending on one connection; further ones fail.
    private static final int MAX_PENDING_REQUESTS = 1 << 16;

    /// How many bytes may wait to be sent. Above that, further requests fail, and a one-way message closes the
    /// connection.
    private static final long MAX_UNSENT_BYTES = 64 << 20;

    /// Long enough for the first SYN and two retransmissions.
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);

    private static final long WATCH_INTERVAL_NS = Duration.ofMillis(500).toNanos();

    private final RpcChannelFactory factory;
    private final Loop loop;
    private final String purpose;
    private final int expectedNode;
    private final HostPort address;
    private final Handshake localHandshake;
    private final ArrayDeque<PendingRequest> pendingRequests = new ArrayDeque<>();

    /// One-way messages that wait for authentication. They are sent after the requests that wait for it.
    private final ArrayDeque<OutboundFrame> queuedOneWay = new ArrayDeque<>();

    private Stage stage = Stage.CONNECTING;
    private int nextCorrelationId;
    private boolean isWatched;

    /// Bytes of requests and one-way messages that wait for authentication.
    private long queuedBytes;

    private @Nullable OutboundConnection connection;
    private @Nullable Handshake remoteHandshake;
    private byte[] keyingMaterial = Handshake.NOT_ENCRYPTED;
    private List<ClusterKey> provedKeys = List.of();
    private Loop.@Nullable Timer deadline;
    private @Nullable PushListener pushListener;

    /// @param expectedNode the id that the other side must have, or [RpcChannel.Target#ANY_NODE]
    RpcConnection(RpcChannelFactory factory, Loop loop, String purpose, int expectedNode, HostPort address) {
        this.factory = factory;
        this.loop = loop;
        this.purpose = purpose;
        this.expectedNode = expectedNode;
        this.address = address;
        localHandshake = factory.newHandshake();
    }

    /// Without a listener, a pushed frame closes the connection.
    void setPushListener(@Nullable PushListener listener) {
        pushListener = listener;
    }

    /// Resolves the address and connects. If that fails, the pending requests fail.
    void connect() {
        factory.hostResolver().resolve(address, loop, this::onAddressResolved);
    }

    /// Queues a request, and sends it as soon as both sides are authenticated. It completes within `timeout`.
    void enqueue(PendingRequest request, Duration timeout) {
        if (pendingRequests.size() >= MAX_PENDING_REQUESTS || unsentBytes() > MAX_UNSENT_BYTES) {
            request.onFailure(new Failed(
                    FailureKind.UNREACHABLE,
                    "%d requests to %s are pending already, with %d unsent bytes"
                            .formatted(pendingRequests.size(), address, unsentBytes())));
            return;
        }
        request.onQueued(nextCorrelationId, loop.schedule(timeout.toNanos(), () -> onDeadline(request, timeout)));
        nextCorrelationId = (nextCorrelationId + 1) & Integer.MAX_VALUE;
        pendingRequests.add(request);
        if (stage == Stage.READY) {
            proveChangedKeys();
            send(request.frame());
        } else {
            queuedBytes += request.sizeBytes();
        }
    }

    /// See [RpcChannel#givingUpWhen]. Lasts while requests are pending.
    void watch(BooleanSupplier shouldGiveUp) {
        if (isWatched || pendingRequests.isEmpty()) return;
        isWatched = true;
        int awaited = pendingRequests.element().correlationId();
        loop.schedule(WATCH_INTERVAL_NS, () -> {
            isWatched = false;
            boolean isStuck =
                    !pendingRequests.isEmpty() && pendingRequests.element().correlationId() == awaited;
            if (isStuck && shouldGiveUp.getAsBoolean())
                close(new Failed(FailureKind.CONNECTION_LOST, address + " is out of reach"));
            else watch(shouldGiveUp);
        });
    }

    /// Sends a one-way message. A connection whose peer does not read is closed: a lost message must always show
    /// as a lost connection.
    void sendOneWay(OutboundFrame frame) {
        if (stage == Stage.CLOSED) return;
        if (unsentBytes() > MAX_UNSENT_BYTES) {
            close(new Failed(
                    FailureKind.CONNECTION_LOST,
                    "%s does not read: %d bytes are unsent".formatted(address, unsentBytes())));
        } else if (stage == Stage.READY) {
            proveChangedKeys();
            send(frame);
        } else {
            queuedOneWay.add(frame);
            queuedBytes += frame.heldBytes();
        }
    }

    /// Whether the connection is closed, so that requests need a new one.
    boolean isClosed() {
        return stage == Stage.CLOSED;
    }

    /// Why later requests need a new connection, with a new handshake; empty when they do not. Either this node
    /// has another identity now and no pending request, or the cluster was upgraded and the other node was not.
    String outdatedReason() {
        if (pendingRequests.isEmpty() && !localHandshake.identity().equals(factory.localIdentity()))
            return "the identity of this node has changed";
        return remoteHandshake == null ? "" : factory.outdatedRelease(remoteHandshake.identity());
    }

    /// Closes the connection, and completes all pending requests with `failure`. Later calls do nothing.
    void close(Failed failure) {
        if (stage == Stage.CLOSED) return;
        stage = Stage.CLOSED;
        if (deadline != null) deadline.cancel();
        if (connection != null) connection.close(failure.reason());
        queuedOneWay.clear();
        var requests = List.copyOf(pendingRequests);
        pendingRequests.clear();
        for (var request : requests) {
            try {
                request.onFailure(failure);
            } catch (RuntimeException e) { // the other requests must complete all the same
                LOG.error("the callback of a failed request to {} has thrown an exception", address, e);
            }
        }
        if (pushListener != null) pushListener.onConnectionClosed(failure.reason());
    }

    /// The control loop comes after the loops with partitions.
    @Override
    public Traffic traffic() {
        return loop.index() < factory.dialer().loopCount() ? Traffic.REPLICATION : Traffic.CONTROL;
    }

    @Override
    public void onOpened() {
        if (stage == Stage.CLOSED || connection == null) return;
        connection.setMaxFrameBytes(Handshake.MAX_FRAME_BYTES);
        deadline = loop.schedule(
                Handshake.TIMEOUT_NS,
                () -> close(new Failed(FailureKind.UNREACHABLE, address + " did not complete the handshake in time")));
        var request = RpcHeader.newRequest(PeerApi.HANDSHAKE, localHandshake.sizeBytes() + LoopAffinity.SIZE_BYTES);
        localHandshake.write(request);
        LoopAffinity.write(loop.index(), factory.dialer().loopCount(), request);
        stage = Stage.HANDSHAKE_SENT;
        send(OutboundFrame.of(request.flip()));
    }

    @Override
    public void onFrame(Frame frame) {
        var bytes = frame.bytes();
        int correlationId = bytes.getInt();
        if (stage == Stage.READY && pushListener != null && correlationId == RpcHeader.ONE_WAY_CORRELATION_ID) {
            try {
                pushListener.onPushed(bytes);
            } finally {
                frame.release();
            }
            return;
        }
        if (stage == Stage.READY) {
            var request = pendingRequests.peek();
            if (request == null || request.correlationId() != correlationId) {
                throw new IllegalArgumentException("unexpected correlation id " + correlationId + " in a response");
            }
            pendingRequests.remove();
            request.onResponse(remoteIdentity(), frame);
            return;
        }
        try {
            switch (stage) {
                case HANDSHAKE_SENT -> onServerHandshake(bytes);
                case ENCRYPTING -> throw new IllegalArgumentException("a response without a request");
                case PROOF_SENT -> onServerProof(bytes);
                case CONNECTING, READY, CLOSED -> {}
            }
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the handshake is truncated", e);
        } finally {
            frame.release();
        }
    }

    @Override
    public void onEnded(EndReason endReason, String reason) {
        if (stage == Stage.CLOSED) return;
        if (stage != Stage.READY) factory.hostResolver().evict(address);
        close(
                switch (endReason) {
                    case REFUSED ->
                        new Failed(
                                FailureKind.CONNECTION_REFUSED,
                                address + " refused the connection: no process listens there");
                    case UNREACHABLE -> new Failed(FailureKind.UNREACHABLE, address + " cannot be reached: " + reason);
                    case CLOSED ->
                        stage == Stage.READY
                                ? new Failed(
                                        FailureKind.CONNECTION_LOST,
                                        "the connection to " + address + " was closed: " + reason)
                                : new Failed(
                                        FailureKind.UNREACHABLE,
                                        address + " closed the connection during the handshake");
                });
    }

    private void onAddressResolved(@Nullable InetSocketAddress resolved) {
        if (stage == Stage.CLOSED) return;
        if (resolved == null) {
            close(new Failed(FailureKind.UNREACHABLE, "cannot resolve the host name " + address.host()));
            return;
        }
        try {
            connection = factory.dialer().dial(resolved, purpose, loop, CONNECT_TIMEOUT, this);
        } catch (RejectedExecutionException e) {
            close(new Failed(FailureKind.UNREACHABLE, "this node is stopping"));
        }
    }

    /// Handles the handshake of the server. If the two nodes may connect, encrypts the connection, unless the
    /// server is of a release that does not.
    private void onServerHandshake(ByteBuffer handshake) {
        var refusal = Handshake.readText(handshake);
        var server = Handshake.read(handshake);
        if (refusal.isEmpty()) refusal = Handshake.incompatibility(localHandshake.identity(), server.identity());
        if (refusal.isEmpty() && expectedNode != RpcChannel.Target.ANY_NODE)
            refusal = Handshake.otherNode(expectedNode, localHandshake.identity(), server.identity());
        if (refusal.isEmpty()) refusal = factory.outdatedRelease(server.identity());
        if (!refusal.isEmpty()) {
            refuse(refusal);
            return;
        }
        remoteHandshake = server;
        if (server.encrypts() && connection != null) {
            stage = Stage.ENCRYPTING;
            connection.encrypt(() -> onEncrypted(server));
        } else {
            sendProof(server);
        }
    }

    private void onEncrypted(Handshake server) {
        if (stage == Stage.CLOSED || connection == null) return;
        keyingMaterial = connection.keyingMaterial();
        sendProof(server);
    }

    /// Proves that this node knows the cluster key.
    private void sendProof(Handshake server) {
        stage = Stage.PROOF_SENT;
        send(OutboundFrame.of(proofs(PeerApi.AUTHENTICATE, server)));
    }

    /// Without a proof of the next key, the server would close this connection when it drops the key in use.
    @SuppressWarnings("ReferenceEquality") // a ring returns the same list until its keys change
    private void proveChangedKeys() {
        if (provedKeys == factory.keys() || remoteHandshake == null) return;
        var request = proofs(PeerApi.NEW_PROOFS, remoteHandshake);
        RpcHeader.setCorrelationId(request, RpcHeader.ONE_WAY_CORRELATION_ID);
        send(OutboundFrame.of(request));
    }

    /// A request with a proof for each key of this node.
    private ByteBuffer proofs(PeerApi api, Handshake server) {
        provedKeys = factory.keys();
        var request = RpcHeader.newRequest(api, provedKeys.size() * ClusterKey.PROOF_BYTES);
        for (var key : provedKeys)
            request.put(Handshake.proof(key, Side.CLIENT, localHandshake, server, keyingMaterial));
        return request.flip();
    }

    /// Handles the response to the proof of this node: a refusal, or the proof of the server.
    private void onServerProof(ByteBuffer response) {
        var refusal = Handshake.readText(response);
        if (!refusal.isEmpty() || remoteHandshake == null) {
            refuse(refusal);
            return;
        }
        var proof = new byte[ClusterKey.PROOF_BYTES];
        response.get(proof);
        var server = remoteHandshake;
        if (provedKeys.stream()
                .map(key -> Handshake.proof(key, Side.SERVER, localHandshake, server, keyingMaterial))
                .noneMatch(expected -> MessageDigest.isEqual(expected, proof))) {
            refuse(Handshake.keyMismatch(localHandshake.identity(), remoteHandshake.identity()));
            return;
        }
        if (deadline != null) deadline.cancel();
        if (connection != null) connection.setMaxFrameBytes(Integer.MAX_VALUE);
        stage = Stage.READY;
        queuedBytes = 0;
        proveChangedKeys();
        pendingRequests.forEach(request -> send(request.frame()));
        queuedOneWay.forEach(this::send);
        queuedOneWay.clear();
    }

    private void refuse(String why) {
        // the host name may have moved to another address
        factory.hostResolver().evict(address);
        factory.refusalLog()
                .logOncePerPeriod(
                        address.toString(), "no connection to " + address + " for " + purpose + ": " + why, loop);
        close(new Failed(FailureKind.HANDSHAKE_REFUSED, why));
    }

    /// A response that arrived while the event loop was paused, say by the garbage collector, is in time. It is
    /// read in this iteration, so the check runs at its end.
    private void onDeadline(PendingRequest request, Duration timeout) {
        loop.atIterationEnd(() -> failOverdue(request, timeout));
    }

    /// Responses arrive in order, so one that is overdue delays all behind it: close the connection.
    private void failOverdue(PendingRequest request, Duration timeout) {
        if (!pendingRequests.remove(request)) return;
        if (stage == Stage.READY) {
            request.onFailure(new Failed(FailureKind.TIMED_OUT, address + " did not respond within " + timeout));
            close(new Failed(FailureKind.CONNECTION_LOST, address + " did not respond to an earlier request in time"));
        } else {
            queuedBytes -= request.sizeBytes();
            request.onFailure(
                    new Failed(FailureKind.UNREACHABLE, "could not connect to " + address + " within " + timeout));
        }
    }

    private void send(OutboundFrame frame) {
        if (connection != null) connection.send(frame);
    }

    private long unsentBytes() {
        return queuedBytes + (connection == null ? 0 : connection.unsentBytes());
    }

    private PeerIdentity remoteIdentity() {
        if (remoteHandshake == null) throw new IllegalStateException("a response before authentication");
        return remoteHandshake.identity();
    }
}
