package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A simulated cluster of thirty nodes under faults.
@Tag("full")
class LargeScenarioTest {

    private static final int DEFAULT_SEEDS = 2;

    @Test
    @Tag("seeds")
    void everyInvariantHoldsWithThirtyNodes() {
        Scenario.LARGE.runSeeds(DEFAULT_SEEDS);
    }
}
