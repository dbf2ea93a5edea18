package io.millrace.sim.scenario;

import org.junit.jupiter.api.Test;

/// Nodes of a simulated cluster are cordoned, drained, replaced and removed, while clients use it and nodes fail.
class RemovalScenarioTest {

    private static final int DEFAULT_SEEDS = 10;

    @Test
    void everyInvariantHoldsWhileNodesAreRemoved() {
        Scenario.REMOVALS.runSeeds(DEFAULT_SEEDS);
    }
}
