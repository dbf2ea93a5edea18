package io.millrace.sim.cluster;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The wall clock of one of three nodes is wrong for a while.
class WrongClockTest {

    @ParameterizedTest
    @CsvSource({"-2, false", "-2, true", "350000, false", "350000, true"})
    void theNodeLeadsNothingUntilItsClockIsRight(int hours, boolean isController) {
        var cluster = new TestCluster(3, 1);
        int wrong = isController ? cluster.controller() : cluster.controller() % 3 + 1;
        int other = wrong % 3 + 1;
        cluster.createTopic("orders", List.of(wrong, other));
        var clock = cluster.node(wrong).host().clock();
        var health = TestCluster.process(cluster.node(wrong)).quorum().peers().health();

        clock.setWallOffset(TimeUnit.HOURS.toMillis(hours));
        cluster.await(
                "another node leads", 5_000, () -> cluster.partition("orders").leader() == other);
        cluster.runFor(
                "the node stays demoted, and knows why",
                12_000,
                () -> cluster.registration(wrong).isDemoted()
                        && health.clockSkew(wrong).isPresent());
        cluster.await("another node is the controller", 0, () -> cluster.controller() != wrong);

        clock.setWallOffset(0);
        cluster.await(
                "the node returns",
                12_000,
                () -> cluster.registration(wrong).isActive()
                        && health.clockSkew(wrong).isEmpty());
    }
}
