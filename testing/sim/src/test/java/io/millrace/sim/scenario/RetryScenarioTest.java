package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Crashes while idempotent producers resend batches.
class RetryScenarioTest {

    @Test
    @Tag("seeds")
    void acknowledgedBatchesAreStoredOnce() {
        Scenario.RETRIES.runSeeds(2_000);
    }
}
