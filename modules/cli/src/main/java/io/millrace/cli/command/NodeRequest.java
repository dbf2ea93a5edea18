package io.millrace.cli.command;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/// Sends a single request to a node, over a connection of its own, with the TLS and the login of the Admin client.
///
/// Kafka's Admin client does not connect to fenced nodes, drops the tagged fields that only Millrace has, and
/// tries again until its timeout when a node closes the connection.
public final class NodeRequest {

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
        try (var connection = new NodeConnection(config, address, maxBytes)) {
            return connection.send(request.apiKey(), request.version(), request.data(), timeoutMs);
        }
    }

    static AdminClientConfig config(Admin admin) {
        if (admin instanceof ClusterAdmin own) return own.config();
        throw new IllegalArgumentException("the settings of this client are unknown: " + admin.getClass());
    }
}
