package io.millrace.sim.scenario;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two clusters hand topics over and back, while nodes and the network between them fail.
@Tag("full")
class LinkScenarioTest {

    private static final int DEFAULT_SEEDS = 100;

    @Test
    @Tag("seeds")
    void noRecordIsLostOrDoubled() {
        Scenario.LINKS.runSeeds(DEFAULT_SEEDS);
    }
}
