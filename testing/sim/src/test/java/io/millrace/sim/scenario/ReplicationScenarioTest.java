package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replication on three nodes with crashes, pauses and leader elections.
class ReplicationScenarioTest {

    @Test
    @Tag("seeds")
    void acknowledgedRecordsAreOnEveryNode() {
        Scenario.REPLICATION.runSeeds(2_000);
    }
}
