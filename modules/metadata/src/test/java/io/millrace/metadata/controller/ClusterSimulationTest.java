package io.millrace.metadata.controller;

import io.millrace.model.Seeds;
import java.util.Random;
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
        int runs = givenSeed != null ? 1 : Integer.getInteger("metadata.lives", Seeds.count(200));
        var seeds = new Random();
        for (int i = 0; i < runs; i++) {
            long seed = givenSeed != null ? givenSeed : seeds.nextLong();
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
}
