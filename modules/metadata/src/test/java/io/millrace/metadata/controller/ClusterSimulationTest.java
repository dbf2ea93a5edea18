package io.millrace.metadata.controller;

import io.millrace.model.Seeds;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Simulates clusters of one to seven nodes for thousands of random steps; see [SimulatedCluster].
///
/// `-Dmetadata.seed=4711` repeats one run, `-Dmetadata.lives=10000` sets the number of runs.
@Tag("seeds")
class ClusterSimulationTest {

    private static final int STEPS = 2_000;

    @Test
    void everyEligibleLeaderHasAllCommittedRecords() {
        var givenSeed = Long.getLong("metadata.seed");
        if (givenSeed != null) simulate(givenSeed);
        else
            new SplittableRandom(1)
                    .longs(Integer.getInteger("metadata.lives", Seeds.count(200)))
                    .forEach(ClusterSimulationTest::simulate);
    }

    /// The leader of four voters is to give up its vote, while the three others are stopping.
    @Test
    void aHandoverWaitsForAVoterThatCanLead() {
        simulate(6616444933821787099L);
    }

    private static void simulate(long seed) {
        var cluster = new SimulatedCluster(seed);
        try {
            for (int step = 0; step < STEPS; step++) cluster.step();
            cluster.replay();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "seed %d: %s; the last steps were%n%s".formatted(seed, e, cluster.recentSteps()), e);
        }
    }
}
