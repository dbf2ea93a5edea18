package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.sim.store.StoreFault;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.wire.operation.UndoObstacleOperation.Obstacle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node tells before a deletion which topics it could not save, also while the store works.
@Tag("full")
class UndoObstacleTest {

    private final TieredCluster cluster = new TieredCluster(
            new TieringConfig.Limits(100_000, Long.MAX_VALUE, Long.MAX_VALUE),
            Duration.ofDays(1),
            _ -> StoreFault.NONE);

    @Test
    void aPartitionWithoutALeaderIsAnObstacleForItsTopicAlone() {
        cluster.createTopic("orders");
        cluster.nodes.createTopic("clicks", List.of(3));
        cluster.nodes.node(3).host().kill();
        cluster.await(
                "only orders has a leader",
                () -> !cluster.nodes.partition("clicks").hasLeader()
                        && cluster.nodes.partition("orders").leader() == 2);
        cluster.runFor(1_000);

        var process = TestCluster.process(cluster.nodes.node(1));
        var tiering = Objects.requireNonNull(
                Objects.requireNonNull(process.brokerRuntime()).tiering());
        var saving = tiering.forQueries().backups().saving();
        var found = new ArrayList<Obstacle>();
        process.process()
                .loops()
                .getFirst()
                .execute(() -> saving.findObstacle(List.of("orders", "clicks")).thenAccept(found::add));
        cluster.await("the node answers", () -> !found.isEmpty());
        assertEquals(List.of(new Obstacle(List.of("clicks"), "clicks-0 has no leader")), found);
    }
}
