package io.millrace.sim.scenario;

import org.junit.jupiter.api.Test;

/// Clusters come back from their object store, with stale disks and incomplete copies of it.
class RestoreScenarioTest {

    private static final int DEFAULT_SEEDS = 200;

    @Test
    void noClusterDeletesTheLastCopyOfARecord() {
        Scenario.RESTORES.runSeeds(DEFAULT_SEEDS);
    }
}
