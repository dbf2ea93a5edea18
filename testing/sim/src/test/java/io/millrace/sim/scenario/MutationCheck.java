package io.millrace.sim.scenario;

import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.TreeSet;
import java.util.function.LongFunction;

/// Checks that the seed of a [Mutation] detects it.
final class MutationCheck {

    /// For how long another seed is searched for; `-Dsim.search.seconds=` changes it.
    private static final Duration SEARCH_TIME = Duration.ofSeconds(Long.getLong("sim.search.seconds", 60));

    private MutationCheck() {}

    static void assertDetected(Scenario scenario, Mutation mutation) throws ReflectiveOperationException {
        assertDetected(new MutatingClassLoader(mutation).seeds(scenario), mutation, SEARCH_TIME);
    }

    /// Fails if the seed of the mutation does not detect it, and names a seed that does.
    ///
    /// @param run returns the violation in the run of a seed
    static void assertDetected(LongFunction<String> run, Mutation mutation, Duration searchTime) {
        if (mutation.isDetectedBy(run.apply(mutation.seed()))) return;
        var failure = "%s: seed %d does not detect it".formatted(mutation, mutation.seed());
        long deadlineNs = System.nanoTime() + searchTime.toNanos();
        var others = new TreeSet<String>();
        long seed = 0;
        do {
            var violation = run.apply(++seed);
            if (mutation.isDetectedBy(violation)) fail("%s; use seed %d: %s".formatted(failure, seed, violation));
            others.add(violation.split(":", 2)[0]);
        } while (System.nanoTime() - deadlineNs < 0);
        fail("%s, nor do the seeds 1 to %d, which violate %s instead of %s; -Dsim.search.seconds= searches longer"
                .formatted(failure, seed, others, mutation.invariants()));
    }
}
