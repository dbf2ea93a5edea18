package io.millrace.sim.cluster;

import io.millrace.sim.host.Host;
import io.millrace.sim.host.SimulationContext;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Lets the second disks of nodes fail, and replaces them by empty ones or by earlier ones. Somebody restarts a
/// node some time after its second disk has failed. Besides, partitions move between the disks of a node.
final class SecondDiskFaults {

    private static final int MAX_INTERVAL_MS = 8_000;
    private static final int MAX_REPAIR_MS = 20_000;
    private static final int MAX_MOVE_INTERVAL_MS = 1_500;

    private final SimulationContext simulation;
    private final List<ClusterNode> nodes;
    private final InvariantChecker invariantChecker;
    private final SplittableRandom random;
    private final long endMs;

    /// @param durationMs how long faults are injected
    SecondDiskFaults(
            SimulationContext simulation,
            List<ClusterNode> nodes,
            InvariantChecker invariantChecker,
            SplittableRandom random,
            int durationMs) {
        this.simulation = simulation;
        this.nodes = nodes;
        this.invariantChecker = invariantChecker;
        this.random = random;
        this.endMs = simulation.eventQueue().elapsedMs() + durationMs;
    }

    void start() {
        schedule(random.nextInt(MAX_INTERVAL_MS), this::injectFault);
        schedule(random.nextInt(MAX_MOVE_INTERVAL_MS), this::movePartition);
    }

    /// Moves a partition to the other disk of its node.
    private void movePartition() {
        if (simulation.eventQueue().elapsedMs() >= endMs) return;
        schedule(1 + random.nextInt(MAX_MOVE_INTERVAL_MS), this::movePartition);
        var process = nodes.get(random.nextInt(nodes.size())).runningProcess();
        var broker = process == null ? null : process.brokerRuntime();
        if (broker == null) return;
        var shards = broker.shards().all();
        var shard = shards.get(random.nextInt(shards.size()));
        int choice = random.nextInt(Integer.MAX_VALUE);
        shard.loop().execute(() -> {
            var partitions = shard.partitions();
            if (partitions.isEmpty()) return;
            var partition = partitions.get(choice % partitions.size());
            var target = partition.logDir().equals(ClusterNode.DATA_DIR) ? Host.SECOND_DISK : ClusterNode.DATA_DIR;
            var code = shard.moveToLogDir(partition.topicId(), partition.id().index(), target)
                    .value();
            simulation.trace(() -> "%s moves to %s: %s".formatted(partition, target, code));
        });
    }

    private void schedule(int ms, Runnable work) {
        simulation.eventQueue().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    private void injectFault() {
        if (simulation.eventQueue().elapsedMs() >= endMs) return;
        var node = nodes.get(random.nextInt(nodes.size()));
        var host = node.host();
        if (random.nextBoolean()) {
            if (invariantChecker.canFailDisk(node.id())) host.failSecondDisk();
            schedule(1 + random.nextInt(MAX_REPAIR_MS), () -> repair(host));
        } else if (!simulation.hasReliableDisks() && invariantChecker.canLoseDisk(node.id())) {
            // records that are on one disk only may be lost with it
            host.swapSecondDisk();
        }
        schedule(1 + random.nextInt(MAX_INTERVAL_MS), this::injectFault);
    }

    private static void repair(Host host) {
        if (host.hasSecondDiskFailed()) host.kill();
    }
}
