package io.millrace.sim.scenario;

import org.junit.jupiter.api.Test;

/// Share groups process the records of a simulated cluster, while nodes and members fail.
class ShareGroupScenarioTest {

    private static final int DEFAULT_SEEDS = 20;

    @Test
    void everyInvariantHoldsForShareGroups() {
        Scenario.SHARES.runSeeds(DEFAULT_SEEDS);
    }
}
