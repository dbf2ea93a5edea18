package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// All topics are tiered, while nodes and the object store fail.
@Tag("full")
class TieringScenarioTest {

    private static final int DEFAULT_SEEDS = 60;

    @Test
    @Tag("seeds")
    void everyInvariantHoldsWithAnObjectStore() {
        Scenario.TIERING.runSeeds(DEFAULT_SEEDS);
    }

    /// In this run a member of a share group is paused during a reset, and finishes what it fetches afterwards.
    @Test
    void aLateAcknowledgementOfAFormerMemberCounts() {
        Scenario.TIERING.run(2477, null);
    }
}
