package io.millrace.quorum;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Tracks which node is the controller, and which node to ask while that is unknown. Runs on the quorum loop.
///
/// Invariant: only the controller itself and this node's own Raft log are trusted. What other nodes report is only
/// a hint for one request. Otherwise nodes would keep confirming outdated information to each other.
final class ControllerLocator {

    static final int UNKNOWN = -1;

    /// The error message while the voters elect a controller.
    static final String NO_CONTROLLER = "There is no controller for now; try again.";

    private static final int MAX_PEERS_IN_TURN = 8;

    private final int self;
    private final Supplier<List<Integer>> peers;
    private final BooleanSupplier isRaftLeader;
    private int controllerId = UNKNOWN;

    /// The controller according to a node that is not the controller itself; used for one request.
    private int hint = UNKNOWN;

    private int requestTurn;

    /// Heartbeats have turns of their own, so that they reach all nodes however many other requests are sent.
    private int heartbeatTurn;

    /// The highest feature level of a cluster that each node supports, by node id.
    private final Map<Integer, Integer> maxLevels = new TreeMap<>();

    /// @param self         this node
    /// @param peers        the other nodes, which may know the controller
    /// @param isRaftLeader whether the Raft log of this node is the leader now
    ControllerLocator(int self, Supplier<List<Integer>> peers, BooleanSupplier isRaftLeader) {
        this.isRaftLeader = isRaftLeader;
        this.self = self;
        this.peers = peers;
    }

    /// The order in which to ask `peers`. Voters know a new controller first, so in a cluster of many nodes they get
    /// most of the turns. The others still get theirs, since the voters may have changed.
    static List<Integer> searchOrder(List<Integer> peers, ClusterImage image) {
        if (peers.size() <= MAX_PEERS_IN_TURN) return peers;
        var voters =
                peers.stream().filter(image.properties().voters()::contains).toList();
        var order = new ArrayList<Integer>();
        for (int peer : peers) {
            order.addAll(voters);
            order.add(peer);
        }
        return order;
    }

    /// The id of the controller, or [#UNKNOWN].
    int controllerId() {
        return controllerId;
    }

    /// The error message when no controller was found for longer than an election takes.
    ///
    /// @param voters the voters of the metadata log, empty if unknown
    /// @param responders other nodes that are known to run
    String explainAbsence(List<Integer> voters, Set<Integer> responders) {
        long running = voters.stream()
                .filter(voter -> voter == self || responders.contains(voter))
                .count();
        if (voters.isEmpty() || running > voters.size() / 2) return NO_CONTROLLER;
        if (voters.size() == 1)
            return "There is no controller until node %d runs: it is the only voter. Start it, or try again. If it is lost permanently: millrace cluster recover --dry-run"
                    .formatted(voters.getFirst());
        return "There is no controller until more than half of the voters run: nodes %s. Start them, or try again. If most are lost permanently: millrace cluster recover --dry-run"
                .formatted(voters.stream().map(String::valueOf).collect(Collectors.joining(", ")));
    }

    /// The node to send the next request to: the controller, else a node that may know it, a different one each
    /// time. [#UNKNOWN] if there is none, or if this node itself is about to become the controller.
    int nextRequestTarget() {
        return nextTarget(() -> requestTurn++, Set.of());
    }

    /// The same for a heartbeat. The search leaves out `awaited`, the nodes that have not answered their last
    /// heartbeat.
    int nextHeartbeatTarget(Set<Integer> awaited) {
        return nextTarget(() -> heartbeatTurn++, awaited);
    }

    private int nextTarget(IntSupplier turns, Set<Integer> skipped) {
        if (controllerId == self && isRaftLeader.getAsBoolean()) return UNKNOWN;
        // a leader that is deposed before it becomes the controller is not notified, and may not be a voter any more
        invalidate(self);
        if (controllerId != UNKNOWN) return controllerId;
        int hintedNode = hint;
        hint = UNKNOWN;
        if (hintedNode != UNKNOWN && !skipped.contains(hintedNode)) return hintedNode;
        var candidates = peers.get();
        for (int tried = 0; tried < candidates.size(); tried++) {
            int node = candidates.get(Math.floorMod(turns.getAsInt(), candidates.size()));
            if (!skipped.contains(node)) return node;
        }
        return UNKNOWN;
    }

    /// The Raft log of this node has a leader.
    ///
    /// @param leader [#UNKNOWN] changes nothing
    void onLeaderElected(int leader) {
        if (leader != UNKNOWN) controllerId = leader;
    }

    /// Another node has responded and named the controller.
    ///
    /// @param responder the node that responded
    /// @param leader    the controller that it named, possibly itself; or [#UNKNOWN]
    void onResponse(int responder, int leader) {
        // A deposed controller that was paused still names itself. The controller sends no requests, so nothing
        // would correct that, and it would refer all nodes to its predecessor.
        if (controllerId == self && isRaftLeader.getAsBoolean()) return;
        if (leader == responder) {
            controllerId = responder;
        } else {
            invalidate(responder);
            if (leader != self) hint = leader;
        }
    }

    /// A node has said which feature level of a cluster it supports at most.
    void onMaxLevel(int node, int maxLevel) {
        maxLevels.put(node, maxLevel);
    }

    /// Whether `node` may support a feature level of a cluster: it does, or has not said anything yet.
    boolean maySupport(int node, ClusterLevel level) {
        return maxLevels.getOrDefault(node, Integer.MAX_VALUE) >= level.number();
    }

    /// `node` is not the controller, or cannot be reached.
    void invalidate(int node) {
        if (controllerId == node) controllerId = UNKNOWN;
    }
}
