package io.millrace.quorum;

import io.millrace.metadata.health.HealthReport;
import io.millrace.metadata.health.Observations;
import io.millrace.metadata.health.WaitWindow;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/// Probes other nodes in rounds, and tracks which of them answer. Silence is counted in rounds, so a pause of this
/// process counts against nobody. Runs on the quorum loop.
final class PeerProbes {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int UNREACHABLE_AFTER_ROUNDS = 6;

    /// So many nodes take their turn in a round, however large the cluster is.
    private static final int TURNS_PER_ROUND = 3;

    private static final class Peer {
        final WaitWindow roundTrips = new WaitWindow();
        long roundTripMs;
        int silentRounds;
        boolean isAwaited;
        boolean hasRefused;
    }

    private final PeerChannels channels;
    private final LongSupplier clockMs;
    private final Observations observations;
    private final Map<Integer, Peer> peers = new TreeMap<>();
    private int firstTurn;

    /// @param observations gets the reports in the responses
    PeerProbes(PeerChannels channels, LongSupplier clockMs, Observations observations) {
        this.channels = channels;
        this.clockMs = clockMs;
        this.observations = observations;
    }

    /// Sends `report` to the nodes that are urgent, have not answered, or have their turn.
    ///
    /// @param nodes all other nodes are forgotten
    void sendRound(SortedSet<Integer> nodes, IntPredicate isUrgent, HealthReport report) {
        peers.keySet().retainAll(nodes);
        var body = report.encode();
        int position = firstTurn;
        for (int node : nodes) {
            var peer = peers.computeIfAbsent(node, _ -> new Peer());
            boolean hasTurn = Math.floorMod(position++, nodes.size()) < TURNS_PER_ROUND;
            if (hasTurn || peer.silentRounds > 0 || isUrgent.test(node)) probe(node, peer, body);
        }
        firstTurn += TURNS_PER_ROUND;
    }

    private void probe(int node, Peer peer, ByteBuffer body) {
        peer.silentRounds++;
        if (peer.isAwaited) return;
        peer.isAwaited = true;
        long sentMs = clockMs.getAsLong();
        channels.channelTo(node, PeerChannels.Purpose.HEALTH)
                .send(PeerApi.PROBE, body, TIMEOUT)
                .thenAccept(result -> {
                    peer.isAwaited = false;
                    peer.hasRefused = result instanceof RpcResult.Failed failed
                            && failed.kind() == RpcResult.FailureKind.CONNECTION_REFUSED;
                    if (!(result instanceof RpcResult.Response response)) return;
                    long nowMs = clockMs.getAsLong();
                    peer.silentRounds = 0;
                    peer.roundTrips.add(nowMs - sentMs, nowMs);
                    peer.roundTripMs =
                            Objects.requireNonNull(peer.roundTrips.range(nowMs)).lowMs();
                    observations.onReport(node, HealthReport.decode(response.body()), nowMs);
                });
    }

    List<Integer> unreachable() {
        return peers.entrySet().stream()
                .filter(peer -> peer.getValue().silentRounds >= UNREACHABLE_AFTER_ROUNDS)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// 0 while it is unknown.
    long roundTripMs(int node) {
        var peer = peers.get(node);
        return peer == null ? 0 : peer.roundTripMs;
    }

    /// Whether no process listens at the port of the node.
    boolean hasStopped(int node) {
        var peer = peers.get(node);
        return peer != null && peer.hasRefused;
    }
}
