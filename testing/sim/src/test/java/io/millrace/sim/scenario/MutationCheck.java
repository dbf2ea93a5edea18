package io.millrace.sim.scenario;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/// Checks that a scenario detects a [Mutation] with any seed within a fixed count.
final class MutationCheck {

    // Each count is five times the seeds that the rarest mutation needs, since a change of the product or the
    // simulator changes what each seed does.
    private static final int MAX_STORAGE_SEEDS = 30_000;
    private static final int MAX_CLUSTER_SEEDS = 5_000;

    /// A seed of these scenarios takes milliseconds.
    private static final Set<Scenario> STORAGE_SCENARIOS =
            Set.of(Scenario.CRASHES, Scenario.RETRIES, Scenario.COMPACTIONS, Scenario.REPLICATION);

    private static final MutatingClassLoader MUTANTS =
            new MutatingClassLoader(MutationTargetsTest.all().toList());

    private static final DetectingSeeds SEEDS = new DetectingSeeds(
            DetectingSeeds.FILE, MutationTargetsTest.all().map(Mutation::name).collect(Collectors.toSet()));

    private MutationCheck() {}

    static void assertDetected(Scenario scenario, Mutation mutation) throws ReflectiveOperationException {
        long seed = detectingSeed(scenario, mutation, MUTANTS.seeds(scenario, mutation), SEEDS);
        System.out.printf("%s: seed %d detects: %s%n", scenario, seed, mutation);
    }

    /// Tries the seed that last detected the mutation. If that seed misses, searches for another and records it.
    static long detectingSeed(Scenario scenario, Mutation mutation, LongFunction<String> run, DetectingSeeds seeds) {
        int maxSeeds = STORAGE_SCENARIOS.contains(scenario) ? MAX_STORAGE_SEEDS : MAX_CLUSTER_SEEDS;
        try {
            var last = seeds.of(scenario, mutation);
            if (last.isPresent() && mutation.isDetectedBy(run.apply(last.getAsLong()))) return last.getAsLong();
            long seed = firstDetectingSeed(run, mutation, maxSeeds);
            seeds.record(scenario, mutation, seed);
            return seed;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Fails if none of the seeds from 1 to `maxSeeds` detects the mutation.
    ///
    /// @param run returns the violation in the run of a seed
    static long firstDetectingSeed(LongFunction<String> run, Mutation mutation, int maxSeeds) {
        var others = new TreeSet<String>();
        for (long seed = 1; seed <= maxSeeds; seed++) {
            var violation = run.apply(seed);
            if (mutation.isDetectedBy(violation)) return seed;
            if (!violation.isEmpty()) others.add(violation.split(":", 2)[0]);
        }
        throw new AssertionError("%s: the seeds 1 to %d violate %s instead of %s"
                .formatted(mutation, maxSeeds, others, mutation.invariants()));
    }
}
