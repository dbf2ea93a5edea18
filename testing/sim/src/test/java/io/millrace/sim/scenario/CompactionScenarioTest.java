package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Crashes during log compaction.
class CompactionScenarioTest {

    @Test
    @Tag("seeds")
    void theLastValueOfEveryKeySurvives() {
        Scenario.COMPACTIONS.runSeeds(500);
    }
}
