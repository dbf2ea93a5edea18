package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.fail;

import io.millrace.model.Seeds;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.command.SeedSearch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the cluster simulation for many seeds. One seed in a hundred runs twice, and must give the same run.
///
/// `-Dsim.seeds=` sets the number of seeds in each part; `-Dsim.seed=` runs one seed and prints its events.
@Tag("seeds")
class ClusterSimulationTest {

    private static final int DEFAULT_SEEDS = 50;

    /// @param part the parts run in parallel, each with its own seeds
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void noInvariantIsViolatedAndTheClusterRecovers(int part) {
        var given = Long.getLong("sim.seed");
        if (given != null) {
            if (part == 0) new ClusterSimulation(given, System.out::println).run();
            return;
        }
        for (long number : Seeds.range(DEFAULT_SEEDS)) {
            long seed = (long) part * Seeds.count(DEFAULT_SEEDS) + number;
            try {
                SeedSearch.runSeed(ClusterScenario.FIXED, seed);
            } catch (InvariantViolation e) {
                fail("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }
}
