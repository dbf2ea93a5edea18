package io.millrace.request;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Promise;
import io.millrace.model.Requester;
import io.millrace.model.access.Client;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.replica.Shard;
import io.millrace.request.quota.RequestQuotas;
import io.millrace.wire.Request;
import io.millrace.wire.RequestTooLargeException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// The context of one request in progress: header, connection, shard, reserved memory and metrics.
public final class RequestContext {

    /// The most heap that one parsed request may take, without records. For comparison: an OffsetCommit for
    /// 80,000 partitions takes about 58 MiB.
    public static final long MAX_PARSED_BYTES = 64 << 20;

    /// The objects for a group or transaction in a list, and their encoding.
    private static final int LISTED_BYTES = 200;

    /// Smaller frames share their receive buffer with other connections.
    private static final int MAX_COPIED_BYTES = 256 << 10;

    /// Who has to release the request's bytes.
    private enum FrameOwner {
        /// The code that has received the frame, when the handler has returned.
        CALLER,
        /// The code that lets the request wait for memory.
        WAITER,
        /// The handler, after [RequestContext#takeFrame].
        HANDLER
    }

    private final Connection connection;
    private final Requester requester;
    private final Shard shard;
    private final ApiMetrics metrics;
    private final RequestMemory memory;
    private Request request;
    private Frame frame;
    private FrameOwner frameOwner = FrameOwner.CALLER;

    private @Nullable RequestQuotas quotas;

    /// The errors in the response. Guarded by this object: other loops report errors too.
    private @Nullable Set<Errors> errors;

    private @Nullable String errorMessage;
    private Access access = Access.UNLIMITED;
    private boolean expectsNoResponse;

    public RequestContext(
            Request request,
            Connection connection,
            Shard shard,
            Frame frame,
            ApiMetrics metrics,
            RequestMemory memory) {
        this.request = request;
        this.connection = connection;
        this.requester = connection.requester();
        this.shard = shard;
        this.frame = frame;
        this.metrics = metrics;
        this.memory = memory;
    }

    /// The header, and the bytes of the body.
    public Request request() {
        return request;
    }

    public String api() {
        return request.api().name;
    }

    /// Counts the request of a client as queued for as long as it waits for `response`.
    public void countQueued(Promise<?> response) {
        if (!response.isDone() && !ConnectionState.isNode(connection)) metrics.countQueued(connectionState(), response);
    }

    /// Counts the request when its response is ready.
    public void countRequest(long elapsedNs) {
        metrics.countRequest(elapsedNs);
    }

    /// The quotas of the client; null if none applies to it.
    public @Nullable RequestQuotas quotas() {
        return quotas;
    }

    public void setQuotas(RequestQuotas quotas) {
        this.quotas = quotas;
    }

    public short version() {
        return request.version();
    }

    /// The client id from the request header; empty if there is none.
    public String clientId() {
        var id = request.clientId();
        return id == null ? "" : id;
    }

    /// The client's address in the form that Kafka shows, for example `/127.0.0.1`.
    public String clientHost() {
        var address = connection.remoteAddress().getAddress();
        return address == null ? "" : "/" + address.getHostAddress();
    }

    public Connection connection() {
        return connection;
    }

    /// Who waits for the response. Pass it on with each command for the controller.
    public Requester requester() {
        return requester;
    }

    public ConnectionState connectionState() {
        return ConnectionState.of(connection);
    }

    /// Who sends the request, see [ConnectionState#principal].
    public KafkaPrincipal principal() {
        return connectionState().principal();
    }

    /// What the sender of this request may do, at this moment.
    public Access access() {
        return access;
    }

    /// Limits the client to what the ACLs allow it.
    ///
    /// @param decisions those of this event loop
    public void limitAccess(AccessDecisions decisions) {
        access = connectionState().access(() -> decisions.of(client()));
    }

    /// Who sends the request, and from where, as ACLs name it.
    public Client client() {
        return new Client(
                principal().toString(), hostAddress(), connectionState().userGroups());
    }

    private String hostAddress() {
        var address = connection.remoteAddress().getAddress();
        return address == null ? "" : address.getHostAddress();
    }

    /// The response that refuses the whole request with this error, as Kafka builds it. Only before the handler
    /// has returned.
    public ApiMessage errorResponse(Errors code) {
        // the same bytes have been parsed within the limit of time before
        return request.errorResponse(countError(code), MAX_PARSED_BYTES, () -> 0);
    }

    /// The same with a message of its own, if the response has one.
    public ApiMessage errorResponse(Errors code, String message) {
        return request.errorResponse(countError(code).exception(message), MAX_PARSED_BYTES, () -> 0);
    }

    /// The right to do something with a resource, which the client lacks.
    public MissingRight missingRight(Operation operation, ResourceType type, String name) {
        return new MissingRight(principal().toString(), operation, type, name);
    }

    /// The shard of the connection's loop, where the handler runs.
    public Shard shard() {
        return shard;
    }

    /// The cluster image of this iteration of the event loop.
    public ClusterImage image() {
        return shard.image();
    }

    /// Counts an error that the response will contain, and returns it; NONE is not counted. Thread-safe.
    public Errors countError(Errors code) {
        if (code == Errors.NONE) return code;
        metrics.countError(code);
        synchronized (this) {
            if (errors == null) errors = EnumSet.noneOf(Errors.class);
            errors.add(code);
        }
        return code;
    }

    /// Explains the error of a response that has no field for a message; `millrace why` shows it. On the request's
    /// loop.
    public void setErrorMessage(@Nullable String message) {
        errorMessage = message;
    }

    /// See [#setErrorMessage]; null if there is none.
    public @Nullable String errorMessage() {
        return errorMessage;
    }

    /// The errors that the response contains, for the audit log.
    public synchronized Set<Errors> errors() {
        return errors == null ? Set.of() : EnumSet.copyOf(errors);
    }

    /// Transfers ownership of the request's bytes to the caller, who must run the returned action exactly once, on
    /// any thread, to release them.
    public Runnable takeFrame() {
        frameOwner = FrameOwner.HANDLER;
        return frame::release;
    }

    public boolean isFrameTaken() {
        return frameOwner == FrameOwner.HANDLER;
    }

    /// Called by the receiver of the frame, when it is done with it.
    public void releaseFrameUnlessTaken() {
        if (frameOwner == FrameOwner.CALLER) frame.release();
    }

    /// Keeps the bytes of a request that has to wait, until [#releaseKeptFrame]. A small request is copied, since
    /// it would keep a whole receive buffer from other connections.
    public void keepFrame() {
        frameOwner = FrameOwner.WAITER;
        var body = request.body();
        if (body.remaining() > MAX_COPIED_BYTES || !memory.tryReserve(body.remaining())) return;
        var copy = ByteBuffer.allocate(body.remaining()).put(body.duplicate()).flip();
        request = new Request(request.api(), request.version(), request.correlationId(), request.clientId(), copy);
        frame.release();
        frame = Frame.onHeap(copy);
    }

    /// Releases the bytes after [#keepFrame], unless the handler has taken them.
    public void releaseKeptFrame() {
        if (frameOwner == FrameOwner.WAITER) frame.release();
    }

    /// See [RequestMemory#tryReserve].
    public boolean reserveMemory(long bytes) {
        return memory.tryReserve(bytes);
    }

    /// See [RequestMemory#await].
    public Promise<Boolean> awaitMemory(long bytes) {
        return memory.await(bytes);
    }

    /// Waits for the memory to list so many groups or transactions, but for no more than a request can get: a node
    /// that is nearly full must still list them.
    public Promise<Boolean> awaitListing(long entries) {
        return memory.await(Math.clamp(memory.maxBytes(), 0, entries * LISTED_BYTES));
    }

    /// What the request has taken from the node's memory.
    public RequestMemory memory() {
        return memory;
    }

    /// The request failed with an exception and gets no response.
    public void onFailed(RuntimeException cause) {
        memory.release();
        if (cause instanceof RequestTooLargeException) metrics.countTooLarge();
    }

    /// The client expects no response (acks=0).
    public void suppressResponse() {
        expectsNoResponse = true;
    }

    public boolean expectsNoResponse() {
        return expectsNoResponse;
    }
}
