package io.millrace.sim.scenario;

import org.junit.jupiter.api.Test;

/// A simulated cluster of thirty nodes under faults.
class LargeScenarioTest {

    private static final int DEFAULT_SEEDS = 2;

    @Test
    void everyInvariantHoldsWithThirtyNodes() {
        Scenario.LARGE.runSeeds(DEFAULT_SEEDS);
    }
}
