package io.millrace.sim.scenario;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.sim.rollback.RollbackSimulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Disks go back to snapshots, with their Raft logs, while clients run.
@Tag("full")
class RollbackScenarioTest {

    private static final int DEFAULT_SEEDS = 500;

    @Test
    @Tag("seeds")
    void noIdIsIssuedAgainAndNoSurvivingRecordIsDeleted() {
        Scenario.ROLLBACKS.runSeeds(DEFAULT_SEEDS);
    }

    @ParameterizedTest
    @ValueSource(longs = {18, 70, 71, 128, 146})
    void aSurvivorDoesNotMakeTheNewerBackupsOfARestoredVoterLookOld(long seed) {
        assertDoesNotThrow(new RollbackSimulation(seed, true, null)::run);
    }
}
