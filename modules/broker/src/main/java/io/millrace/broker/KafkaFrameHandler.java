package io.millrace.broker;

import io.millrace.broker.activity.RecordedRequest;
import io.millrace.broker.audit.AuditLog;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.MemoryAccount.Purpose;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.OutboundFrame;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.AccessDecisions;
import io.millrace.request.ApiMetrics;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.request.RequestMemory;
import io.millrace.rpc.BrokerClient;
import io.millrace.rpc.PeerConnection;
import io.millrace.wire.MalformedRequestException;
import io.millrace.wire.Request;
import io.millrace.wire.ResponseWriter;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decodes Kafka request frames, dispatches them to the handlers of [ApiTable], and encodes the responses.
///
/// The requests of a client's connection take effect in their order ([#pipelineOf]). A request of an
/// API that only Apache Kafka has is refused with UNSUPPORTED_VERSION. The connection is closed if a frame is no
/// request that Kafka would answer. A request starts when it has memory ([RequestAdmission]).
public final class KafkaFrameHandler implements FrameHandler {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaFrameHandler.class);

    /// An event loop encodes one response at a time, and has this much for it outside the account.
    private static final long MAX_UNRESERVED_RESPONSE_BYTES = 1 << 20;

    private record AnonymousClient(String host, String clientId) {}

    private final ApiTable table;
    private final Shards shards;
    private final Clock clock;
    private final MemoryAccount memory;
    private final RequestAdmission admission;
    private final RequestThrottle throttle;
    private final AuditLog auditLog;
    private final Map<ApiKeys, ApiMetrics> metricsByApi = new EnumMap<>(ApiKeys.class);

    public KafkaFrameHandler(ApiTable table, Shards shards, Clock clock, Metrics metrics) {
        this(table, shards, clock, metrics, metrics.memory(), new AuditLog(clock));
    }

    KafkaFrameHandler(ApiTable table, Shards shards, Clock clock, Metrics metrics, MemoryAccount memory) {
        this(table, shards, clock, metrics, memory, new AuditLog(clock));
    }

    KafkaFrameHandler(
            ApiTable table, Shards shards, Clock clock, Metrics metrics, MemoryAccount memory, AuditLog auditLog) {
        this.table = table;
        this.shards = shards;
        this.clock = clock;
        this.memory = memory;
        this.admission = new RequestAdmission(clock);
        this.throttle = new RequestThrottle(clock, metrics);
        this.auditLog = auditLog;
        for (var row : table.rows()) metricsByApi.put(row.api(), new ApiMetrics(metrics, row.api()));
    }

    @Override
    public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
        return handle(connection, frame, Purpose.REQUEST);
    }

    /// Consecutive produce requests overlap, and so do consecutive offset commits, so that they share a sync. They
    /// reach each log in their order, and then only wait until they are durable.
    @Override
    public int pipelineOf(ByteBuffer frameStart) {
        if (frameStart.remaining() < Short.BYTES) return NO_PIPELINE;
        short api = frameStart.getShort(frameStart.position());
        return isPipelined(api) ? api : NO_PIPELINE;
    }

    private static boolean isPipelined(short api) {
        return api == ApiKeys.PRODUCE.id || api == ApiKeys.OFFSET_COMMIT.id;
    }

    /// What limits the client; null if it may do everything.
    private @Nullable AccessDecisions accessDecisions(Connection connection) {
        var decisions = table.accessDecisions(connection.loop());
        return decisions.areEnforced() ? decisions : null;
    }

    /// Handles the requests of other nodes, which may do everything. They all overlap, because a node sends
    /// independent requests over one connection.
    public FrameHandler forNodes() {
        return new FrameHandler() {

            @Override
            public void onOpened(Connection connection) {
                // peers are known by their type, and the quorum needs their attachment
                if (!(connection instanceof PeerConnection))
                    ConnectionState.of(connection).setNode();
            }

            @Override
            public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
                return handle(connection, frame, Purpose.NODE);
            }

            @Override
            public void onClosed(Connection connection) {
                KafkaFrameHandler.this.onClosed(connection);
            }
        };
    }

    private Promise<OutboundFrame> handle(Connection connection, Frame frame, Purpose purpose) {
        RequestContext context = null;
        try {
            long startNs = clock.monotonicNs();
            int requestBytes = frame.bytes().remaining();
            var request = Request.read(frame.bytes());
            connection.loop().startActivity(request.api().name, startNs);
            var row = table.row(request.api());
            if (row == null) return Promise.completed(unsupportedApi(request));
            if (!row.supports(request.version())) return Promise.completed(unsupportedVersion(request));
            context = new RequestContext(
                    request,
                    connection,
                    shards.ofLoop(connection.loop()),
                    frame,
                    metricsOf(request.api()),
                    new RequestMemory(memory, purpose, connection));
            if (request.api() == ApiKeys.API_VERSIONS
                    && !context.connectionState().awaitsLogin()) connection.setClient(clientOf(context));
            throttle.onReceived(context, request.api(), requestBytes);
            boolean isOrdered = purpose != Purpose.NODE && isPipelined(request.api().id);
            var admitted = context;
            return switch (admission.tryParse(context, isOrdered)) {
                case RequestAdmission.Parsed(var message) -> run(context, row, message, purpose, requestBytes, startNs);
                case RequestAdmission.MustWait wait ->
                    admission.runLater(
                            context,
                            wait,
                            isOrdered,
                            message -> run(admitted, row, message, purpose, requestBytes, startNs));
            };
        } catch (RuntimeException e) {
            if (context != null) context.onFailed(e);
            if (context == null || !context.isFrameTaken()) throw e;
            // Other code still reads the request's bytes and releases them itself. Only close the connection.
            LOG.error("the handler of API {} failed; closing the connection", context.api(), e);
            connection.close("a request failed");
            return Promise.completed(OutboundFrame.NONE);
        } finally {
            if (context == null) frame.release();
            else context.releaseFrameUnlessTaken();
        }
    }

    private Promise<OutboundFrame> run(
            RequestContext context,
            ApiTable.Row row,
            ApiMessage message,
            Purpose purpose,
            int requestBytes,
            long startNs) {
        var request = context.request();
        var connection = context.connection();
        var decisions = purpose == Purpose.NODE ? null : accessDecisions(connection);
        var recorded = table.clients().onRequest(context, message, requestBytes, startNs);
        var dispatch = row.dispatch(message);
        var audited = AuditLog.subjectOf(context, request.api(), message, dispatch::change);
        var refusal = audited.kind() == AuditLog.Kind.CHANGE ? auditLog.refusal() : "";
        if (!refusal.isEmpty()) {
            var refused = Promise.completed(context.errorResponse(Errors.POLICY_VIOLATION, refusal));
            return toFrame(context, request, refused, startNs, recorded);
        }
        var response = decisions == null
                ? dispatch.handle(context, message)
                : row.handle(context, message, dispatch, decisions);
        if (!audited.names().isEmpty()) response = logged(context, audited, response);
        if (context.shard().isCutOff() && asksForLeaders(request.api(), message))
            connection.sendElsewhere("this node is cut off from the metadata quorum");
        throttle.onHandled(context, startNs);
        context.countQueued(response);
        return toFrame(context, request, response, startNs, recorded);
    }

    /// Requests with tags are from Millrace's tools, which have to ask this very node what is wrong with it.
    private static boolean asksForLeaders(ApiKeys api, ApiMessage request) {
        return (api == ApiKeys.METADATA || api == ApiKeys.FIND_COORDINATOR)
                && request.unknownTaggedFields().isEmpty();
    }

    private Promise<ApiMessage> logged(RequestContext context, AuditLog.Subject subject, Promise<ApiMessage> response) {
        return response.map(body -> {
            auditLog.log(context, subject);
            return body;
        });
    }

    /// The client that a connection belongs to: a user, or the client id and address of somebody who does not log
    /// in. Clients send ApiVersions first. [SaslFrameHandler] knows when they have logged in.
    private static Object clientOf(RequestContext context) {
        var principal = context.principal();
        return principal.equals(KafkaPrincipal.ANONYMOUS)
                ? new AnonymousClient(context.clientHost(), context.clientId())
                : principal;
    }

    /// A client that sends requests to this node's own handlers, without a connection.
    ///
    /// @param shard the shard of the calling loop
    public BrokerClient localClient(Shard shard) {
        return new InProcessBrokerClient(table, shard, this::metricsOf, memory);
    }

    private Promise<OutboundFrame> toFrame(
            RequestContext context,
            Request request,
            Promise<ApiMessage> promise,
            long startNs,
            @Nullable RecordedRequest recorded) {
        return promise.flatMap(body -> {
            long nowNs = clock.monotonicNs();
            context.countRequest(nowNs - startNs);
            throttle.onResponse(context, body);
            if (recorded != null) recorded.onResponse(body, nowNs);
            if (context.expectsNoResponse()) return Promise.completed(withoutResponse(context));
            try {
                return encodeWithinMemory(context, new ResponseWriter.Measured(request, body));
            } catch (RuntimeException e) {
                return Promise.completed(onEncodingFailed(context, e));
            }
        });
    }

    /// Repeated elements can make a response far larger than its objects, so a large buffer is reserved first.
    private static Promise<OutboundFrame> encodeWithinMemory(RequestContext context, ResponseWriter.Measured response) {
        long missingBytes = response.bufferBytes()
                - MAX_UNRESERVED_RESPONSE_BYTES
                - context.memory().reservedBytes();
        if (missingBytes <= 0) return Promise.completed(encode(context, response));
        return context.awaitMemory(missingBytes).map(isReserved -> {
            if (isReserved) return encode(context, response);
            context.connection()
                    .close("the node has no memory for a response of %d bytes to API %s; ask for less at a time"
                            .formatted(response.bufferBytes(), context.api()));
            return withoutResponse(context);
        });
    }

    /// The connection charges the frame until it is sent.
    private static OutboundFrame encode(RequestContext context, ResponseWriter.Measured response) {
        try {
            var frame = new OutboundFrameBuilder();
            response.write(frame);
            context.memory().release();
            return frame.build();
        } catch (RuntimeException e) {
            return onEncodingFailed(context, e);
        }
    }

    private static OutboundFrame onEncodingFailed(RequestContext context, RuntimeException cause) {
        LOG.error(
                "a response of API {} version {} cannot be encoded; closing the connection",
                context.api(),
                context.version(),
                cause);
        context.connection().close("a response could not be encoded");
        return withoutResponse(context);
    }

    private static OutboundFrame withoutResponse(RequestContext context) {
        context.memory().release();
        return OutboundFrame.NONE;
    }

    private ApiMetrics metricsOf(ApiKeys api) {
        var found = metricsByApi.get(api);
        if (found == null) throw new IllegalStateException("no metrics for API " + api);
        return found;
    }

    static OutboundFrame encode(Request request, ApiMessage body) {
        var frame = new OutboundFrameBuilder();
        ResponseWriter.write(request, body, frame);
        return frame.build();
    }

    /// The response to an API that brokers of Apache Kafka have and this one does not. Some clients send requests
    /// without asking for the supported APIs first, and would repeat them if the connection was closed.
    ///
    /// @throws MalformedRequestException for an API that Kafka's brokers do not offer to clients either
    private OutboundFrame unsupportedApi(Request request) {
        if (!request.api().inScope(ApiMessageType.ListenerType.BROKER)) {
            throw new MalformedRequestException("API " + request.api().name + " is not supported");
        }
        return encode(
                request,
                request.errorResponse(
                        Errors.UNSUPPORTED_VERSION, RequestAdmission.FIRST_LIMIT_BYTES, clock::monotonicNs));
    }

    /// The response to an ApiVersions request in a version newer than this broker supports. It uses version 0,
    /// which every client can read (KIP-511).
    ///
    /// @throws MalformedRequestException for any other API: clients must request the supported versions first
    private static OutboundFrame unsupportedVersion(Request request) {
        if (request.api() != ApiKeys.API_VERSIONS) {
            throw new MalformedRequestException(
                    "API %s version %d is not supported".formatted(request.api().name, request.version()));
        }
        var frame = new OutboundFrameBuilder();
        ResponseWriter.write(
                request.correlationId(), (short) 0, (short) 0, ApiVersionsHandler.unsupportedVersion(), frame);
        return frame.build();
    }

    @Override
    public void onClosed(Connection connection) {
        if (connection.attachment() instanceof ConnectionState state) state.onClosed();
    }
}
