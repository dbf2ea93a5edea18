package io.millrace.sim.cluster;

import io.millrace.config.DerivedDefaults.HostResources;
import io.millrace.config.LayeredServerConfig;
import io.millrace.config.ServerSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnopenedPartitionTest {

    private static final int TIMEOUT_MS = 60_000;

    /// The controller cannot know that the only replica in sync never took a record, so it waits for the operator.
    @Test
    void aDormantPartitionThatWasPlacedOnALostDiskGetsAnUncleanElection() {
        var settings = LayeredServerConfig.of(
                Map.of(ServerSettings.CLEANER_KEY_MAP_BYTES.name(), "1048576"),
                new HostResources(1, 1 << 28, 1000, false, 5));
        var cluster = new TestCluster(5, 1, 1, settings, null);
        var checker = new InvariantChecker(cluster.nodes);
        cluster.simulation.setObserver(checker);
        cluster.node(5).host().kill();
        cluster.await(
                "node 5 is fenced", TIMEOUT_MS, () -> cluster.registration(5).isFenced());
        cluster.node(4).host().loseDisk();
        cluster.submitTopic("orders", List.of(4, 5), Map.of());
        cluster.await(
                "the topic exists",
                TIMEOUT_MS,
                () -> cluster.image().topic("orders").isPresent());
        cluster.await(
                "node 4 is fenced", TIMEOUT_MS, () -> cluster.registration(4).isFenced());
        for (int id : List.of(4, 5)) {
            cluster.node(id).start();
            cluster.await(
                    "it is back", TIMEOUT_MS, () -> cluster.registration(id).isActive());
        }
        cluster.runFor("nobody leads", 1_000, () -> !cluster.partition("orders").hasLeader());

        UncleanElections.startIfNeeded(cluster.nodes, checker);

        cluster.await(
                "both are in sync",
                TIMEOUT_MS,
                () -> cluster.partition("orders").inSync().size() == 2);
    }
}
