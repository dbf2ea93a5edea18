package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.net.Loop;
import io.millrace.node.recovery.Generation;
import io.millrace.quorum.QuorumView;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.RpcChannelFactory;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// What is at an address, as far as the authenticated handshake shows. An open port alone shows nothing.
sealed interface PeerAnswer {

    /// The handshake of a process that has just started takes seconds on a busy machine.
    Duration TIMEOUT = Duration.ofSeconds(10);

    /// A node of a cluster that has the same key.
    ///
    /// @param nodes the addresses that it knows in its cluster; empty if its release does not say
    record Member(PeerIdentity node, List<HostPort> nodes) implements PeerAnswer {

        String clusterId() {
            return Generation.clusterIdOf(node);
        }
    }

    /// A node without data that has the same key, and looks for its cluster too.
    ///
    /// @param process tells it from other such nodes
    /// @param first   the first address of its list
    record Empty(String process, String first) implements PeerAnswer {}

    /// A node with the same key that has not responded: it is starting, stopping or overloaded.
    record Busy() implements PeerAnswer {}

    /// A node that has refused the handshake, usually because it has another key.
    record Stranger(String reason) implements PeerAnswer {}

    /// Nothing has completed a handshake.
    record Silent() implements PeerAnswer {}

    /// Asks all addresses at once, with a request that every release knows. Blocks.
    static Map<HostPort, PeerAnswer> askAll(Collection<HostPort> addresses, RpcChannelFactory channels, Loop loop)
            throws InterruptedException {
        var results = new LinkedHashMap<HostPort, CompletableFuture<RpcResult>>();
        for (var address : addresses) {
            var channel = channels.openToAnyNode(address, "joining", loop);
            results.put(
                    address,
                    channel.sendFromAnyThread(PeerApi.DESCRIBE_QUORUM, ByteBuffer.allocate(0), TIMEOUT)
                            .whenComplete((_, _) -> channel.close()));
        }
        var answers = new LinkedHashMap<HostPort, PeerAnswer>();
        try {
            for (var result : results.entrySet())
                answers.put(result.getKey(), of(result.getValue().get()));
        } catch (ExecutionException e) {
            throw new IllegalStateException("a request has no result", e);
        }
        return answers;
    }

    private static PeerAnswer of(RpcResult result) {
        return switch (result) {
            case RpcResult.Response(var node, var body) ->
                node.nodeId() < 0
                        ? new Empty(
                                node.clusterId(),
                                StandardCharsets.UTF_8.decode(body).toString())
                        : new Member(node, QuorumView.decodeAddresses(body));
            case RpcResult.Failed(var kind, var reason) ->
                switch (kind) {
                    case HANDSHAKE_REFUSED -> new Stranger(reason);
                    case CONNECTION_LOST, TIMED_OUT -> new Busy();
                    case CONNECTION_REFUSED, UNREACHABLE, ADDRESS_UNKNOWN -> new Silent();
                };
        };
    }
}
