package io.millrace.quorum;

import io.millrace.metadata.command.ClusterCommand.HashImage;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.NodeCommand;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.NodeCommand.ResignNode;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.VoterContacts;
import io.millrace.metadata.controller.VoterSelection;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.model.Clock;
import io.millrace.model.LogDirStatus;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.quorum.QuorumMessages.HeartbeatRequest;
import io.millrace.quorum.QuorumMessages.HeartbeatResponse;
import io.millrace.quorum.QuorumMessages.HeartbeatResult;
import io.millrace.quorum.balance.ClusterBalancer;
import io.millrace.quorum.image.MetadataCache;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.RpcResult;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides, while this node is the controller, which nodes may lead partitions. It activates nodes that send
/// heartbeats, and fences those whose session has timed out, whose process has ended or whose disk has failed. It
/// carries out demotions, and triggers the periodic tasks of the controller. Runs on the quorum loop.
///
/// When the connection of a node's heartbeats closes, a [ProcessProbe] finds out whether its process has ended.
/// Then the node is fenced at once instead of after the session timeout.
///
/// Time in which this node could not have heard a heartbeat counts against no other node.
final class NodeLivenessMonitor {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLivenessMonitor.class);

    private static final long TICK_NS = 100_000_000;

    /// After a longer time without a tick, this process is assumed to have been paused.
    private static final long PAUSE_THRESHOLD_NS = 1_000_000_000;

    /// Of a tick that comes late, only this much counts: this process has not run for the rest.
    private static final long MAX_LISTENED_NS = 2 * TICK_NS;

    /// After this many entries, the controller appends a hash of the image, which all nodes compare with theirs.
    /// A hash reads every object, so an image with more objects than this waits for one entry for each object.
    private static final long ENTRIES_PER_HASH = 1_000;

    /// How often partitions return to their preferred leaders. A node that was away leads again soon after it has
    /// caught up.
    private static final Duration PREFERRED_ELECTION_INTERVAL = Duration.ofMinutes(1);

    /// For so many plans, a sick controller leaves its demotion to its successor: an entry would delay the
    /// handover.
    private static final int HANDOVER_ROUNDS = 10;

    private final int self;
    private final Duration sessionTimeout;
    private final Loop quorumLoop;
    private final Clock clock;
    private final ClusterBalancer.CommandSink controller;
    private final MetadataCache metadataCache;
    private final ProcessProbe processProbe;
    private final VoterReconfiguration voterReconfiguration;
    private final ReplicaRemovals replicaRemovals = new ReplicaRemovals(this::hasSilentNode);
    private final LoopPing loopPing;
    private NodeSessions sessions;
    private long lastTickNs;
    private long lastHashIndex;
    private long lastPreferredElectionNs;

    /// The silent and the fenced nodes to which a connection is being attempted.
    private final Set<Integer> contactedNodes = new TreeSet<>();

    /// The last command about each node, until it has its response.
    private final Map<Integer, ControllerCommand> pendingCommands = new HashMap<>();

    private boolean canWrite = true;

    /// In how many plans in a row this node has been.
    private int sickRounds;

    private boolean isStopped;

    NodeLivenessMonitor(
            QuorumContext context,
            Loop quorumLoop,
            Clock clock,
            ClusterBalancer.CommandSink controller,
            MetadataCache metadataCache,
            ProcessProbe processProbe,
            VoterReconfiguration voterReconfiguration,
            LoopPing loopPing) {
        this.self = context.nodeId();
        this.sessionTimeout = context.sessionTimeout();
        this.sessions = new NodeSessions(sessionTimeout);
        this.quorumLoop = quorumLoop;
        this.clock = clock;
        this.controller = controller;
        this.metadataCache = metadataCache;
        this.processProbe = processProbe;
        this.voterReconfiguration = voterReconfiguration;
        this.loopPing = loopPing;
        this.lastHashIndex = metadataCache.newest().index();
        this.lastPreferredElectionNs = clock.monotonicNs();
        this.lastTickNs = lastPreferredElectionNs;
    }

    /// Starts with the term of the controller. Probes all nodes at once, because some may have died together with
    /// the previous controller.
    void start() {
        for (var node : metadataCache.newest().nodes())
            if (!node.isFenced() && node.id() != self) processProbe.start(node.id());
        tick();
    }

    void stop() {
        isStopped = true;
        replicaRemovals.release();
    }

    private boolean hasSilentNode(ClusterImage image, long sinceNs) {
        return sessions.hasSilentNode(image, sinceNs);
    }

    /// See [ReplicaRemovals#whenSafe].
    Promise<ControllerCommand> whenReplicasMayLeave(ControllerCommand command) {
        return replicaRemovals.whenSafe(command, metadataCache.newest(), clock.monotonicNs());
    }

    /// Whether a process wants to register at a new address while its predecessor still sends heartbeats. Finding
    /// that out takes the minimum session timeout, unless the predecessor is fenced.
    Promise<Boolean> isClone(RegisterNode command) {
        var original = metadataCache
                .newest()
                .node(command.id())
                .filter(node -> !node.isFenced() && !node.incarnation().equals(command.incarnation()))
                .filter(node -> node.endpoint(PeerAddresses.LISTENER)
                        .filter(command.endpoints()::contains)
                        .isEmpty())
                .orElse(null);
        if (original == null) return Promise.completed(false);
        var isClone = new Promise<Boolean>();
        long timeoutNs = Quorum.MIN_SESSION_TIMEOUT.toNanos();
        long sinceNs = clock.monotonicNs() + timeoutNs / 2;
        quorumLoop.schedule(
                timeoutNs,
                () -> isClone.complete(sessions.wasHeard(original, sinceNs)
                        && metadataCache.newest().node(command.id()).equals(Optional.of(original))));
        return isClone;
    }

    private void tick() {
        if (isStopped) return;
        var image = metadataCache.newest();
        long nowNs = clock.monotonicNs();
        checkSessions(image, nowNs);
        if (image.index() - lastHashIndex >= Math.max(ENTRIES_PER_HASH, image.objectCount())) {
            lastHashIndex = image.index();
            decide(new HashImage());
        }
        if (nowNs - lastPreferredElectionNs > PREFERRED_ELECTION_INTERVAL.toNanos()) {
            lastPreferredElectionNs = nowNs;
            decide(new ElectLeaders(Election.PREFERRED, null));
        }
        voterReconfiguration.checkVoters();
        replicaRemovals.check(image);
        contactFencedNodes(image);
        quorumLoop.schedule(TICK_NS, this::tick);
    }

    private void checkSessions(ClusterImage image, long nowNs) {
        long elapsedNs = nowNs - lastTickNs;
        lastTickNs = nowNs;
        // this process was paused, and the others have given up their connections: all sessions start anew
        if (elapsedNs > PAUSE_THRESHOLD_NS) sessions = new NodeSessions(sessionTimeout);
        else if (!loopPing.isAnyLoopLate(nowNs))
            sessions.onListened(image, Math.min(elapsedNs, MAX_LISTENED_NS), nowNs);

        var overdue = sessions.overdue(image);
        if (!overdue.isEmpty()) loopPing.send(nowNs);
        for (var node : overdue) {
            if (sessions.hasTimedOut(node))
                fence(node, "sent no heartbeat for %s s".formatted(sessionTimeout.toMillis() / 1000.0));
            else if (!sessions.hasResponded(node)) contact(node.id());
        }
    }

    private void contact(int node) {
        if (node == self || !contactedNodes.add(node)) return;
        processProbe.connect(node).thenAccept(result -> {
            contactedNodes.remove(node);
            if (result instanceof RpcResult.Response) sessions.onResponse(node);
        });
    }

    /// Tries to connect to all fenced nodes. A node that has lost its data directory, and with it the addresses of
    /// the others, learns from this that its cluster still exists.
    private void contactFencedNodes(ClusterImage image) {
        for (var node : image.nodes()) if (node.isFenced()) contact(node.id());
    }

    VoterContacts voterContacts() {
        return voterReconfiguration.contacts();
    }

    boolean mayRetireVoter(int node) {
        return voterReconfiguration.mayRetireVoter(node);
    }

    /// Event loops that wait for the disk of this node pass on no heartbeats, so then all sessions start anew.
    void onOwnDisk(@Nullable LogDirStatus logDir) {
        canWrite = logDir == null || logDir.isWritable() || logDir.state() == LogDirStatus.State.FULL;
        if (!canWrite) sessions = new NodeSessions(sessionTimeout);
    }

    /// Whether another voter should be the controller.
    boolean mustHandOver() {
        return sickRounds > 0
                || !canWrite
                || voterReconfiguration.isOwnVoteNext()
                || !VoterSelection.isCandidate(metadataCache.newest(), self);
    }

    /// Demotes the nodes of `plan`. All others are reinstated first, since only a minority can be demoted.
    ///
    /// @param plan the evidence, by node id
    /// @param isUnreachableController see [HealthMonitor#isUnreachableController]
    void applyDemotions(Map<Integer, String> plan, boolean isUnreachableController) {
        sickRounds = plan.containsKey(self) ? sickRounds + 1 : 0;
        // it may be this node's fault that it has heard nobody
        if (sickRounds == 1 || isUnreachableController) sessions = new NodeSessions(sessionTimeout);
        if (sickRounds > 0 && sickRounds <= HANDOVER_ROUNDS) return;
        var undecided = metadataCache.newest().nodes().stream()
                .filter(node ->
                        node.isDemoted() != plan.containsKey(node.id()) && !pendingCommands.containsKey(node.id()))
                .sorted(Comparator.comparing((Node node) -> !node.isDemoted()).thenComparingInt(Node::id))
                .toList();
        for (var node : undecided) {
            var evidence = plan.get(node.id());
            if (evidence == null) {
                LOG.info("node {} is no longer demoted", node.id());
                decideOnce(node, new NodeCommand.ReinstateNode(node.id(), node.incarnation()));
            } else {
                LOG.warn("node {} is demoted: {}", node.id(), evidence);
                decideOnce(node, new NodeCommand.DemoteNode(node.id(), node.incarnation(), evidence));
            }
        }
    }

    /// @param maxLevel           the highest feature level of a cluster that the node supports
    /// @param quorumContactAgeMs how long ago this controller was in contact with a majority of the voters
    HeartbeatResponse onHeartbeat(HeartbeatRequest request, int maxLevel, long quorumContactAgeMs) {
        var image = metadataCache.newest();
        return new HeartbeatResponse(
                self, heartbeatResult(request, maxLevel, image), quorumContactAgeMs, image.index());
    }

    /// See [NodeSessions#maxLevels].
    Map<Integer, Integer> maxLevels() {
        return sessions.maxLevels();
    }

    private HeartbeatResult heartbeatResult(HeartbeatRequest request, int maxLevel, ClusterImage image) {
        var node = image.node(request.node());
        boolean isSame = node.filter(known -> known.incarnation().equals(request.incarnation()))
                .isPresent();
        // a node that knows newer metadata has been in contact with the next controller
        if (!isSame && request.index() > image.index()) return HeartbeatResult.NOT_LEADING;
        if (node.isEmpty()) return HeartbeatResult.UNKNOWN;
        if (!isSame) return HeartbeatResult.REPLACED;
        sessions.onHeartbeat(request.node(), maxLevel, clock.monotonicNs());
        voterReconfiguration.onHeartbeat(request);
        updateState(node.get(), request);
        return HeartbeatResult.ALIVE;
    }

    /// Changes the state of a node if its heartbeat requires another one. A node whose disk is full or does not
    /// respond leads what no other node can lead; one whose disk has failed cannot even do that.
    private void updateState(Node node, HeartbeatRequest heartbeat) {
        var logDir = heartbeat.logDir();
        if (logDir != null && logDir.state() == LogDirStatus.State.FAILED) {
            if (!node.isFenced()) fence(node, "reports that " + logDir.reason());
        } else if (logDir == null || node.isDemoted()) {
            if (node.isFenced() && heartbeat.isReady())
                decideOnce(node, new ActivateNode(node.id(), node.incarnation()));
        } else {
            boolean isNeeded = metadataCache.newest().nodes().stream()
                    .noneMatch(other -> other.isActive() && other.id() != node.id());
            boolean mayLead = heartbeat.isReady() && (logDir.isWritable() || isNeeded);
            boolean mustActivate = mayLead ? !node.isActive() : heartbeat.isReady() && node.isFenced();
            if (mustActivate) decideOnce(node, new ActivateNode(node.id(), node.incarnation()));
            if (!mayLead && (mustActivate || node.isActive())) resign(node, logDir);
        }
    }

    private void resign(Node node, LogDirStatus logDir) {
        if (!logDir.isWritable())
            LOG.warn("node {} leads only what no other node can lead: {}", node.id(), logDir.reason());
        decideOnce(node, new ResignNode(node.id(), node.incarnation(), logDir.isWritable()));
    }

    /// A connection over which the node sent heartbeats has closed.
    void onConnectionLost(int node) {
        if (!isStopped) processProbe.start(node);
    }

    /// The process of a node has ended.
    void onProcessEnded(int id) {
        metadataCache
                .newest()
                .node(id)
                .filter(node -> !node.isFenced())
                .ifPresent(node -> fence(node, "has no running process"));
    }

    private void fence(Node node, String why) {
        var command = new FenceNode(node.id(), node.incarnation(), why);
        if (command.equals(pendingCommands.get(node.id()))) return;
        LOG.warn("fencing node {}, which {}: other replicas take over its leaderships", node.id(), why);
        decideOnce(node, command);
    }

    /// Every tick or heartbeat asks for the same change until it is committed. With many nodes, the repetitions
    /// would overload the controller.
    private void decideOnce(Node node, ControllerCommand command) {
        if (!command.equals(pendingCommands.put(node.id(), command))) decide(command);
    }

    private void decide(ControllerCommand command) {
        boolean isAccepted = controller.tryDecide(command, response -> {
            pendingCommands.values().remove(command);
            if (response instanceof Refused(var code, var message))
                LOG.info("{} was refused: {} {}", command, code, message);
        });
        if (!isAccepted) pendingCommands.values().remove(command);
    }
}
