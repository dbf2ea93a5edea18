package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients of a simulated cluster write records that are delivered later, while nodes fail.
@Tag("full")
class DelayScenarioTest {

    private static final int DEFAULT_SEEDS = 10;

    @Test
    @Tag("seeds")
    void delayedRecordsAreDeliveredOnce() {
        Scenario.DELAYS.runSeeds(DEFAULT_SEEDS);
    }
}
