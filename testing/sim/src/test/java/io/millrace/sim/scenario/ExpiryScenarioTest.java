package io.millrace.sim.scenario;

import org.junit.jupiter.api.Test;

/// Tombstones, markers, producers, transactional ids, offsets and tokens expire within seconds, while nodes fail.
class ExpiryScenarioTest {

    private static final int DEFAULT_SEEDS = 30;

    @Test
    void nothingExpiresEarlyAndNothingComesBack() {
        Scenario.EXPIRY.runSeeds(DEFAULT_SEEDS);
    }
}
