package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Naive workers process a queue with many features at once, while nodes and workers fail.
@Tag("full")
class QueueScenarioTest {
    private static final int DEFAULT_SEEDS = 20;

    @Test
    @Tag("seeds")
    void everyInvariantHoldsForQueues() {
        Scenario.QUEUES.runSeeds(DEFAULT_SEEDS);
    }
}
