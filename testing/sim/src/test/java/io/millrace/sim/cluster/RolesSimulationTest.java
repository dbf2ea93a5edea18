package io.millrace.sim.cluster;

import io.millrace.model.NodeRoles;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Simulated clusters with dedicated controllers and brokers.
@Tag("full")
class RolesSimulationTest {

    @Test
    void noInvariantIsViolated() {
        new ClusterSimulation(ClusterScenario.ROLES, 1, null).run();
    }

    @Test
    void votersThatBecomeBrokersHandTheirVotesOver() {
        var cluster = new TestCluster(5, 1);
        for (int id : List.of(1, 2)) {
            var node = cluster.node(id);
            node.host().kill();
            node.setRoles(NodeRoles.BROKER);
            node.start();
            cluster.await(
                    "node " + id + " is a broker",
                    30_000,
                    () -> cluster.registration(id).isActive()
                            && cluster.registration(id).roles() == NodeRoles.BROKER);
        }
        cluster.await(
                "the others vote",
                30_000,
                () -> cluster.image().properties().voters().equals(List.of(3, 4, 5)));
    }
}
