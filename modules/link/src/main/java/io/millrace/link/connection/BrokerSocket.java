package io.millrace.link.connection;

import io.millrace.config.HostPort;
import io.millrace.net.DialHandler;
import io.millrace.net.Frame;
import io.millrace.net.Loop;
import io.millrace.net.OutboundConnection;
import io.millrace.net.OutboundFrame;
import io.millrace.net.TlsClient;
import io.millrace.rpc.KafkaFrames;
import io.millrace.wire.UntrustedResponses;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One TCP connection to a broker, from the lookup of its host name to its end: sends requests, and checks and
/// decodes their responses. Anything unexpected closes it.
final class BrokerSocket implements DialHandler {

    static final String CLIENT_ID = "millrace-link";

    /// A larger response closes the connection. A fetch may exceed its own limit by one batch.
    static final int MAX_FRAME_BYTES = 64 << 20;

    static final int MAX_FRAME_BYTES_BEFORE_LOGIN = 64 << 10;

    /// Of a decoded response, by an estimate that is several times too high: the metadata of 200,000 partitions.
    private static final long MAX_HEAP_BYTES = 256L << 20;

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /// After the size, the API key and its version.
    private static final int CORRELATION_ID_POSITION = 8;

    private record InFlight(int correlationId, ApiKeys api, short version, Consumer<ApiMessage> onResponse) {}

    private final DialContext context;
    private final HostPort broker;
    private final Loop loop;
    private final Consumer<BrokerSocket> onOpened;
    private final Consumer<String> onFailed;
    private final UntrustedResponses responses;

    /// Limited by [DialedConnection].
    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();

    private @Nullable OutboundConnection connection;
    private int nextCorrelationId;
    private boolean isClosed;

    /// What to check if the connection fails in its present stage; empty if nothing is likely.
    private String advice = "check the address, and the network between the clusters";

    /// @param onOpened called when requests can be sent
    /// @param onFailed gets the reason, at most once; no callback is called afterwards
    BrokerSocket(
            DialContext context,
            HostPort broker,
            Loop loop,
            Consumer<BrokerSocket> onOpened,
            Consumer<String> onFailed) {
        this.context = context;
        this.broker = broker;
        this.loop = loop;
        this.onOpened = onOpened;
        this.onFailed = onFailed;
        responses = new UntrustedResponses(MAX_HEAP_BYTES, context.clock()::monotonicNs);
    }

    void connect() {
        context.hostResolver().resolve(broker, loop, this::dial);
    }

    /// Sends a request, and returns its size in bytes.
    ///
    /// @throws org.apache.kafka.common.errors.UnsupportedVersionException if the version lacks a field that is set
    int send(ApiKeys api, short version, ApiMessage request, Consumer<ApiMessage> onResponse) {
        if (isClosed || connection == null) return 0;
        var frame = KafkaFrames.encodeRequest(api, version, CLIENT_ID, request);
        int sizeBytes = frame.remaining();
        frame.putInt(CORRELATION_ID_POSITION, nextCorrelationId);
        inFlight.add(new InFlight(nextCorrelationId, api, version, onResponse));
        nextCorrelationId = (nextCorrelationId + 1) & Integer.MAX_VALUE;
        connection.send(OutboundFrame.of(frame));
        return sizeBytes;
    }

    String host() {
        return broker.host();
    }

    void setAdvice(String newAdvice) {
        advice = newAdvice;
    }

    boolean isClosed() {
        return isClosed;
    }

    void onLoggedIn() {
        // A listener with SASL answers ApiVersions, and closes the connection at the next request.
        advice = context.security().sasl() == null
                ? "if it needs a login, set security.protocol=SASL_SSL or SASL_PLAINTEXT"
                : "";
        if (connection != null) connection.setMaxFrameBytes(MAX_FRAME_BYTES);
    }

    /// Closes the connection, and reports what the broker has done, with the advice for this stage.
    ///
    /// @param problem continues a sentence that begins with the broker's address
    void fail(String problem) {
        fail(problem, advice);
    }

    void fail(String problem, String whatToDo) {
        close(broker + " " + problem + (whatToDo.isEmpty() ? "" : "; " + whatToDo));
    }

    /// Closes the connection, and reports the reason. Later calls do nothing.
    void close(String reason) {
        if (isClosed) return;
        isClosed = true;
        inFlight.clear();
        context.hostResolver().evict(broker);
        if (connection != null) connection.close(reason);
        onFailed.accept(reason);
    }

    private void dial(@Nullable InetSocketAddress address) {
        if (isClosed) return;
        if (address == null || broker.isWildcard()) {
            fail(
                    "has a host name that this node cannot resolve",
                    "check the address, and advertised.listeners of the source");
            return;
        }
        try {
            connection = context.dialer().dial(address, "link", loop, CONNECT_TIMEOUT, this);
        } catch (RejectedExecutionException _) {
            close("this node is stopping");
        }
    }

    @Override
    public void onOpened() {
        if (isClosed || connection == null) return;
        connection.setMaxFrameBytes(MAX_FRAME_BYTES_BEFORE_LOGIN);
        var tls = context.security().tls();
        if (tls == null) {
            advice =
                    "check that this port is for Kafka clients, and set security.protocol=SSL or SASL_SSL if it uses TLS";
            onOpened.accept(this);
        } else {
            context.compute(() -> tls.client(broker.host()), loop, this::startTls, this::close);
        }
    }

    private void startTls(TlsClient client) {
        if (isClosed || connection == null) return;
        advice =
                "check that this port uses TLS, that its certificate is for this host name, and that ssl.truststore.certificates has its authority";
        connection.startTls(client, () -> {
            // With TLS 1.3, a client learns only after its handshake that the server has refused it.
            advice = "check that this port is for Kafka clients, and ssl.keystore.key if it needs a client certificate";
            onOpened.accept(this);
        });
    }

    @Override
    public void onFrame(Frame frame) {
        try {
            if (!isClosed) onResponse(frame.bytes().slice());
        } finally {
            frame.release();
        }
    }

    private void onResponse(ByteBuffer bytes) {
        var request = inFlight.poll();
        if (request == null || bytes.remaining() < Integer.BYTES || bytes.getInt(0) != request.correlationId()) {
            failAsNoBroker("sent a response that belongs to no request");
            return;
        }
        ApiMessage response;
        try {
            response = decode(request, bytes);
        } catch (IllegalArgumentException e) {
            failAsNoBroker(
                    "sent a response to %s that cannot be decoded: %s".formatted(request.api().name, e.getMessage()));
            return;
        }
        advice = "";
        request.onResponse().accept(response);
    }

    private void failAsNoBroker(String problem) {
        fail(problem, "check that this port is for Kafka clients, and any proxy in between");
    }

    private ApiMessage decode(InFlight request, ByteBuffer bytes) {
        var api = request.api();
        if (api == ApiKeys.FETCH) return responses.decode(api, request.version(), bytes);
        // A broker that does not know the version answers in version 0. All versions begin with the error code.
        short unsupported = Errors.UNSUPPORTED_VERSION.code();
        if (api == ApiKeys.API_VERSIONS
                && bytes.remaining() >= Integer.BYTES + Short.BYTES
                && bytes.getShort(Integer.BYTES) == unsupported)
            return new ApiVersionsResponseData().setErrorCode(unsupported);
        // Copied, because the response may have views of it and may be kept.
        var copy = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
        return responses.decode(api, request.version(), copy);
    }

    @Override
    public void onEnded(EndReason reason, String details) {
        switch (reason) {
            case REFUSED -> fail("refused the connection", "check that the source runs and listens there");
            case UNREACHABLE -> fail("cannot be reached: " + details);
            case CLOSED -> fail("was disconnected: " + SourceText.excerpt(details));
        }
    }
}
