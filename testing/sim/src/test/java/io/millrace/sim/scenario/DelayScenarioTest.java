package io.millrace.sim.scenario;

import org.junit.jupiter.api.Test;

/// Clients of a simulated cluster write records that are delivered later, while nodes fail.
class DelayScenarioTest {

    private static final int DEFAULT_SEEDS = 10;

    @Test
    void delayedRecordsAreDeliveredOnce() {
        Scenario.DELAYS.runSeeds(DEFAULT_SEEDS);
    }
}
