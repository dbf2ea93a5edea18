package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clusters come back from their object store, with stale disks and incomplete copies of it.
@Tag("full")
class RestoreScenarioTest {

    private static final int DEFAULT_SEEDS = 200;

    @Test
    @Tag("seeds")
    void noClusterDeletesTheLastCopyOfARecord() {
        Scenario.RESTORES.runSeeds(DEFAULT_SEEDS);
    }
}
