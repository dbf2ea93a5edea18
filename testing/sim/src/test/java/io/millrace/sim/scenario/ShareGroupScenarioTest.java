package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Share groups process the records of a simulated cluster, while nodes and members fail.
@Tag("full")
class ShareGroupScenarioTest {

    private static final int DEFAULT_SEEDS = 20;

    @Test
    @Tag("seeds")
    void everyInvariantHoldsForShareGroups() {
        Scenario.SHARES.runSeeds(DEFAULT_SEEDS);
    }
}
