package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A simulated cluster in uneven racks loses nodes and racks.
@Tag("full")
class ZonesScenarioTest {

    private static final int DEFAULT_SEEDS = 20;

    @Test
    @Tag("seeds")
    void theClusterSurvivesWhatItSaysItSurvives() {
        Scenario.ZONES.runSeeds(DEFAULT_SEEDS);
    }
}
