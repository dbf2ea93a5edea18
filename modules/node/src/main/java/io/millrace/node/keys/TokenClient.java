package io.millrace.node.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.config.HostPort;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import io.millrace.node.recovery.Generation;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcChannelFactory;
import io.millrace.rpc.RpcResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// The requests of `millrace cluster replace-token` to the nodes of a cluster. The methods block, and throw an
/// [IOException] whose message says why a node has not done what it was asked.
final class TokenClient implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// The node asks the controller, and repeats that while there is none.
    private static final Duration COMMIT_TIMEOUT = Duration.ofMinutes(1);

    /// A node, at the address that the operator was shown.
    record Member(int id, HostPort address) {}

    private final String clusterId;
    private final KeyRing keys;
    private final EventLoopGroup loops;
    private final RpcChannelFactory factory;
    private final Map<Member, RpcChannel> channels = new HashMap<>();

    TokenClient(String clusterId, List<ClusterKey> known, Clock clock) {
        this.clusterId = clusterId;
        this.keys = new KeyRing(known);
        this.loops = EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE);
        this.factory = RpcChannelFactory.withoutCluster(loops, keys, ClusterLevel.NEWEST.number());
    }

    TokenReport describe(Member node) throws IOException {
        return TokenReport.decode(send(node, PeerApi.DESCRIBE_TOKENS, new FieldWriter(), TIMEOUT));
    }

    /// See `TokenCommand.AnnounceToken`.
    void announce(Member node, Uuid id, Uuid abandoned, List<Integer> recipients) throws IOException {
        var request = new FieldWriter();
        request.uuid(id);
        request.uuid(abandoned);
        request.list(recipients, other -> request.number(other));
        requireDone(send(node, PeerApi.ANNOUNCE_TOKEN, request, COMMIT_TIMEOUT));
    }

    /// Gives a node the next token.
    void save(Member node, ClusterKey next) throws IOException {
        if (!keys.all().contains(next)) keys.set(List.of(keys.current(), next));
        var request = new FieldWriter();
        request.text(next.token());
        requireDone(send(node, PeerApi.SAVE_TOKEN, request, TIMEOUT));
    }

    /// See `TokenCommand.SwitchToken`.
    void switchToken(Member node, Uuid id, Collection<Integer> nodes, boolean replacesAdminPassword)
            throws IOException {
        var request = new FieldWriter();
        request.uuid(id);
        request.list(nodes, other -> request.number(other));
        request.flag(replacesAdminPassword);
        requireDone(send(node, PeerApi.SWITCH_TOKEN, request, COMMIT_TIMEOUT));
    }

    private static void requireDone(ByteBuffer refusal) throws IOException {
        if (refusal.hasRemaining()) throw new IOException(UTF_8.decode(refusal).toString());
    }

    private ByteBuffer send(Member node, PeerApi api, FieldWriter request, Duration timeout) throws IOException {
        var channel = channels.computeIfAbsent(
                node, _ -> factory.open(node.id(), () -> Optional.of(node.address()), "token", loops.get(0)));
        return switch (channel.sendFromAnyThread(api, ByteBuffer.wrap(request.toBytes()), timeout)
                .join()) {
            case RpcResult.Response(var responder, var body)
            when Generation.clusterIdOf(responder).equals(clusterId) -> body;
            case RpcResult.Response _ -> throw new IOException("a node of another cluster has its address");
            case RpcResult.Failed(var kind, var _)
            when kind == RpcResult.FailureKind.CONNECTION_LOST ->
                throw new IOException("it is starting or stopping, or runs an older release");
            case RpcResult.Failed(var _, var reason) -> throw new IOException(reason);
        };
    }

    @Override
    public void close() {
        channels.values().forEach(RpcChannel::close);
        loops.close();
    }
}
