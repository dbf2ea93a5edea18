package io.millrace.sim.workload;

import io.millrace.model.Promise;
import io.millrace.net.DialHandler;
import io.millrace.net.Frame;
import io.millrace.net.Loop;
import io.millrace.net.OutboundConnection;
import io.millrace.net.OutboundFrame;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.HostProcess;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/// A client's connection to one node. If a response does not arrive in time, the connection is closed and all
/// its other requests fail as well, as with Kafka's clients.
final class KafkaClientConnection implements DialHandler {

    static final String DEFAULT_CLIENT_ID = "sim";

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /// A request in flight. Responses arrive in the order of the requests.
    private record InFlightRequest(
            ApiKeys api,
            short version,
            int correlationId,
            Promise<Optional<ApiMessage>> response,
            Loop.Timer deadline) {}

    private final InetSocketAddress node;
    private final Loop loop;
    private final String clientId;
    private final OutboundConnection connection;
    private final Queue<InFlightRequest> inFlight = new ArrayDeque<>();
    private final List<OutboundFrame> unsentFrames = new ArrayList<>();
    private final Promise<Boolean> ended = new Promise<>();
    private int nextCorrelationId;
    private boolean isConnected;

    KafkaClientConnection(HostProcess process, InetSocketAddress node) {
        this(process, node, DEFAULT_CLIENT_ID);
    }

    KafkaClientConnection(HostProcess process, InetSocketAddress node, String clientId) {
        this.clientId = clientId;
        this.node = node;
        this.loop = process.loops().getFirst();
        this.connection = process.host()
                .simulation()
                .network()
                .dialerOf(process)
                .dial(node, "client", loop, CONNECT_TIMEOUT, this);
    }

    boolean isClosed() {
        return ended.isDone();
    }

    Promise<Boolean> whenEnded() {
        return ended;
    }

    void close() {
        connection.close("the client closes it");
    }

    Promise<Optional<ApiMessage>> send(ApiMessage request, short version, int timeoutMs) {
        var api = ApiKeys.forId(request.apiKey());
        var promise = new Promise<Optional<ApiMessage>>();
        var deadline =
                loop.schedule(TimeUnit.MILLISECONDS.toNanos(timeoutMs), () -> connection.close("no answer in time"));
        var pending = new InFlightRequest(api, version, nextCorrelationId++, promise, deadline);
        inFlight.add(pending);
        var frame = OutboundFrame.of(encode(pending, request));
        if (isConnected) connection.send(frame);
        else unsentFrames.add(frame);
        return promise;
    }

    /// The request with its header and size prefix.
    private ByteBuffer encode(InFlightRequest pending, ApiMessage request) {
        short headerVersion = pending.api().requestHeaderVersion(pending.version());
        var header = new RequestHeaderData()
                .setRequestApiKey(pending.api().id)
                .setRequestApiVersion(pending.version())
                .setCorrelationId(pending.correlationId())
                .setClientId(clientId);
        var cache = new ObjectSerializationCache();
        var size = new MessageSizeAccumulator();
        header.addSize(size, cache, headerVersion);
        request.addSize(size, cache, pending.version());
        var frame = ByteBuffer.allocate(Integer.BYTES + size.totalSize()).putInt(size.totalSize());
        var out = new ByteBufferAccessor(frame);
        header.write(out, cache, headerVersion);
        request.write(out, cache, pending.version());
        return frame.flip();
    }

    @Override
    public void onOpened() {
        isConnected = true;
        unsentFrames.forEach(connection::send);
        unsentFrames.clear();
    }

    @Override
    public void onFrame(Frame frame) {
        var pending = inFlight.remove();
        pending.deadline().cancel();
        var copy = ByteBuffer.allocate(frame.bytes().remaining())
                .put(frame.bytes())
                .flip();
        frame.release();
        var in = new ByteBufferAccessor(copy);
        var header = new ResponseHeaderData(in, pending.api().responseHeaderVersion(pending.version()));
        if (header.correlationId() != pending.correlationId())
            throw new InvariantViolation(
                    "P3", "%s sent the response to %s out of order".formatted(node, pending.api()));
        pending.response().complete(Optional.of(parseResponse(pending, in)));
    }

    private static ApiMessage parseResponse(InFlightRequest pending, ByteBufferAccessor in) {
        var response = ApiMessageType.fromApiKey(pending.api().id).newResponse();
        response.read(in, pending.version());
        return response;
    }

    @Override
    public void onEnded(EndReason end, String reason) {
        ended.complete(true);
        for (var pending = inFlight.poll(); pending != null; pending = inFlight.poll()) {
            pending.deadline().cancel();
            pending.response().complete(Optional.empty());
        }
    }
}
