package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Nodes of a simulated cluster are cordoned, drained, replaced and removed, while clients use it and nodes fail.
@Tag("full")
class RemovalScenarioTest {

    private static final int DEFAULT_SEEDS = 10;

    @Test
    @Tag("seeds")
    void everyInvariantHoldsWhileNodesAreRemoved() {
        Scenario.REMOVALS.runSeeds(DEFAULT_SEEDS);
    }
}
