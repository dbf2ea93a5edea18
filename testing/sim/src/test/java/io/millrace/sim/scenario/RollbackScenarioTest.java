package io.millrace.sim.scenario;

import org.junit.jupiter.api.Test;

/// Disks go back to snapshots, with their Raft logs, while clients run.
class RollbackScenarioTest {

    private static final int DEFAULT_SEEDS = 500;

    @Test
    void noIdIsIssuedAgainAndNoSurvivingRecordIsDeleted() {
        Scenario.ROLLBACKS.runSeeds(DEFAULT_SEEDS);
    }
}
