package io.millrace.cli.command;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/// Sends a single request to a node, over a connection of its own, with the TLS and the login of the Admin client.
///
/// Kafka's Admin client does not connect to fenced nodes, drops the tagged fields that only Millrace has, and
/// tries again until its timeout when a node closes the connection.
public final class NodeRequest {

    private static final int CONNECT_TIMEOUT_MS = 2_000;
    private static final int POLL_MS = 100;
    private static final long NO_IDLE_TIMEOUT = -1;
    private static final String CONNECTION = "node";

    private static final int MAX_ANSWER_BYTES = 16 << 20;

    private NodeRequest() {}

    /// Sends a request that every node can answer, to the first node that does.
    public static AbstractResponse sendToAny(Admin admin, AbstractRequest request, Duration timeout) throws Exception {
        var failure = new IOException("the cluster has no nodes");
        int timeoutMs = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
        for (var node : AdminCommand.await(admin.describeCluster().nodes())) {
            try {
                return send(admin, node, request, timeoutMs, MAX_ANSWER_BYTES);
            } catch (IOException e) {
                failure = e;
            }
        }
        throw failure;
    }

    /// @param maxBytes a longer response is not one to this request: something else listens at that address
    public static AbstractResponse send(Admin admin, Node node, AbstractRequest request, int timeoutMs, int maxBytes)
            throws IOException {
        return send(config(admin), new InetSocketAddress(node.host(), node.port()), request, timeoutMs, maxBytes);
    }

    /// @throws SocketTimeoutException when there is no response in time
    /// @throws IOException            when the node closes the connection, or refuses the login
    static AbstractResponse send(
            AdminClientConfig config, InetSocketAddress address, AbstractRequest request, int timeoutMs, int maxBytes)
            throws IOException {
        var logContext = new LogContext();
        var channels = ClientUtils.createChannelBuilder(config, Time.SYSTEM, logContext);
        try (var metrics = new Metrics();
                var selector = new Selector(
                        maxBytes,
                        NO_IDLE_TIMEOUT,
                        metrics,
                        Time.SYSTEM,
                        CONNECTION,
                        Map.of(),
                        false,
                        channels,
                        logContext)) {
            long startNs = System.nanoTime();
            selector.connect(
                    CONNECTION, address, Selectable.USE_DEFAULT_BUFFER_SIZE, Selectable.USE_DEFAULT_BUFFER_SIZE);
            int connectTimeoutMs = Math.min(timeoutMs, CONNECT_TIMEOUT_MS);
            while (!selector.isChannelReady(CONNECTION)) poll(selector, address, startNs, connectTimeoutMs);
            var header = new RequestHeader(request.apiKey(), request.version(), "millrace-cli", 0);
            selector.send(new NetworkSend(CONNECTION, request.toSend(header)));
            while (selector.completedReceives().isEmpty()) poll(selector, address, startNs, timeoutMs);
            return AbstractResponse.parseResponse(
                    selector.completedReceives().iterator().next().payload(), header);
        }
    }

    private static AdminClientConfig config(Admin admin) {
        if (admin instanceof ClusterAdmin own) return own.config();
        throw new IllegalArgumentException("the settings of this client are unknown: " + admin.getClass());
    }

    private static void poll(Selector selector, InetSocketAddress address, long startNs, int timeoutMs)
            throws IOException {
        selector.poll(POLL_MS);
        var end = selector.disconnected().get(CONNECTION);
        if (end != null && end.state() == ChannelState.State.NOT_CONNECTED)
            throw new IOException(
                    "cannot connect to %s:%d".formatted(address.getHostString(), address.getPort()), end.exception());
        if (end != null) throw new IOException("the node has closed the connection: " + end.state(), end.exception());
        if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) > timeoutMs)
            throw new SocketTimeoutException("no response within %d ms".formatted(timeoutMs));
    }
}
