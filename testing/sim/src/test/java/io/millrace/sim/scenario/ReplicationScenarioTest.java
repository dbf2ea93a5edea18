package io.millrace.sim.scenario;

import org.junit.jupiter.api.Test;

/// Replication on three nodes with crashes, pauses and leader elections.
class ReplicationScenarioTest {

    @Test
    void acknowledgedRecordsAreOnEveryNode() {
        Scenario.REPLICATION.runSeeds(2_000);
    }
}
