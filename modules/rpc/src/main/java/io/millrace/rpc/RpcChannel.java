package io.millrace.rpc;

import io.millrace.config.HostPort;
import io.millrace.model.Promise;
import io.millrace.net.Frame;
import io.millrace.net.Loop;
import io.millrace.net.OutboundFrame;
import io.millrace.rpc.RpcResult.Failed;
import io.millrace.rpc.RpcResult.FailureKind;
import io.millrace.rpc.RpcResult.Response;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends requests to one other node, over one connection. It connects with the first request, and reconnects with
/// the next request after the connection was lost. Responses arrive in the order of the requests, so a long poll
/// delays everything behind it: use a channel of its own for that.
///
/// Each request gets exactly one result, and is never sent twice. After [FailureKind#CONNECTION_LOST] or
/// [FailureKind#TIMED_OUT] the caller decides whether to retry, which opens a new connection.
///
/// Belongs to one event loop.
public final class RpcChannel implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RpcChannel.class);
    private static final Failed CLOSED = new Failed(FailureKind.CONNECTION_LOST, "this node has closed the channel");

    /// The node to connect to.
    ///
    /// @param nodeId  its id, or [#ANY_NODE]
    /// @param address its address, empty while it is unknown; read for each connection
    record Target(int nodeId, Supplier<Optional<HostPort>> address) {

        static final int ANY_NODE = -1;
    }

    private final RpcChannelFactory factory;
    private final Target target;
    private final String purpose;
    private final Loop loop;
    private @Nullable RpcConnection connection;
    private @Nullable PushListener pushListener;
    private @Nullable BooleanSupplier shouldGiveUp;
    private boolean closed;

    RpcChannel(RpcChannelFactory factory, Target target, String purpose, Loop loop) {
        this.factory = factory;
        this.target = target;
        this.purpose = purpose;
        this.loop = loop;
    }

    /// Sends a request. The promise completes exactly once, after `timeout` at the latest. Call it on the event
    /// loop of the channel.
    ///
    /// @param body the request, from position to limit; it must not be modified until the promise completes
    public Promise<RpcResult> send(PeerApi api, ByteBuffer body, Duration timeout) {
        var promise = new Promise<RpcResult>();
        var header = RpcHeader.newRequestHeader(api, body.remaining());
        send(new PendingRequest(header, body.slice(), new ResponseCopier(promise)), timeout);
        return promise;
    }

    /// Sends a request from any thread. Dependent stages of the future without an executor run on the event loop
    /// of the channel.
    public CompletableFuture<RpcResult> sendFromAnyThread(PeerApi api, ByteBuffer body, Duration timeout) {
        var future = new CompletableFuture<RpcResult>();
        try {
            loop.execute(() -> send(api, body, timeout).thenAccept(future::complete));
        } catch (RejectedExecutionException e) {
            LOG.debug("{} request after event loop {} had stopped", api, loop.index(), e);
            future.complete(CLOSED);
        }
        return future;
    }

    /// Sends a one-way message. It is lost when there is no connection and none is being opened. Call it on the
    /// event loop of the channel.
    ///
    /// @param body from position to limit; copied
    public void sendOneWay(PeerApi api, ByteBuffer body) {
        sendOneWay(RpcHeader.newRequest(api, body.remaining()).put(body.slice()).flip());
    }

    /// Closes the channel: pending and later requests fail with [FailureKind#CONNECTION_LOST]. Thread-safe. Call
    /// it before the event loops are closed.
    @Override
    public void close() {
        if (loop.inEventLoop()) {
            closed = true;
            if (connection != null) connection.close(CLOSED);
            return;
        }
        try {
            loop.execute(this::close);
        } catch (RejectedExecutionException e) {
            LOG.debug("channel closed after event loop {} had stopped, which closed the connection", loop.index(), e);
        }
    }

    /// Lets requests fail before their timeout, with [FailureKind#CONNECTION_LOST], if responses stay away while
    /// `condition` holds. Call this before the first request.
    public RpcChannel givingUpWhen(BooleanSupplier condition) {
        shouldGiveUp = condition;
        return this;
    }

    /// Call this before the first request.
    public void setPushListener(PushListener listener) {
        pushListener = listener;
    }

    /// Sends a request that is encoded already.
    public void send(PendingRequest request, Duration timeout) {
        assert loop.inEventLoop() : "not on the event loop of the channel";
        var current = connection;
        var outdated = current == null ? "" : current.outdatedReason();
        if (current != null && !outdated.isEmpty()) current.close(new Failed(FailureKind.CONNECTION_LOST, outdated));
        if (closed) {
            request.onFailure(CLOSED);
        } else if (current == null || current.isClosed()) {
            var address = target.address().get();
            if (address.isEmpty()) {
                request.onFailure(new Failed(FailureKind.ADDRESS_UNKNOWN, "the address of the node is unknown"));
            } else {
                var opened = new RpcConnection(factory, loop, purpose, target.nodeId(), address.get());
                connection = opened;
                opened.setPushListener(pushListener);
                opened.enqueue(request, timeout);
                opened.connect();
            }
        } else {
            current.enqueue(request, timeout);
        }
        if (connection != null && shouldGiveUp != null) connection.watch(shouldGiveUp);
    }

    /// Sends a one-way message that is encoded already.
    public void sendOneWay(ByteBuffer frame) {
        if (connection != null) connection.sendOneWay(OutboundFrame.of(frame));
    }

    /// Whether the next request can use the current connection, or the one that is being opened.
    public boolean isOpen() {
        return connection != null
                && !connection.isClosed()
                && connection.outdatedReason().isEmpty();
    }

    /// Copies the response, and releases the receive buffer.
    private record ResponseCopier(Promise<RpcResult> promise) implements PendingRequest.Callback {

        @Override
        public void onResponse(PeerIdentity responder, Frame response) {
            promise.complete(new Response(responder, PendingRequest.Callback.takeBytes(response)));
        }

        @Override
        public void onFailure(Failed failure) {
            promise.complete(failure);
        }
    }
}
