package io.millrace.sim.cluster;

import io.millrace.config.DemotionSettings;
import io.millrace.metadata.command.ClusterCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.Node;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.HostNetwork;
import io.millrace.sim.host.SimRaft;
import io.millrace.sim.host.SimVoterStorage;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.host.Timeline;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import io.millrace.sim.workload.WriteDeadlines;
import io.millrace.sim.workload.mix.Workloads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/// The faults of [ClusterScenario#SICKNESS]: perhaps a rolling upgrade, then one or two episodes of a [Sickness].
/// Clients reach all nodes throughout. After each episode, all nodes must return by themselves (A5).
final class SicknessRun {

    static final Map<String, String> SETTINGS = Map.of(DemotionSettings.PROBATION.name(), "3000");

    /// For so long after its start, a node may be slow.
    private static final int COLD_MS = 31_000;

    /// Until the clients write, and the nodes count as witnesses.
    private static final int SETTLE_MS = 3_500;

    /// Longer than a demotion takes, and than the probation.
    private static final int OBSERVATION_MS = 4_000;

    private static final int RESTART_BOUND_MS = 5_000;
    private static final int LOSS_BOUND_MS = 10_000;
    private static final int RETURN_TIMEOUT_MS = 45_000;
    private static final int POLL_MS = 50;

    private final SimulationContext simulation;
    private final Timeline timeline;
    private final HostNetwork network;
    private final List<ClusterNode> nodes;
    private final InvariantChecker checker;
    private final SplittableRandom random;
    private final DemotionChecker demotions = new DemotionChecker();
    private final WriteDeadlines deadlines;
    private final boolean hasUpgrade;
    private long lastStartMs;

    /// To be created before any node starts.
    SicknessRun(
            SimulationContext simulation, List<ClusterNode> nodes, InvariantChecker checker, SplittableRandom random) {
        this.simulation = simulation;
        this.timeline = new Timeline(simulation.eventQueue());
        this.network = simulation.network();
        this.nodes = nodes;
        this.checker = checker;
        this.random = random;
        this.deadlines = new WriteDeadlines(simulation.eventQueue());
        this.hasUpgrade = random.nextInt(6) == 0;
        checker.setListener(demotions);
        simulation.setPowerFailureOfAll(() -> {});
        simulation.endDiskStalls();
        if (hasUpgrade) createClusterAt(ClusterLevel.LARGE_CLUSTERS);
    }

    /// Returns the workloads, which have yet to finish.
    List<Workload> run(WorkloadContext context) {
        await(
                "L3",
                "the cluster has its voters",
                () -> image().properties().voters().size() >= 3);
        var first = drawSickness();
        if (!hasUpgrade && (first == Sickness.LOSSY_LINKS || first.boundMs() == 0 || random.nextInt(8) == 0))
            timeline.runFor(COLD_MS);
        var workloads = Workloads.drawWithTimedWrites(context, deadlines);
        workloads.forEach(Workload::start);
        if (hasUpgrade) upgrade();
        runEpisode(first);
        if (random.nextInt(8) == 0) {
            await("A5", "all packets have arrived", () -> !network.hasHeldBackFrames());
            runEpisode(drawSickness());
        }
        return workloads;
    }

    private Sickness drawSickness() {
        return pick(List.of(Sickness.values()));
    }

    private void runEpisode(Sickness sickness) {
        if (sickness == Sickness.LOSSY_LINKS) timeline.runFor(Math.max(0, lastStartMs + COLD_MS - timeline.nowMs()));
        timeline.runFor(SETTLE_MS + random.nextInt(1_000));
        // TCP backs off, so a node may be demoted just after its fault has ended
        await("A5", "all nodes are active and in sync before the next fault", this::isWhole);
        var sick = pick(nodes);
        var other = pick(nodes.stream().filter(node -> node != sick).toList());
        var name = "%s of node %d of %d%s"
                .formatted(
                        sickness,
                        sick.id(),
                        nodes.size(),
                        simulation.raft().isLatestLeader(sick.id()) ? " (the controller)" : "");
        List<ClusterNode> suspects = switch (sickness) {
            case SLOW_DISK, HANGING_DISK, LOSSY_LINKS, BLOCKED_PORT, ISOLATION, FLAPPING -> List.of(sick);
            case BROKEN_LINK -> List.of(sick, other);
            case BROKEN_LINKS, ANY_PARTITION -> nodes;
            case ALL_DISKS_SLOW, SHORT_PAUSE, DISTANCE -> List.of();
        };
        demotions.setSuspects(name, suspects.stream().map(ClusterNode::id).toList());
        disturb(name, sickness.boundMs());
        inject(sickness, sick, other);
        observe(sickness);
        if (sickness == Sickness.SLOW_DISK && isDemoted(sick) && random.nextBoolean()) loseHealthyNode(other);

        disturb("the end of " + name, sickness == Sickness.ANY_PARTITION ? 2 * LOSS_BOUND_MS : RESTART_BOUND_MS);
        heal();
        await("A5", "all nodes are active and in sync after " + name, this::isWhole);
    }

    /// Lets a condition last until writes have been quick for a while, or should have been.
    private void observe(Sickness sickness) {
        long endMs =
                timeline.nowMs() + sickness.boundMs() + (sickness == Sickness.ANY_PARTITION ? -1_000 : OBSERVATION_MS);
        timeline.runFor(OBSERVATION_MS);
        while (timeline.nowMs() < endMs && deadlines.calmMs() < OBSERVATION_MS) timeline.runFor(POLL_MS);
    }

    private void inject(Sickness sickness, ClusterNode sick, ClusterNode other) {
        switch (sickness) {
            case SLOW_DISK -> sick.host().speed().setSyncDelayMs(draw("ms for a sync", 200, 1_000));
            case HANGING_DISK -> sick.host().setDiskHanging(true);
            case LOSSY_LINKS -> {
                int percent = draw("percent of the packets are lost", 20, 50);
                forLinksOf(sick, (from, to) -> network.setLoss(from, to, percent));
            }
            case BLOCKED_PORT -> nodes.forEach(peer -> network.block(peer.id(), sick.id()));
            case ISOLATION -> {
                int directions = draw("for the lost packets (1 outbound, 2 inbound, 3 both)", 1, 3);
                forLinksOf(sick, (from, to) -> {
                    if ((directions & (from == sick.id() ? 1 : 2)) != 0) network.cut(from, to);
                });
            }
            case BROKEN_LINK -> {
                breakLink(sick.id(), other.id());
                maybeBreakLink(other.id(), sick.id());
            }
            case BROKEN_LINKS -> forLinksOf(sick, this::maybeBreakLink);
            case FLAPPING -> flap(sick);
            case ANY_PARTITION -> {
                for (var from : nodes) for (var to : nodes) if (from != to) maybeBreakLink(from.id(), to.id());
            }
            case ALL_DISKS_SLOW -> {
                int delayMs = draw("ms for a sync", 200, 1_000);
                nodes.forEach(node -> node.host().speed().setSyncDelayMs(delayMs));
                deadlines.setExtraLatencyMs(LOSS_BOUND_MS);
            }
            case SHORT_PAUSE -> {
                process(sick).process().setPaused(true);
                timeline.runFor(200);
                process(sick).process().setPaused(false);
            }
            case DISTANCE -> {
                forLinksOf(sick, (from, to) -> network.setDelay(from, to, Duration.ofMillis(50)));
                deadlines.setExtraLatencyMs(500);
            }
        }
    }

    private void forLinksOf(ClusterNode node, BiConsumer<Integer, Integer> action) {
        for (var peer : nodes) {
            if (peer == node) continue;
            action.accept(node.id(), peer.id());
            action.accept(peer.id(), node.id());
        }
    }

    private void maybeBreakLink(int from, int to) {
        if (random.nextBoolean()) breakLink(from, to);
    }

    private void breakLink(int from, int to) {
        boolean isCut = random.nextBoolean();
        simulation.trace(
                () -> "%s from node %d to node %d are lost".formatted(isCut ? "packets" : "connections", from, to));
        if (isCut) network.cut(from, to);
        else network.block(from, to);
    }

    private void flap(ClusterNode node) {
        int downMs = draw("ms without network", 300, 4_000);
        int upMs = draw("ms with network", 300, 3_000);
        for (int i = 0; i < 3; i++) {
            if (!isDemoted(node)) disturb("a flap of node " + node.id(), Sickness.FLAPPING.boundMs());
            forLinksOf(node, network::cut);
            timeline.runFor(downMs);
            network.heal();
            timeline.runFor(upMs);
        }
    }

    /// The demoted node has to join the ISRs that need it, and writes then wait for its disk.
    private void loseHealthyNode(ClusterNode node) {
        disturb("the loss of the healthy node " + node.id(), LOSS_BOUND_MS);
        deadlines.setExtraLatencyMs(RESTART_BOUND_MS);
        node.host().kill();
        timeline.runFor(LOSS_BOUND_MS + 1_000);
        start(node);
    }

    private void heal() {
        network.heal();
        deadlines.setExtraLatencyMs(0);
        for (var node : nodes) {
            node.host().speed().setSyncDelayMs(0);
            node.host().setDiskHanging(false);
        }
    }

    private void createClusterAt(ClusterLevel level) {
        List<MetadataRecord> records = List.of(
                new MetadataRecord.ClusterCreated(simulation.clusterId()),
                new MetadataRecord.FeatureLevelSet(ClusterLevel.FEATURE, level.number()));
        simulation.raft().restore(SimRaft.Snapshot.of(ClusterImage.EMPTY.after(records, 1)));
        nodes.getFirst().setVoterStorage(SimVoterStorage.ofNewLog());
        nodes.forEach(node -> node.setMaxLevel(level));
    }

    private void upgrade() {
        timeline.runFor(1_000);
        for (var node : nodes) {
            disturb("the upgrade of node " + node.id(), RESTART_BOUND_MS);
            node.shutDown();
            await("L3", "a node has stopped", () -> node.runningProcess() == null);
            node.setMaxLevel(ClusterLevel.NEWEST);
            start(node);
            await("L3", "an upgraded node is in sync", this::isWhole);
        }
        var command = new ClusterCommand.UpdateFeatures(
                List.of(new ClusterCommand.FeatureUpdate(
                        ClusterLevel.FEATURE, ClusterLevel.NEWEST.number(), ClusterCommand.UpgradeType.UPGRADE)),
                false);
        var process = process(nodes.getFirst());
        var loop = process.process().loops().getFirst();
        await("L3", "the feature level is raised", () -> {
            if (image().level() == ClusterLevel.NEWEST) return true;
            loop.execute(() -> process.quorum()
                    .submit(command, loop)
                    .thenAccept(response -> simulation.trace(() -> "raising the feature level: " + response)));
            return false;
        });
    }

    private void start(ClusterNode node) {
        node.start();
        lastStartMs = timeline.nowMs();
    }

    private boolean isWhole() {
        return nodes.stream().allMatch(node -> process(node).isReady())
                && image().nodes().stream().allMatch(Node::isActive)
                && image().topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .allMatch(state -> state.inSync().containsAll(state.replicas()));
    }

    private boolean isDemoted(ClusterNode node) {
        return image().node(node.id()).orElseThrow().isDemoted();
    }

    private ClusterImage image() {
        return checker.latestImage();
    }

    private static ClusterNode.RunningProcess process(ClusterNode node) {
        return Objects.requireNonNull(node.runningProcess());
    }

    private void disturb(String what, int boundMs) {
        simulation.trace(() -> what);
        deadlines.onDisturbance(what, boundMs);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private int draw(String meaning, int min, int max) {
        int value = random.nextInt(min, max + 1);
        simulation.trace(() -> value + " " + meaning);
        return value;
    }

    private void await(String invariant, String what, BooleanSupplier condition) {
        if (!timeline.runUntil(RETURN_TIMEOUT_MS, condition))
            throw new InvariantViolation(invariant, "not within the time limit: %s; %s".formatted(what, checker));
    }
}
