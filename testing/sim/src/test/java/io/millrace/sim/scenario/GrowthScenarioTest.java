package io.millrace.sim.scenario;

import org.junit.jupiter.api.Test;

/// Nodes join a simulated cluster, which balances itself while clients use it and nodes fail.
class GrowthScenarioTest {

    private static final int DEFAULT_SEEDS = 10;

    @Test
    void everyInvariantHoldsWhileTheClusterGrows() {
        Scenario.GROWTH.runSeeds(DEFAULT_SEEDS);
    }
}
