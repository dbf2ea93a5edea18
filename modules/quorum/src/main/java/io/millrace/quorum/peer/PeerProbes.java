package io.millrace.quorum.peer;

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
import java.util.function.Predicate;

/// Probes other nodes in rounds, and tracks which of them answer. Silence is counted in rounds, so a pause of this
/// process counts against nobody. Runs on the quorum loop.
public final class PeerProbes {

    /// A timeout closes the connection, and on busy machines a new handshake takes longer than a late answer.
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final int UNREACHABLE_AFTER_ROUNDS = 6;

    /// The first handshakes of a process that has just started take seconds.
    private static final int FIRST_ANSWER_ROUNDS = 20;

    /// An answer is late if it takes this much longer than the quicker answers. TCP resends a packet after 200 ms.
    private static final long LATE_MS = 150;

    /// Of the last 16 rounds.
    private static final int ERRATIC_AFTER_LATE_ROUNDS = 3;

    /// So many nodes take their turn in a round, however large the cluster is.
    private static final int TURNS_PER_ROUND = 3;

    private static final class Peer {
        final WaitWindow roundTrips = new WaitWindow();
        long roundTripMs;
        int silentRounds;
        boolean isAwaited;
        boolean hasAnswered;
        boolean hasRefused;
        long sentMs;

        /// One bit for each of the last 16 rounds; the lowest for the current round.
        int lateRounds;

        void checkLate(long nowMs) {
            if (hasAnswered && isLate(nowMs)) lateRounds |= 1;
        }

        boolean isLate(long nowMs) {
            return nowMs - sentMs >= roundTripMs + LATE_MS;
        }
    }

    private final PeerChannels channels;
    private final LongSupplier clockMs;
    private final Observations observations;
    private final Map<Integer, Peer> peers = new TreeMap<>();
    private int firstTurn;
    private boolean hasLateAnswer;

    /// @param observations gets the reports in the responses
    public PeerProbes(PeerChannels channels, LongSupplier clockMs, Observations observations) {
        this.channels = channels;
        this.clockMs = clockMs;
        this.observations = observations;
    }

    /// Sends `report` to the nodes that are urgent, have answered late or not at all, or have their turn.
    ///
    /// @param nodes all other nodes are forgotten
    public void sendRound(SortedSet<Integer> nodes, IntPredicate isUrgent, HealthReport report) {
        peers.keySet().retainAll(nodes);
        var body = report.encode();
        int position = firstTurn;
        for (int node : nodes) {
            var peer = peers.computeIfAbsent(node, _ -> new Peer());
            if (peer.isAwaited) peer.checkLate(clockMs.getAsLong());
            peer.lateRounds = (peer.lateRounds << 1) & 0xffff;
            boolean hasTurn = Math.floorMod(position++, nodes.size()) < TURNS_PER_ROUND;
            if (hasTurn || peer.silentRounds > 0 || peer.lateRounds != 0 || isUrgent.test(node))
                probe(node, peer, body);
        }
        firstTurn += TURNS_PER_ROUND;
    }

    private void probe(int node, Peer peer, ByteBuffer body) {
        peer.silentRounds++;
        if (peer.isAwaited) return;
        peer.isAwaited = true;
        peer.sentMs = clockMs.getAsLong();
        channels.channelTo(node, PeerChannels.Purpose.HEALTH)
                .send(PeerApi.PROBE, body, TIMEOUT)
                .thenAccept(result -> {
                    peer.isAwaited = false;
                    peer.hasRefused = result instanceof RpcResult.Failed failed
                            && failed.kind() == RpcResult.FailureKind.CONNECTION_REFUSED;
                    if (!(result instanceof RpcResult.Response response)) return;
                    long nowMs = clockMs.getAsLong();
                    peer.silentRounds = 0;
                    peer.checkLate(nowMs);
                    hasLateAnswer |= peer.isLate(nowMs);
                    peer.hasAnswered = true;
                    peer.roundTrips.add(nowMs - peer.sentMs, nowMs);
                    peer.roundTripMs =
                            Objects.requireNonNull(peer.roundTrips.range(nowMs)).lowMs();
                    observations.onReport(node, HealthReport.decode(response.body()), nowMs);
                });
    }

    /// Whether an answer has arrived late since the last call. Over a broken link, none arrives at all.
    public boolean pollLateAnswer() {
        boolean result = hasLateAnswer;
        hasLateAnswer = false;
        return result;
    }

    public List<Integer> unreachable() {
        return select(peer -> peer.silentRounds >= (peer.hasAnswered ? UNREACHABLE_AFTER_ROUNDS : FIRST_ANSWER_ROUNDS));
    }

    public List<Integer> erratic() {
        return select(peer -> Integer.bitCount(peer.lateRounds) >= ERRATIC_AFTER_LATE_ROUNDS);
    }

    private List<Integer> select(Predicate<Peer> condition) {
        return peers.entrySet().stream()
                .filter(peer -> condition.test(peer.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// 0 while it is unknown.
    long roundTripMs(int node) {
        var peer = peers.get(node);
        return peer == null ? 0 : peer.roundTripMs;
    }

    /// Whether no process listens at the port of the node.
    public boolean hasStopped(int node) {
        var peer = peers.get(node);
        return peer != null && peer.hasRefused;
    }
}
