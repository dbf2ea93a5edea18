package io.millrace.sim.scenario;

import org.junit.jupiter.api.Test;

/// Crashes during log compaction.
class CompactionScenarioTest {

    @Test
    void theLastValueOfEveryKeySurvives() {
        Scenario.COMPACTIONS.runSeeds(500);
    }
}
