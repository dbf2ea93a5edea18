package io.millrace.sim.cluster;

import io.millrace.sim.host.Host;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.scenario.EventProbabilities;
import java.util.EnumMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Injects faults into the nodes of a simulated cluster, with other probabilities in each run, and heals them at
/// the end.
final class Nemesis {

    /// The faults, with their default weights.
    private enum Fault {
        KILL(60),
        LOSE_POWER(40),
        CRASH_SOON(60),
        CRASH_ON_RESTART(40),
        SHUT_DOWN(40),
        PAUSE(60),
        ISOLATE(40),
        PARTITION_ONE_WAY(30),
        PARTITION_PAIR(30),
        PARTITION_CONNECTED(90),
        BLOCK_PORT(20),
        LOSE_PACKETS(20),
        HEAL_NETWORK(150),
        BREAK_CONNECTION(120),
        SLOW(30),
        JUMP_CLOCK(20),
        ALL_LOSE_POWER(5),
        FILL_DISK(20),
        SLOW_DISK(20),
        HANG_DISK(20),
        FAIL_DISK(20),
        LOSE_DISK(40),
        SWAP_DISKS(5);

        private final int weight;

        Fault(int weight) {
            this.weight = weight;
        }
    }

    private static final int MAX_PAUSE_MS = 7_000;
    private static final int MAX_DISK_FULL_MS = 25_000;
    private static final int MAX_DISK_HANGING_MS = 15_000;

    /// The maximum time until somebody repairs a failed disk and restarts the node.
    private static final int MAX_REPAIR_MS = 20_000;
    private static final int MAX_SLOWDOWN = 30;
    private static final int MAX_SYNC_DELAY_MS = 1_000;
    private static final int MAX_LOSS_PERCENT = 40;

    /// Brokers refuse records whose timestamp is more than an hour ahead of their clock.
    private static final long MAX_CLOCK_JUMP_MS = TimeUnit.MINUTES.toMillis(25);

    private final SimulationContext simulation;
    private final List<ClusterNode> nodes;
    private final InvariantChecker invariantChecker;
    private final SplittableRandom random;
    private final EventProbabilities<Fault> probabilities;
    private final boolean changesClocks;
    private final int averageIntervalMs;
    private final int averageRestartMs;
    private boolean isOver;
    private boolean isSiteDown;

    /// @param changesClocks whether wall clocks are among the faults
    /// @param isHurried     whether the run is short, so that faults and restarts follow each other sooner
    Nemesis(
            SimulationContext simulation,
            List<ClusterNode> nodes,
            InvariantChecker invariantChecker,
            SplittableRandom random,
            boolean changesClocks,
            boolean isHurried) {
        this.changesClocks = changesClocks;
        this.simulation = simulation;
        this.nodes = nodes;
        this.invariantChecker = invariantChecker;
        this.random = random;
        var weights = new EnumMap<Fault, Integer>(Fault.class);
        for (var fault : Fault.values()) weights.put(fault, fault.weight);
        this.probabilities = new EventProbabilities<>(random, weights, Set.of(Fault.HEAL_NETWORK));
        this.averageIntervalMs = 200 + random.nextInt(isHurried ? 2_000 : 4_000);
        this.averageRestartMs = 100 + random.nextInt(isHurried ? 2_000 : 6_000);
        simulation.setPowerFailureOfAll(this::failPowerOfAll);
    }

    private void failPowerOfAll() {
        if (!isOver) nodes.forEach(node -> node.host().losePower());
    }

    /// While the site is down, no node runs.
    void setSiteDown(boolean isDown) {
        isSiteDown = isDown;
        if (isDown) nodes.forEach(node -> node.host().losePower());
    }

    void start() {
        startFaults();
        restartStopped();
    }

    void startFaults() {
        schedule(random.nextInt(averageIntervalMs), this::injectFault);
    }

    private void schedule(int ms, Runnable work) {
        simulation.eventQueue().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    /// Restarts nodes that are down, after a random delay.
    void restartStopped() {
        schedule(50, this::restartStopped);
        if (isSiteDown) return;
        for (var node : nodes) {
            if (invariantChecker.isRemoved(node.id())) {
                if (node.host().process() != null) node.host().kill();
                continue;
            }
            if (node.host().process() != null) continue;
            if (isOver || random.nextInt(averageRestartMs) < 50) node.start();
        }
    }

    private void injectFault() {
        if (isOver) return;
        var node = nodes.get(random.nextInt(nodes.size()));
        var other = nodes.get(random.nextInt(nodes.size()));
        injectFault(probabilities.draw(), node, other);
        schedule(1 + random.nextInt(2 * averageIntervalMs), this::injectFault);
    }

    private void injectFault(Fault fault, ClusterNode node, ClusterNode other) {
        var host = node.host();
        int number = host.number();
        switch (fault) {
            case KILL -> host.kill();
            case LOSE_POWER -> host.losePower();
            case CRASH_SOON -> host.disk().crashAtChange(host.disk().changeCount() + 1 + random.nextInt(50));
            case CRASH_ON_RESTART -> crashOnRestart(host);
            case SHUT_DOWN -> node.shutDown();
            case PAUSE -> pauseProcess(host);
            case ISOLATE -> {
                simulation.trace(() -> host + " is partitioned from all others");
                for (var peer : nodes) {
                    simulation.network().cut(number, peer.id());
                    simulation.network().cut(peer.id(), number);
                }
            }
            case PARTITION_ONE_WAY -> {
                simulation.trace(() -> "packets from " + host + " to " + other.host() + " are lost");
                simulation.network().cut(number, other.id());
            }
            case PARTITION_PAIR -> {
                simulation.trace(() -> host + " and " + other.host() + " are partitioned");
                simulation.network().cut(number, other.id());
                simulation.network().cut(other.id(), number);
            }
            case PARTITION_CONNECTED -> simulation.network().cutConnectedHosts();
            case BLOCK_PORT -> {
                simulation.trace(() -> "no node can connect to " + host);
                nodes.forEach(peer -> simulation.network().block(peer.id(), number));
            }
            case LOSE_PACKETS -> losePackets(host);
            case SLOW_DISK -> slowDownDisk(host);
            case HEAL_NETWORK -> simulation.network().heal();
            case BREAK_CONNECTION -> simulation.network().breakConnection();
            case SLOW -> {
                int factor = 1 + random.nextInt(MAX_SLOWDOWN);
                simulation.trace(() -> host + " is slower by a factor of " + factor);
                host.speed().setSlowdown(factor);
            }
            case JUMP_CLOCK -> {
                long offsetMs = random.nextLong(-MAX_CLOCK_JUMP_MS, MAX_CLOCK_JUMP_MS);
                if (changesClocks) host.clock().setWallOffset(offsetMs);
            }
            case ALL_LOSE_POWER -> failPowerOfAll();
            case FILL_DISK -> fillDisk(host);
            case HANG_DISK -> {
                host.setDiskHanging(true);
                schedule(1 + random.nextInt(MAX_DISK_HANGING_MS), () -> host.setDiskHanging(false));
            }
            case FAIL_DISK -> {
                host.failDisk();
                schedule(1 + random.nextInt(MAX_REPAIR_MS), () -> repair(host));
            }
            case LOSE_DISK -> {
                // records that are on one disk only may be lost with it
                if (!simulation.hasReliableDisks() && invariantChecker.canLoseDisk(number)) host.loseDisk();
            }
            case SWAP_DISKS -> swapDisks(node, other);
        }
    }

    private void losePackets(Host host) {
        int percent = 1 + random.nextInt(MAX_LOSS_PERCENT);
        simulation.trace(() -> "%s loses %d%% of its packets".formatted(host, percent));
        for (var peer : nodes) if (peer.host() != host) simulation.network().setLoss(host.number(), peer.id(), percent);
    }

    private void slowDownDisk(Host host) {
        int delayMs = 1 + random.nextInt(MAX_SYNC_DELAY_MS);
        simulation.trace(() -> "each sync of %s takes %d ms".formatted(host, delayMs));
        host.speed().setSyncDelayMs(delayMs);
        schedule(1 + random.nextInt(MAX_DISK_HANGING_MS), () -> host.speed().setSyncDelayMs(0));
    }

    /// The process dies, and crashes again during its restart.
    private void crashOnRestart(Host host) {
        if (random.nextBoolean()) host.kill();
        else host.losePower();
        host.disk().crashAtChange(host.disk().changeCount() + 1 + random.nextInt(80));
    }

    private static void repair(Host host) {
        if (host.hasDiskFailed()) host.kill();
    }

    private void fillDisk(Host host) {
        host.limitFreeSpace(random.nextInt(20_000));
        schedule(1 + random.nextInt(MAX_DISK_FULL_MS), host::removeSpaceLimit);
    }

    /// Swaps the disks of two hosts, checks that the nodes refuse to start, and swaps them back.
    private void swapDisks(ClusterNode one, ClusterNode other) {
        if (one == other || !one.hasData() || !other.hasData()) return;
        one.host().kill();
        other.host().kill();
        Host.swapDisks(one.host(), other.host());
        one.startWithForeignDisk();
        other.startWithForeignDisk();
        Host.swapDisks(one.host(), other.host());
    }

    private void pauseProcess(Host host) {
        var process = host.process();
        if (process == null) return;
        process.setPaused(true);
        schedule(1 + random.nextInt(MAX_PAUSE_MS), () -> process.setPaused(false));
    }

    /// Ends all faults.
    void healAll() {
        isOver = true;
        simulation.trace(() -> "all faults are healed");
        simulation.heal();
        simulation.network().heal();
        for (var node : nodes) {
            node.host().speed().setSlowdown(1);
            node.host().speed().setSyncDelayMs(0);
            node.host().removeSpaceLimit();
            node.host().setDiskHanging(false);
            repair(node.host());
            if (node.hasUnopenedDisk()) node.host().kill();
            var process = node.host().process();
            if (process != null) process.setPaused(false);
        }
    }
}
