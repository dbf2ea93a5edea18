package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Nodes join a simulated cluster, which balances itself while clients use it and nodes fail.
@Tag("full")
class GrowthScenarioTest {

    private static final int DEFAULT_SEEDS = 10;

    @Test
    @Tag("seeds")
    void everyInvariantHoldsWhileTheClusterGrows() {
        Scenario.GROWTH.runSeeds(DEFAULT_SEEDS);
    }
}
