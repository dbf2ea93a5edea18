package io.millrace.cli.command;

import io.millrace.client.Call;
import io.millrace.model.activity.ClientIdentity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.SendBuilder;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/// A connection to a node, for one request at a time. After an exception it has to be closed.
final class NodeConnection implements AutoCloseable {

    private static final int CONNECT_TIMEOUT_MS = 5_000;
    private static final int POLL_MS = 100;
    private static final long NO_IDLE_TIMEOUT = -1;
    private static final String CONNECTION = "node";

    /// The first version with the name of the software.
    private static final short API_VERSIONS = 3;

    private final Map<Short, Short> maxVersions = new HashMap<>();
    private final InetSocketAddress address;

    /// That of the client file. The work of `consume` in a share group has it, so the same quotas apply as to the
    /// other reads of `consume`.
    private final String workerId;

    private final Metrics metrics = new Metrics();
    private final Selector selector;
    private int requests;

    /// Connects with the first request.
    ///
    /// @param maxBytes a longer response is not one of a node: something else listens at that address
    NodeConnection(AdminClientConfig config, InetSocketAddress address, int maxBytes) {
        var logContext = new LogContext();
        var channels = ClientUtils.createChannelBuilder(config, Time.SYSTEM, logContext);
        this.address = address;
        this.workerId = config.getString(AdminClientConfig.CLIENT_ID_CONFIG);
        this.selector = new Selector(
                maxBytes, NO_IDLE_TIMEOUT, metrics, Time.SYSTEM, CONNECTION, Map.of(), false, channels, logContext);
    }

    /// Connects, and learns the node's versions. The request names the same software as the Admin client, so that
    /// the node lists both as one client.
    static NodeConnection open(AdminClientConfig config, InetSocketAddress address, int maxBytes, Duration timeout)
            throws IOException {
        var connection = new NodeConnection(config, address, maxBytes);
        try {
            var greeting = new ApiVersionsRequest.Builder().build(API_VERSIONS).data();
            int timeoutMs = Math.clamp(timeout.toMillis(), 1, CONNECT_TIMEOUT_MS);
            var response =
                    (ApiVersionsResponse) connection.send(ApiKeys.API_VERSIONS, API_VERSIONS, greeting, timeoutMs);
            // a node that lacks this version of the request lists its versions only when it is asked in version 0
            if (response.data().errorCode() == Errors.UNSUPPORTED_VERSION.code())
                response = (ApiVersionsResponse) connection.send(ApiKeys.API_VERSIONS, (short) 0, greeting, timeoutMs);
            for (var api : response.data().apiKeys()) connection.maxVersions.put(api.apiKey(), api.maxVersion());
            return connection;
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /// @throws UnsupportedVersionException if the node has no version that can express the request
    AbstractResponse send(Call<?> call, Duration timeout) throws IOException {
        var max = maxVersions.get(call.api().id);
        if (max == null) throw new UnsupportedVersionException("it does not support " + call.api().name);
        int timeoutMs = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
        return send(call.api(), (short) Math.min(max, call.version()), call.request(), timeoutMs);
    }

    /// @throws SocketTimeoutException when there is no response in time
    /// @throws IOException            when the node closes the connection, or refuses the login
    AbstractResponse send(ApiKeys api, short version, ApiMessage request, int timeoutMs) throws IOException {
        long startNs = System.nanoTime();
        if (requests == 0)
            selector.connect(
                    CONNECTION, address, Selectable.USE_DEFAULT_BUFFER_SIZE, Selectable.USE_DEFAULT_BUFFER_SIZE);
        while (!selector.isChannelReady(CONNECTION)) poll(startNs, Math.min(timeoutMs, CONNECT_TIMEOUT_MS));
        boolean isWork =
                api == ApiKeys.SHARE_FETCH || api == ApiKeys.SHARE_ACKNOWLEDGE || api == ApiKeys.SHARE_GROUP_HEARTBEAT;
        var header = new RequestHeader(api, version, isWork ? workerId : ClientIdentity.COMMAND_LINE_ID, requests++);
        selector.send(new NetworkSend(CONNECTION, SendBuilder.buildRequestSend(header, request)));
        do poll(startNs, timeoutMs);
        while (selector.completedReceives().isEmpty());
        return AbstractResponse.parseResponse(
                selector.completedReceives().iterator().next().payload(), header);
    }

    /// False if the node has closed the connection since the last response.
    boolean isOpen() throws IOException {
        selector.poll(0);
        return selector.isChannelReady(CONNECTION);
    }

    private void poll(long startNs, int timeoutMs) throws IOException {
        selector.poll(POLL_MS);
        var end = selector.disconnected().get(CONNECTION);
        if (end != null && end.state() == ChannelState.State.NOT_CONNECTED)
            throw new IOException(
                    "cannot connect to %s:%d".formatted(address.getHostString(), address.getPort()), end.exception());
        if (end != null) throw new IOException("the node has closed the connection: " + end.state(), end.exception());
        if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) > timeoutMs)
            throw new SocketTimeoutException("no response within %d ms".formatted(timeoutMs));
    }

    @Override
    public void close() {
        selector.close();
        metrics.close();
    }
}
