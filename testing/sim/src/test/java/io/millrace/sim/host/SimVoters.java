package io.millrace.sim.host;

import io.millrace.quorum.VotersEnvironment;
import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.log.RaftTransport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/// Simulated voters for the contract tests of the metadata log, each on its own host.
final class SimVoters implements VotersEnvironment {

    private static final int MAX_NODES = 5;
    private static final int TIMEOUT_MS = 60_000;

    private final SplittableRandom random;
    private final SimulationContext simulation;
    private final Map<Integer, HostProcess> processes = new HashMap<>();
    private final Map<Integer, SimVoterStorage> disks = new HashMap<>();

    SimVoters(long seed) {
        this.random = new SplittableRandom(seed);
        this.simulation = new SimulationContext(random.split(), null);
    }

    @Override
    public MetadataLog createLog(int node) {
        var process = processes.computeIfAbsent(node, _ -> new Host(simulation, node, random.split()).startProcess(1));
        var disk = disks.computeIfAbsent(node, _ -> new SimVoterStorage());
        return disk.openFor(simulation.raft(), process, Duration.ZERO, _ -> {})
                .createLog(node == 1, RaftTransport.NO_PEERS);
    }

    @Override
    public void isolate(int node) {
        for (int other = 1; other <= MAX_NODES; other++) {
            simulation.network().cut(node, other);
            simulation.network().cut(other, node);
        }
    }

    @Override
    public void heal() {
        simulation.network().heal();
    }

    @Override
    public void execute(Runnable work) {
        simulation.eventQueue().schedule(0, work);
    }

    @Override
    public void runUntil(BooleanSupplier condition) {
        long endMs = simulation.eventQueue().elapsedMs() + TIMEOUT_MS;
        while (!condition.getAsBoolean()) {
            if (simulation.eventQueue().elapsedMs() > endMs)
                throw new AssertionError("the condition is not met after a simulated minute");
            simulation.eventQueue().step();
        }
    }

    @Override
    public void close() {}
}
