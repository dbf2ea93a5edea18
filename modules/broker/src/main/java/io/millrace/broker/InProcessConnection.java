package io.millrace.broker;

import io.millrace.metadata.image.AccessControlImage;
import io.millrace.model.Requester;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.Loop;
import io.millrace.net.OutboundFrame;
import io.millrace.request.ConnectionState;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// A connection of a client to this node that has no socket, such as that of a client of the HTTP port. The same
/// [FrameHandler]s as for Kafka's clients handle its requests, so the client logs in, and has the same rights and
/// quotas.
///
/// Any thread may use it; its state belongs to the event loop. Unlike those of a socket, requests do not wait for
/// each other: they belong to independent HTTP requests.
public final class InProcessConnection extends SocketlessConnection implements AutoCloseable {

    private static final int SIZE_BYTES = Integer.BYTES;

    /// Who connects.
    ///
    /// @param address         of the client, for ACLs, quotas and the log
    /// @param certificateName see [Connection#certificateName]
    /// @param listener        the listener whose addresses responses name
    public record Client(InetSocketAddress address, String certificateName, String listener) {}

    /// A request without a response; each object is one request.
    private static final class PendingRequest {
        private final ByteBuffer frame;
        private final Requester requester;
        private final CompletableFuture<ByteBuffer> response = new CompletableFuture<>();

        PendingRequest(ByteBuffer frame, Requester requester) {
            this.requester = requester;
            this.frame = frame;
        }
    }

    private final FrameHandler handler;
    private final Client client;
    private final Set<PendingRequest> pending = new LinkedHashSet<>();
    private final Queue<PendingRequest> paused = new ArrayDeque<>();
    private int pauses;

    /// Of the request that is being handled.
    private Requester requester = Requester.NODE;

    /// Why the connection closes after the pending responses; null while it stays open.
    private @Nullable String closingReason;

    /// Why it is closed; null while it is open.
    private @Nullable String closedReason;

    private InProcessConnection(FrameHandler handler, Loop loop, Client client) {
        super(loop, client.address(), client.listener());
        this.handler = handler;
        this.client = client;
    }

    /// @param handler the requests go there, and only there
    public static InProcessConnection open(FrameHandler handler, Loop loop, Client client) {
        var connection = new InProcessConnection(handler, loop, client);
        connection.run(() -> handler.onOpened(connection));
        return connection;
    }

    /// A connection of a user that needs no login here: it has a certificate, or has logged in to another node.
    public static InProcessConnection ofUser(
            FrameHandler handler, Loop loop, Client client, KafkaPrincipal user, Set<String> groups) {
        var connection = new InProcessConnection(handler, loop, client);
        var state = ConnectionState.of(connection);
        state.setPrincipal(user);
        state.setUserGroups(groups);
        return connection;
    }

    /// Handles a request.
    ///
    /// @param frame without the size field; must not be changed until there is a response
    /// @return completes on the event loop, with the response without its size field; empty if the request has none
    ///         (acks=0). Fails with an [IOException] if the connection closes before.
    public CompletableFuture<ByteBuffer> send(ByteBuffer frame) {
        return send(frame, Requester.NODE);
    }

    /// The same for a client.
    public CompletableFuture<ByteBuffer> send(ByteBuffer frame, Requester sender) {
        var request = new PendingRequest(frame, sender);
        if (!run(() -> handle(request)))
            request.response.completeExceptionally(new IOException("this node is stopping"));
        return request.response;
    }

    /// Who the client is now. Event loop only.
    public KafkaPrincipal principal() {
        return ConnectionState.of(this).principal();
    }

    /// The groups of that user. Event loop only.
    public Set<String> userGroups() {
        return ConnectionState.of(this).userGroups();
    }

    /// Whether it is open, and a new login with the same credential would have the same result. Otherwise it closes
    /// after the pending responses.
    ///
    /// @param current the newest users of this node, which the event loop may not have yet
    public CompletableFuture<Boolean> isUsable(long nowNs, AccessControlImage current) {
        var usable = new CompletableFuture<Boolean>();
        boolean isRunning = run(() -> {
            var refusal = ConnectionState.of(this).loginReuseRefusal(nowNs, current);
            if (!refusal.isEmpty()) closeAfterResponses(refusal);
            usable.complete(closedReason == null && closingReason == null);
        });
        if (!isRunning) usable.complete(false);
        return usable;
    }

    private boolean run(Runnable work) {
        try {
            loop().execute(work);
            return true;
        } catch (RejectedExecutionException _) {
            return false; // the loop has ended, and with it the connection
        }
    }

    private void handle(PendingRequest request) {
        var reason = closedReason != null ? closedReason : closingReason;
        if (reason != null) {
            request.response.completeExceptionally(new IOException(reason));
            return;
        }
        if (pauses > 0 && !isShareAcknowledge(request.frame)) {
            paused.add(request);
            return;
        }
        requester = request.requester;
        pending.add(request);
        try {
            handler.onFrame(this, Frame.onHeap(request.frame)).thenAccept(frame -> respond(request, frame));
        } catch (RuntimeException e) {
            close("a request failed: " + e.getMessage());
        }
    }

    /// It does not wait for the pause of a quota, in which the locks of its jobs would expire.
    private static boolean isShareAcknowledge(ByteBuffer frame) {
        return frame.remaining() >= Short.BYTES && frame.getShort(frame.position()) == ApiKeys.SHARE_ACKNOWLEDGE.id;
    }

    private void respond(PendingRequest request, OutboundFrame frame) {
        try {
            var bytes = bytesOf(frame);
            if (pending.remove(request)) request.response.complete(bytes);
        } catch (IOException e) {
            pending.remove(request);
            request.response.completeExceptionally(e);
        }
        if (pending.isEmpty() && closingReason != null) close(closingReason);
    }

    /// The content of a response. File regions are read, as for a connection with TLS.
    private static ByteBuffer bytesOf(OutboundFrame frame) throws IOException {
        int size = 0;
        for (var part : frame.parts()) {
            size += switch (part) {
                case OutboundFrame.Bytes(var bytes) -> bytes.remaining();
                case OutboundFrame.FileRegion region -> region.remainingBytes();
            };
        }
        var content = ByteBuffer.allocate(size);
        IOException failure = null;
        for (var part : frame.parts()) {
            switch (part) {
                case OutboundFrame.Bytes(var bytes) -> content.put(bytes);
                case OutboundFrame.FileRegion region -> {
                    try {
                        while (failure == null && region.remainingBytes() > 0)
                            if (region.read(content) == 0) failure = new IOException("the log was truncated");
                    } catch (IOException e) {
                        failure = e;
                    } finally {
                        region.release();
                    }
                }
            }
        }
        if (failure != null) throw failure;
        return size == 0 ? content : content.flip().position(SIZE_BYTES).slice();
    }

    @Override
    public Requester requester() {
        return requester;
    }

    @Override
    public void pauseRequests(long durationNs) {
        pauses++;
        loop().schedule(durationNs, () -> {
            if (--pauses > 0) return;
            var waiting = List.copyOf(paused);
            paused.clear();
            waiting.forEach(this::handle); // one may close the connection, or pause it again
        });
    }

    @Override
    public void closeAfterResponses(String details) {
        if (closingReason == null) closingReason = details;
        if (pending.isEmpty()) close(details);
    }

    /// Other HTTP requests of the client use the connection too, and this one has its response.
    @Override
    public void onUnansweredRefusal(String details) {}

    @Override
    public void close() {
        close("the client has left");
    }

    @Override
    public void close(String details) {
        if (!loop().inEventLoop()) {
            run(() -> close(details));
            return;
        }
        if (closedReason != null) return;
        closedReason = details;
        var failure = new IOException(details);
        for (var request : pending) request.response.completeExceptionally(failure);
        pending.clear();
        for (var request : paused) request.response.completeExceptionally(failure);
        paused.clear();
        handler.onClosed(this);
    }

    @Override
    public String certificateName() {
        return client.certificateName();
    }

    @Override
    public String toString() {
        return "%s over HTTP".formatted(client.address());
    }
}
