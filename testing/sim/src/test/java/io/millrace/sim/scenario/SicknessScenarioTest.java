package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One node of a simulated cluster has a lasting fault of its disk or its links.
@Tag("full")
class SicknessScenarioTest {

    private static final int DEFAULT_SEEDS = 40;

    @Test
    @Tag("seeds")
    void writesGoOnAndNoHealthyNodeIsDemoted() {
        Scenario.SICKNESS.runSeeds(DEFAULT_SEEDS);
    }
}
