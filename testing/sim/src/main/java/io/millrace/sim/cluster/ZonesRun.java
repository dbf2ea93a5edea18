package io.millrace.sim.cluster;

import io.millrace.config.ServerSettings;
import io.millrace.metadata.command.NodeCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.tolerance.FaultTolerance;
import io.millrace.quorum.Quorum;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.host.Timeline;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import io.millrace.sim.workload.WriteDeadlines;
import io.millrace.sim.workload.mix.Workloads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// The course of [ClusterScenario#ZONES]: nodes join uneven racks in any order, and then nodes and racks are lost,
/// come back or are replaced. Clients reach all nodes that run.
///
/// Invariants: the cluster survives whatever [FaultTolerance] says that it survives (Z1), a settled cluster in
/// three racks says so for each rack (Z2), and a restart moves no vote (Z3).
final class ZonesRun {

    private static final int GRACE_MS = 5_000;

    static final Map<String, String> SETTINGS = Map.of(ServerSettings.BALANCE_GRACE.name(), Integer.toString(GRACE_MS));

    private static final int LOSS_BOUND_MS = 10_000;
    private static final int TIMEOUT_MS = 90_000;

    /// Longer than the pause between two changes of the voters.
    private static final int QUIET_MS = 1_500;

    private final SimulationContext simulation;
    private final Timeline timeline;
    private final List<ClusterNode> nodes;
    private final InvariantChecker checker;
    private final SplittableRandom random;
    private final WriteDeadlines deadlines;

    /// The nodes that have not joined yet, in the order in which they will.
    private final List<ClusterNode> newNodes;

    private final Set<Integer> lostNodes = new TreeSet<>();
    private boolean areWritesTimed;

    /// To be created before any node starts.
    ZonesRun(SimulationContext simulation, List<ClusterNode> nodes, InvariantChecker checker, SplittableRandom random) {
        this.simulation = simulation;
        this.timeline = new Timeline(simulation.eventQueue());
        this.nodes = nodes;
        this.checker = checker;
        this.random = random;
        this.deadlines = new WriteDeadlines(simulation.eventQueue());
        this.newNodes = new ArrayList<>(nodes.subList(1, nodes.size()));
        Collections.shuffle(newNodes, random);
        drawRacks();
        simulation.setPowerFailureOfAll(() -> {});
        simulation.endDiskStalls();
    }

    private void drawRacks() {
        int count = pick(List.of(1, 2, 3, 3, 3, 3, 3, 4));
        var shuffled = new ArrayList<>(nodes);
        Collections.shuffle(shuffled, random);
        for (int i = 0; i < shuffled.size(); i++)
            shuffled.get(i).setRack("rack " + (i < count ? i : random.nextInt(1 + random.nextInt(count))));
        simulation.trace(() ->
                "the nodes are in " + nodes.stream().map(ClusterNode::rack).toList());
    }

    /// Begins when the first node runs, and ends when all nodes have joined. Returns the workloads, which have yet
    /// to finish.
    List<Workload> run(WorkloadContext context) {
        excuseWaits();
        join(random.nextInt(nodes.size()));
        var workloads = Workloads.drawWithTimedWrites(context, deadlines);
        workloads.forEach(Workload::start);
        timeline.runFor(1_000);
        join(newNodes.size() - random.nextInt(2));
        for (int episode = random.nextInt(2); episode < 2; episode++) {
            if (random.nextInt(3) > 0) settle();
            switch (random.nextInt(6)) {
                case 0 -> restart(pick(presentNodes()));
                case 1, 2 -> outlastGraceTime(pick(presentNodes()));
                default -> loseRack();
            }
            bringBack();
        }
        join(newNodes.size());
        return workloads;
    }

    /// Writes have a deadline only after a loss that the cluster has promised to survive.
    private void excuseWaits() {
        if (!areWritesTimed) deadlines.onDisturbance("a change of the nodes", LOSS_BOUND_MS);
        timeline.schedule(1_000, this::excuseWaits);
    }

    private void join(int count) {
        for (int i = 0; i < count && !newNodes.isEmpty(); i++) {
            newNodes.removeFirst().start();
            if (random.nextBoolean()) timeline.runFor(random.nextInt(2_000));
        }
        awaitActiveNodes();
    }

    private void restart(ClusterNode node) {
        settle();
        var voters = image().properties().voters();
        node.shutDown();
        await("L3", "a node has stopped", () -> node.runningProcess() == null);
        if (timeline.runUntil(QUIET_MS, () -> !image().properties().voters().equals(voters)))
            throw new InvariantViolation(
                    "Z3", "the restart of node %d has moved a vote: %s".formatted(node.id(), this));
        node.start();
    }

    /// The node stays away until its replicas and its vote have moved, and may be replaced by a new node.
    private void outlastGraceTime(ClusterNode node) {
        if (!lose(List.of(node), FaultTolerance.of(image()).survivesNode(node.id()))) return;
        // new nodes know only the address of the first node
        if (node.id() != 1) join(1);
        settle();
        boolean isRemovable = node.id() != 1 && presentNodes().size() >= 3;
        if (isRemovable && random.nextBoolean()) remove(node);
        if (random.nextBoolean()) loseRack();
    }

    private void remove(ClusterNode node) {
        node.host().kill();
        var process = Objects.requireNonNull(pick(presentNodes()).runningProcess());
        var loop = process.process().loops().getFirst();
        await("L4", "a lost node is removed", () -> {
            loop.execute(() -> process.quorum()
                    .submit(new NodeCommand.UnregisterNode(node.id()), loop)
                    .thenAccept(response -> simulation.trace(() -> "removing node " + node.id() + ": " + response)));
            return timeline.runUntil(1_000, () -> checker.isRemoved(node.id()));
        });
    }

    private void loseRack() {
        var rack = pick(presentNodes()).rack();
        lose(
                presentNodes().stream().filter(node -> node.rack().equals(rack)).toList(),
                FaultTolerance.of(image()).survivesRack(rack));
    }

    /// Kills the nodes, or cuts them off from the others. Returns `isPromised`, once the promise is kept.
    private boolean lose(List<ClusterNode> victims, boolean isPromised) {
        boolean isSilent = random.nextBoolean();
        var ids = victims.stream().map(ClusterNode::id).toList();
        var loss = "the %s of nodes %s, with the voters %s"
                .formatted(
                        isSilent ? "isolation" : "end",
                        ids,
                        image().properties().voters());
        simulation.trace(() -> loss + (isPromised ? "" : ", which is not survived"));
        if (isPromised && random.nextBoolean()) simulation.raft().backOffElections();
        lostNodes.addAll(ids);
        for (var victim : victims) {
            if (isSilent) cutOff(victim);
            else victim.host().kill();
        }
        if (isPromised) awaitWrites(loss);
        else timeline.runFor(random.nextInt(4_000));
        return isPromised;
    }

    private void cutOff(ClusterNode victim) {
        for (var node : nodes) {
            if (lostNodes.contains(node.id())) continue;
            simulation.network().cut(victim.id(), node.id());
            simulation.network().cut(node.id(), victim.id());
        }
    }

    private void awaitWrites(String loss) {
        areWritesTimed = true;
        deadlines.onDisturbance(loss, LOSS_BOUND_MS);
        if (!timeline.runUntil(LOSS_BOUND_MS, this::areAllPartitionsWritable))
            throw new InvariantViolation("Z1", "the cluster has not survived %s: %s".formatted(loss, this));
        timeline.runFor(500);
        await("Z1", "no write waits after " + loss, () -> deadlines.calmMs() > 300);
        areWritesTimed = false;
        deadlines.onDisturbance("a change of the nodes", LOSS_BOUND_MS);
    }

    /// Only a working quorum can have fenced the lost nodes.
    private boolean areAllPartitionsWritable() {
        for (var topic : image().topics())
            for (var state : topic.partitions())
                if (!state.hasLeader() || state.inSync().size() < MinInSyncReplicas.of(image(), topic.name(), state))
                    return false;
        return lostNodes.stream().flatMap(id -> image().node(id).stream()).allMatch(Node::isFenced);
    }

    private void bringBack() {
        simulation.trace(() -> "nodes %s are back".formatted(lostNodes));
        simulation.network().heal();
        lostNodes.clear();
        presentNodes().forEach(ClusterNode::start);
        await("L3", "all packets have arrived", () -> !simulation.network().hasHeldBackFrames());
        awaitActiveNodes();
    }

    private void awaitActiveNodes() {
        await("L3", "all nodes are active", () -> presentNodes().stream().allMatch(this::isActive));
    }

    private boolean isActive(ClusterNode node) {
        var process = node.runningProcess();
        return process != null
                && process.isReady()
                && process.quorum().peers().hadQuorumContactWithin(Quorum.CONTACT_TIMEOUT, Long.MAX_VALUE)
                && image().node(node.id()).filter(Node::isActive).isPresent();
    }

    /// Waits until the cluster promises all that its nodes allow, and its voters stay the same.
    void settle() {
        await("Z2", "the cluster survives what it could", () -> {
            var voters = image().properties().voters();
            return !timeline.runUntil(
                    QUIET_MS,
                    () -> !isSettled() || !image().properties().voters().equals(voters));
        });
    }

    private boolean isSettled() {
        var present = presentNodes();
        if (present.size() < 3) return true;
        var tolerance = FaultTolerance.of(image());
        var racks = present.stream().map(ClusterNode::rack).distinct().toList();
        return partitions().noneMatch(PartitionState::isReassigning)
                && Collections.disjoint(image().properties().voters(), lostNodes)
                && present.stream().allMatch(node -> isActive(node) && tolerance.survivesNode(node.id()))
                && (racks.size() < 3 || racks.stream().allMatch(tolerance::survivesRack));
    }

    private List<ClusterNode> presentNodes() {
        return nodes.stream()
                .filter(node -> !newNodes.contains(node) && !lostNodes.contains(node.id()))
                .filter(node -> !checker.isRemoved(node.id()))
                .toList();
    }

    private Stream<PartitionState> partitions() {
        return image().topics().stream().flatMap(topic -> topic.partitions().stream());
    }

    private ClusterImage image() {
        return checker.latestImage();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void await(String invariant, String what, BooleanSupplier condition) {
        if (!timeline.runUntil(TIMEOUT_MS, condition))
            throw new InvariantViolation(invariant, "not within the time limit: %s; %s".formatted(what, this));
    }

    @Override
    public String toString() {
        var states = image().nodes().stream().map(node -> node.id() + " in " + node.rack() + " " + node.state());
        var replicas = partitions().map(state -> state.inSync() + " of " + state.replicas());
        return "nodes %s, voters %s, in sync %s"
                .formatted(states.toList(), image().properties().voters(), replicas.toList());
    }
}
