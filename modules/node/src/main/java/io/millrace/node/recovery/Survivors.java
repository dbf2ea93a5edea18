package io.millrace.node.recovery;

import io.millrace.disk.local.LocalDisk;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import io.millrace.node.command.CommandFailure;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.quorum.peer.PeerAddressFile;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcChannelFactory;
import io.millrace.rpc.RpcResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The connections of `millrace cluster recover` to the nodes of a cluster, at their addresses for other nodes.
/// The methods block.
final class Survivors implements AutoCloseable {

    /// A node that does not respond within this time counts as missing.
    private static final Duration CONTACT_TIMEOUT = Duration.ofSeconds(10);

    /// For requests that read or write the whole metadata.
    private static final Duration TRANSFER_TIMEOUT = Duration.ofMinutes(1);

    private final NodeIdentity local;
    private final EventLoopGroup loops;
    private final Map<Integer, RpcChannel> channels = new TreeMap<>();

    private Survivors(NodeIdentity local, EventLoopGroup loops) {
        this.local = local;
        this.loops = loops;
    }

    /// The nodes that the node in a data directory knows, with itself.
    static Survivors of(Path dataDir, Clock clock) throws CommandFailure, IOException {
        var identity = LogDirectory.identity(dataDir, new LocalDisk());
        var keyFile = ClusterKeyFile.read(dataDir);
        if (identity.isEmpty() || keyFile.isEmpty())
            throw new CommandFailure(
                    CommandFailure.NOT_FOUND,
                    dataDir.toAbsolutePath().normalize() + " is not the data directory of a node",
                    "run this on the machine of a node that has survived, and name its data directory: --data DIR");
        int self = identity.get().nodeId();
        var addresses = PeerAddressFile.open(dataDir.resolve(DataDirSetup.ADDRESS_FILE), self)
                .addresses();
        var survivors =
                new Survivors(identity.get(), EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE));
        var factory = RpcChannelFactory.withoutCluster(
                survivors.loops, new KeyRing(keyFile.get().keys()), ClusterLevel.NEWEST.number());
        for (int node :
                Stream.concat(Stream.of(self), addresses.others().stream()).toList())
            addresses
                    .addressOf(node)
                    .ifPresent(address -> survivors.channels.put(
                            node, factory.openToAnyNode(address, "recovery", survivors.loops.get(0))));
        return survivors;
    }

    /// The reports of all nodes that run, with their metadata, by ascending id.
    ///
    /// @throws CommandFailure when the local node does not run, or one that runs cannot take part
    List<SurvivorReport> survey() throws CommandFailure, IOException {
        var running = new ArrayList<Integer>();
        for (var contact : sendToAll(
                        channels.keySet(), PeerApi.DESCRIBE_QUORUM, ByteBuffer.allocate(0), CONTACT_TIMEOUT)
                .entrySet()) {
            if (!(contact.getValue() instanceof RpcResult.Response(var node, var _))
                    || !isMember(contact.getKey(), node)) continue;
            if (node.maxLevel() < ClusterLevel.RECOVERY.number())
                throw new CommandFailure(
                        CommandFailure.FAILED,
                        "node %d runs a release that cannot take part in a recovery".formatted(node.nodeId()),
                        "restart it with the release of this command, then try again");
            running.add(node.nodeId());
        }
        if (!running.contains(local.nodeId()))
            throw new CommandFailure(
                    CommandFailure.UNREACHABLE,
                    "node %d, which has this data directory, does not run".formatted(local.nodeId()),
                    "start it and every other node that has survived, as usual; run this again while they wait for the quorum");
        var reports = new ArrayList<SurvivorReport>();
        for (var result : sendToAll(
                        running, PeerApi.DESCRIBE_SURVIVOR, ByteBuffer.wrap(new byte[] {1}), TRANSFER_TIMEOUT)
                .entrySet()) {
            var response = require(result.getKey(), result.getValue());
            reports.add(SurvivorReport.decode(response.responder(), response.body()));
        }
        return reports;
    }

    /// Another node may have the address by now, even one of another cluster with the same key.
    private boolean isMember(int expected, PeerIdentity node) {
        return node.nodeId() == expected && Generation.clusterIdOf(node).equals(local.clusterId());
    }

    /// Makes the survivors enter the new generation. The voter comes last: so every survivor knows the number of a
    /// quorum before it begins, and no later recovery that reaches one of them takes the same number.
    void recover(RecoveryPlan plan, long nowMs) throws CommandFailure {
        var generation = plan.generation();
        var others = plan.survivors().stream()
                .filter(node -> node != generation.voter())
                .toList();
        enter(others, RecoveryParticipant.recoverRequest(generation, Optional.empty()));
        var recovered = SurvivingMetadata.committed(generation, plan.recovered(), nowMs);
        enter(List.of(generation.voter()), RecoveryParticipant.recoverRequest(generation, Optional.of(recovered)));
    }

    private void enter(List<Integer> nodes, ByteBuffer request) throws CommandFailure {
        for (var result : sendToAll(nodes, PeerApi.RECOVER_QUORUM, request, TRANSFER_TIMEOUT)
                .entrySet()) {
            var refusal = StandardCharsets.UTF_8
                    .decode(require(result.getKey(), result.getValue()).body())
                    .toString();
            if (!refusal.isEmpty())
                throw new CommandFailure(
                        CommandFailure.FAILED,
                        "node %d has refused, because %s".formatted(result.getKey(), refusal),
                        "no metadata is lost by that; correct it or stop that node, then run this command again");
        }
    }

    /// The survivors that do not serve clients in the new generation yet.
    List<Integer> findStarting(RecoveryPlan plan) throws IOException {
        var starting = new ArrayList<>(plan.survivors());
        for (var result : sendToAll(
                        plan.survivors(), PeerApi.DESCRIBE_SURVIVOR, ByteBuffer.allocate(1), CONTACT_TIMEOUT)
                .entrySet()) {
            if (!(result.getValue() instanceof RpcResult.Response(var node, var body))) continue;
            var report = SurvivorReport.decode(node, body);
            if (report.isServing() && report.generation().equals(plan.generation()))
                starting.remove(/* element */ result.getKey());
        }
        return starting;
    }

    private Map<Integer, RpcResult> sendToAll(
            Collection<Integer> nodes, PeerApi api, ByteBuffer request, Duration timeout) {
        var pending = new TreeMap<Integer, CompletableFuture<RpcResult>>();
        channels.forEach((node, channel) -> {
            if (nodes.contains(node)) pending.put(node, channel.sendFromAnyThread(api, request.duplicate(), timeout));
        });
        var results = new TreeMap<Integer, RpcResult>();
        pending.forEach((node, result) -> results.put(node, result.join()));
        return results;
    }

    private static RpcResult.Response require(int node, RpcResult result) throws CommandFailure {
        return switch (result) {
            case RpcResult.Response response -> response;
            case RpcResult.Failed(var _, var reason) ->
                throw new CommandFailure(
                        CommandFailure.UNREACHABLE,
                        "node %d has stopped responding: %s".formatted(node, reason),
                        "run this command again");
        };
    }

    @Override
    public void close() {
        channels.values().forEach(RpcChannel::close);
        loops.close();
    }
}
