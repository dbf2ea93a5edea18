package io.millrace.sim.command;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.cluster.ClusterScenario;
import io.millrace.sim.cluster.ClusterSimulation;
import io.millrace.sim.cluster.Simulation;
import io.millrace.sim.link.LinkSimulation;
import io.millrace.sim.readers.ReaderSimulation;
import io.millrace.sim.restore.RestoreSimulation;
import io.millrace.sim.rollback.RollbackSimulation;
import io.millrace.sim.split.SplitSimulation;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the cluster simulation for many seeds, each on one of several threads. Prints violations at once, and the
/// progress every ten seconds.
///
/// Each seed runs in every scenario before the next one. One process for all scenarios needs much less CPU time
/// than one for each, because the JVM compiles the product only once: that takes more than a minute.
public final class SeedSearch {

    /// Runs one seed.
    interface Runner {

        /// @throws InvariantViolation if an invariant is violated
        void run(ClusterScenario scenario, long seed);
    }

    private static final long REPORT_INTERVAL_NS = 10_000_000_000L;

    /// One seed in this many runs twice, to check that runs are deterministic.
    private static final int SEEDS_PER_REPETITION = 100;

    private final List<ClusterScenario> scenarios;
    private final long firstSeed;
    private final long runCount;
    private final int threadCount;
    private final Runner runner;

    /// The numbers of the runs that have started and not finished.
    private final TreeSet<Long> running = new TreeSet<>();

    private final Map<ClusterScenario, Integer> violationCounts = new EnumMap<>(ClusterScenario.class);
    private final long startNs = System.nanoTime();
    private long nextRun;
    private long finishedCount;
    private long lastReportNs = startNs;

    /// @param firstSeed   the first seed
    /// @param seedCount   the number of seeds
    /// @param threadCount the number of threads
    SeedSearch(List<ClusterScenario> scenarios, long firstSeed, long seedCount, int threadCount, Runner runner) {
        this.scenarios = scenarios;
        this.firstSeed = firstSeed;
        this.runCount = seedCount * scenarios.size();
        this.threadCount = threadCount;
        this.runner = runner;
    }

    /// Returns whether no seed violates an invariant.
    boolean run() {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < threadCount; i++)
            threads.add(Thread.ofPlatform().name("simulation-" + i).start(this::runSeeds));
        try {
            for (var thread : threads) thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        if (scenarios.size() > 1)
            scenarios.forEach(scenario -> System.out.printf(
                    "%s: %,d with violations%n", scenario.option(), violationCounts.getOrDefault(scenario, 0)));
        int violationCount =
                violationCounts.values().stream().mapToInt(Integer::intValue).sum();
        System.out.printf(
                "%,d runs, %,d with violations, %d per minute%n", finishedCount, violationCount, runsPerMinute());
        return violationCount == 0;
    }

    /// Runs a seed. Some seeds run twice: a violation can only be debugged if the seed reproduces it.
    public static void runSeed(ClusterScenario scenario, long seed) {
        long hash = hashOf(scenario, seed);
        if (seed % SEEDS_PER_REPETITION == 0 && hashOf(scenario, seed) != hash) {
            throw new InvariantViolation(
                    "determinism", "seed %d gives a different run the second time".formatted(seed));
        }
    }

    /// @param trace receives a line for each event of interest; null for none
    static Simulation simulation(ClusterScenario scenario, long seed, @Nullable Consumer<String> trace) {
        return switch (scenario) {
            case LINKS -> new LinkSimulation(seed, trace);
            case SPLITS -> new SplitSimulation(seed, trace);
            case READERS -> new ReaderSimulation(seed, trace);
            case ROLLBACKS -> new RollbackSimulation(seed, trace);
            case RESTORES -> new RestoreSimulation(seed, trace);
            default -> new ClusterSimulation(scenario, seed, trace);
        };
    }

    private static long hashOf(ClusterScenario scenario, long seed) {
        var simulation = simulation(scenario, seed, null);
        simulation.run();
        return simulation.hash();
    }

    private void runSeeds() {
        for (long run = takeRun(); run < runCount; run = takeRun()) {
            var scenario = scenarios.get((int) (run % scenarios.size()));
            try {
                runner.run(scenario, seedOf(run));
                onFinished(run);
            } catch (InvariantViolation e) {
                onViolation(run, scenario, firstLine(e));
            } catch (RuntimeException | Error e) {
                onViolation(run, scenario, "the simulation failed: " + e);
            }
        }
    }

    private long seedOf(long run) {
        return firstSeed + run / scenarios.size();
    }

    private static String firstLine(InvariantViolation violation) {
        return String.valueOf(violation.getMessage()).lines().findFirst().orElse("");
    }

    /// The number of the next run, or `runCount` if there is none.
    private synchronized long takeRun() {
        if (nextRun == runCount) return runCount;
        running.add(nextRun);
        return nextRun++;
    }

    private synchronized void onViolation(long run, ClusterScenario scenario, String violation) {
        violationCounts.merge(scenario, 1, Integer::sum);
        System.out.printf("--seed %d --scenario %s  %s%n", seedOf(run), scenario.option(), violation);
        onFinished(run);
    }

    private synchronized void onFinished(long run) {
        running.remove(run);
        finishedCount++;
        long nowNs = System.nanoTime();
        if (nowNs - lastReportNs < REPORT_INTERVAL_NS || finishedCount == runCount) return;
        lastReportNs = nowNs;
        long firstUnfinished = running.isEmpty() ? nextRun : running.first();
        System.err.printf(
                "%,d of %,d runs, %d per minute; to continue after an interruption: --from %d%n",
                finishedCount, runCount, runsPerMinute(), seedOf(firstUnfinished));
    }

    private long runsPerMinute() {
        return finishedCount * 60_000_000_000L / Math.max(1, System.nanoTime() - startNs);
    }
}
