package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Partitions move between the nodes of a simulated cluster while clients use them and nodes fail.
@Tag("full")
class ReassignmentScenarioTest {

    private static final int DEFAULT_SEEDS = 20;

    @Test
    @Tag("seeds")
    void everyInvariantHoldsWhilePartitionsMove() {
        Scenario.REASSIGNMENTS.runSeeds(DEFAULT_SEEDS);
    }
}
