package io.millrace.sim.scenario;

import org.junit.jupiter.api.Test;

/// All topics are tiered, while nodes and the object store fail.
class TieringScenarioTest {

    private static final int DEFAULT_SEEDS = 60;

    @Test
    void everyInvariantHoldsWithAnObjectStore() {
        Scenario.TIERING.runSeeds(DEFAULT_SEEDS);
    }
}
