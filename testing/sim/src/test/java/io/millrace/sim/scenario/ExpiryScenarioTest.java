package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tombstones, markers, producers, transactional ids, offsets and tokens expire within seconds, while nodes fail.
@Tag("full")
class ExpiryScenarioTest {

    private static final int DEFAULT_SEEDS = 30;

    @Test
    @Tag("seeds")
    void nothingExpiresEarlyAndNothingComesBack() {
        Scenario.EXPIRY.runSeeds(DEFAULT_SEEDS);
    }
}
