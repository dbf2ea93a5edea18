package io.millrace.quorum;

import io.millrace.config.DemotionSettings;
import io.millrace.metadata.health.ClockSkew;
import io.millrace.metadata.health.DemotionPlanner;
import io.millrace.metadata.health.HealthReport;
import io.millrace.metadata.health.Observations;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Node;
import io.millrace.model.LongestWaits;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.quorum.peer.CommitWaits;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.quorum.peer.PeerProbes;
import io.millrace.rpc.RpcCaller;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exchanges [HealthReport]s with the other nodes, and concludes which nodes should be demoted, and whether this
/// node is cut off. Reports travel in both directions of a probe, so even a controller that nobody can connect to
/// learns of that. Runs on the quorum loop; the public methods are thread-safe.
public final class HealthMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);
    private static final long ROUND_MS = LongestWaits.SAMPLE_INTERVAL.toMillis();
    private static final long COLD_MS = 30_000;

    /// A round that begins so much too late is a sign of overload.
    private static final long LATE_ROUND_MS = 100;

    /// Signs of overload count for 20 rounds.
    private static final int RECENT_ROUNDS_MASK = (1 << 20) - 1;

    /// Any network delays an answer now and then.
    private static final int BUSY_AFTER_LATE_ANSWERS = 5;

    /// A complaint takes this long to arise. The rest of a session timeout confirms it.
    private static final Duration DETECTION_TIME = Duration.ofMillis(1_750);

    private final QuorumContext context;
    private final Quorum quorum;
    private final Loop quorumLoop;
    private final HeartbeatSender heartbeats;
    private final Observations observations = new Observations();
    private final CommitWaits waits = new CommitWaits();
    private final PeerProbes probes;
    private final DemotionPlanner planner;
    private final Consumer<Map<Integer, String>> planListener;
    private long servingMs;
    private long excludedMs;
    private long lateFromMs = Long.MAX_VALUE;

    /// This and the next field have one bit for each recent round; the lowest for the current round.
    private int lateRounds;

    private int lateAnswers;
    private boolean isClosed;

    /// Read by the event loops that answer probes.
    private volatile HealthReport report = HealthReport.NONE;

    /// By node id. Read by all event loops.
    private volatile Map<Integer, ClockSkew> clockSkews = Map.of();

    /// Read by all event loops, and by the threads of health checks.
    private volatile boolean isCutOff;

    /// @param planListener gets the result of [DemotionPlanner#plan] in each round
    HealthMonitor(
            QuorumContext context,
            Quorum quorum,
            Loop quorumLoop,
            PeerChannels channels,
            HeartbeatSender heartbeats,
            Consumer<Map<Integer, String>> planListener) {
        this.context = context;
        this.quorum = quorum;
        this.quorumLoop = quorumLoop;
        this.heartbeats = heartbeats;
        this.planListener = planListener;
        this.probes = new PeerProbes(channels, this::nowMs, observations);
        this.planner =
                new DemotionPlanner(observations, context.sessionTimeout().minus(DETECTION_TIME));
    }

    /// Starts the rounds. Until then this node only answers probes.
    public void start(HealthContext health) {
        execute(() -> runRound(health));
    }

    private void runRound(HealthContext health) {
        if (isClosed) return;
        quorumLoop.schedule(LongestWaits.SAMPLE_INTERVAL.toNanos(), () -> runRound(health));
        var image = quorum.image();
        var settings = health.serverValues().apply(image);
        boolean isEnabled = image.level().includes(ClusterLevel.DEMOTION) && settings.get(DemotionSettings.ENABLE);
        long nowMs = nowMs();
        if (heartbeats.isReady()) servingMs += ROUND_MS;
        waits.sample(health.diskWaits().get(), nowMs);
        updateBusy(nowMs);
        report = new HealthReport(
                phase(),
                heartbeats.hadQuorumContactWithin(Quorum.CONTACT_TIMEOUT, Long.MAX_VALUE),
                waits.disk(nowMs),
                heartbeats.isDiskStalled(),
                probes.unreachable(),
                probes.erratic(),
                observations.strandedNodes(context.nodeId(), quorum.peers().controllerId(), nowMs),
                waits.followers(probes, nowMs),
                isBusy(),
                quorum.clock().wallMs());
        observations.onReport(context.nodeId(), report, nowMs);
        probes.sendRound(
                isEnabled ? peersToProbe(image) : new TreeSet<>(),
                node -> excludedMs > 0 || image.properties().voters().contains(node),
                report);
        updateCutOff(isEnabled && !report.hasQuorum() && mayOthersGoOn(image, nowMs));
        planListener.accept(
                isEnabled
                        ? planner.plan(
                                image, quorum.peers().controllerId(), settings.get(DemotionSettings.PROBATION), nowMs)
                        : Map.of());
        clockSkews = isEnabled ? observations.clockSkews(nowMs) : Map.of();
    }

    /// Soon after a start, late answers point to busy event loops. Later they point to a link that loses packets.
    private boolean isBusy() {
        return lateRounds != 0 || (servingMs < COLD_MS && Integer.bitCount(lateAnswers) >= BUSY_AFTER_LATE_ANSWERS);
    }

    private void updateBusy(long nowMs) {
        lateRounds = ((lateRounds << 1) | (nowMs >= lateFromMs ? 1 : 0)) & RECENT_ROUNDS_MASK;
        lateAnswers = ((lateAnswers << 1) | (probes.pollLateAnswer() ? 1 : 0)) & RECENT_ROUNDS_MASK;
        lateFromMs = nowMs + ROUND_MS + LATE_ROUND_MS;
    }

    private HealthReport.Phase phase() {
        if (!heartbeats.isReady()) return HealthReport.Phase.NOT_SERVING;
        return servingMs < COLD_MS ? HealthReport.Phase.COLD : HealthReport.Phase.WARM;
    }

    /// Without the quorum, this node does not know who is still fenced. A node that is fenced because it loses
    /// packets is still probed, so that its late answers count when it returns.
    private SortedSet<Integer> peersToProbe(ClusterImage image) {
        var peers = new TreeSet<Integer>();
        for (var node : image.nodes())
            if (!node.isFenced() || !report.hasQuorum() || observations.isHeard(node.id(), nowMs()))
                peers.add(node.id());
        peers.remove(context.nodeId());
        return peers;
    }

    /// Whether another broker may have a quorum. If none can, clients have nowhere better to go. A silent node
    /// that was fenced before is taken for stopped: a machine that is switched off refuses no connections.
    private boolean mayOthersGoOn(ClusterImage image, long nowMs) {
        Predicate<Integer> mayHaveQuorum = node -> observations
                .report(node, nowMs)
                .map(HealthReport::hasQuorum)
                .orElse(!probes.hasStopped(node)
                        && image.node(node).filter(Node::isFenced).isEmpty());
        var voters = image.properties().voters();
        return voters.stream().filter(mayHaveQuorum).count() > voters.size() / 2
                && image.brokers().stream().map(Node::id).anyMatch(mayHaveQuorum);
    }

    /// This node counts as cut off from about the time at which the controller fences it.
    private void updateCutOff(boolean isExcluded) {
        excludedMs = isExcluded ? excludedMs + ROUND_MS : 0;
        boolean wasCutOff = isCutOff;
        isCutOff = excludedMs
                > context.sessionTimeout().minus(Quorum.CONTACT_TIMEOUT).toMillis() + ROUND_MS;
        if (isCutOff && !wasCutOff)
            LOG.warn("this node is cut off from the metadata quorum, and sends clients to other nodes");
        else if (wasCutOff && !isCutOff) LOG.info("this node serves clients again");
    }

    /// Whether this node has lost contact with the quorum, while other nodes may lead its partitions.
    public boolean isCutOff() {
        return isCutOff;
    }

    /// Empty if the clock of the node agrees with the others, or is unknown.
    public Optional<ClockSkew> clockSkew(int node) {
        return Optional.ofNullable(clockSkews.get(node));
    }

    /// Whether this node cannot pass requests on to all leaders, while other nodes can: it is cut off, or it is
    /// the demoted end of a broken link.
    public boolean lacksPeers() {
        var image = quorum.image();
        return isCutOff
                || (image.node(context.nodeId()).filter(Node::isDemoted).isPresent()
                        && report.unreachable().stream()
                                .flatMap(id -> image.node(id).stream())
                                .anyMatch(Node::isActive));
    }

    /// Whether a request to `node` waits in vain, and the cluster has acted on that, so that a retry may go
    /// elsewhere.
    public boolean isOutOfReach(int node) {
        var image = quorum.image();
        if (image.node(node).filter(Node::isFenced).isPresent()) return true;
        return report.unreachable().contains(node)
                && (isCutOff
                        || Stream.of(node, context.nodeId())
                                .flatMap(id -> image.node(id).stream())
                                .anyMatch(Node::isDemoted));
    }

    /// Whether other nodes run, but cannot send this node their heartbeats.
    boolean isUnreachableController() {
        return observations.isUnreachableController(context.nodeId(), nowMs());
    }

    /// Whether most voters have just said that they have no quorum, and cannot reach `controller`.
    boolean isSilentForMostVoters(int controller) {
        return observations.haveMostLost(quorum.image().properties().voters(), controller, nowMs());
    }

    /// Whether this node seems to lose packets. As the controller, it would fence the nodes whose heartbeats it
    /// loses.
    boolean isErratic() {
        return !report.erratic().isEmpty() && planner.isErratic(context.nodeId(), nowMs());
    }

    /// An event loop has measured how long some of its partitions wait for each follower, by node id.
    public void onCommitWaits(Map<Integer, List<Long>> waitsMs) {
        execute(() -> waits.add(waitsMs));
    }

    /// Runs on the event loop of the connection.
    Promise<ByteBuffer> onProbe(RpcCaller caller, ByteBuffer body) {
        var received = HealthReport.decode(body);
        execute(() -> observations.onReport(caller.nodeId(), received, nowMs()));
        return Promise.completed(report.encode());
    }

    private void execute(Runnable task) {
        QuorumRequestHandler.executeIfOpen(quorumLoop, task);
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(quorum.clock().monotonicNs());
    }

    void close() {
        isClosed = true;
    }
}
