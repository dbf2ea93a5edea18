package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.PartitionState;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `orders` has replicas on three nodes and is led by 1; one setting changes.
class ConfigChangeEffectsTest {

    private static final String DRAIN = "leadership.allowed";
    private static final String MINIMUM = "min.insync.replicas";

    private final TestController cluster = TestController.withNodes(1, 2, 3);

    ConfigChangeEffectsTest() {
        cluster.create("orders", 1, 2, 3);
    }

    @Test
    void aDrainedNodeIsReplacedAsLeader() {
        cluster.set(ConfigResource.broker(1), DRAIN, "false");
        assertEquals(
                new PartitionState(List.of(1, 2, 3), List.of(1, 2, 3), List.of(), 2, 1, 1), cluster.state("orders"));
        cluster.fence(2);
        assertEquals(3, cluster.state("orders").leader());
    }

    @Test
    void aDrainedNodeLeadsWhatNoOtherNodeCan() {
        cluster.create("bills", 1);
        cluster.set(ConfigResource.broker(1), DRAIN, "false");
        assertEquals(1, cluster.state("bills").leader());
        cluster.fence(3);
        cluster.fence(2);
        assertEquals(1, cluster.state("orders").leader());
        cluster.activate(2);
        cluster.changeIsr("orders", 1, 2);
        assertEquals(2, cluster.state("orders").leader(), "until somebody can");
    }

    @Test
    void theNodeLeadsAgainWhenAllowed() {
        cluster.set(ConfigResource.ALL_BROKERS, DRAIN, "false");
        assertEquals(1, cluster.state("orders").leader(), "all are equal");
        cluster.set(ConfigResource.broker(3), DRAIN, "true");
        assertEquals(3, cluster.state("orders").leader());
        cluster.set(ConfigResource.ALL_BROKERS, DRAIN, null);
        assertEquals(3, cluster.state("orders").leader());
    }

    @Test
    void validateOnlyMovesNothing() {
        var edit = new ConfigEdit(DRAIN, Op.SET, "false");
        var look = new AlterConfigs(List.of(new ConfigEdits(ConfigResource.broker(1), List.of(edit))), true);
        assertEquals(List.of(), cluster.decide(look).records());
    }

    /// From then on node 1 can commit records that node 2 does not have.
    @Test
    void aLowerMinimumRemovesEligibleLeaders() {
        for (var of : List.of(ConfigResource.ALL_BROKERS, ConfigResource.topic("orders"))) {
            cluster.changeIsr("orders", 1, 2, 3);
            cluster.changeIsr("orders", 1, 2);
            cluster.changeIsr("orders", 1);
            assertEquals(List.of(2), cluster.state("orders").eligibleLeaders());
            cluster.set(of, MINIMUM, "1");
            assertEquals(List.of(), cluster.state("orders").eligibleLeaders());
            cluster.set(of, MINIMUM, null);
            assertEquals(List.of(), cluster.state("orders").eligibleLeaders(), "it stays so");
        }
    }

    @Test
    void minInSyncReplicasComesFromTheTopicThenTheClusterThenTheReplicas() {
        assertEquals(List.of(1, 1, 2, 2, 3, 3, 3), List.of(min(1), min(2), min(3), min(4), min(5), min(6), min(7)));
        cluster.set(ConfigResource.ALL_BROKERS, MINIMUM, "2");
        assertEquals(List.of(1, 2, 2, 2), List.of(min(1), min(2), min(3), min(5)));
        cluster.set(ConfigResource.topic("orders"), MINIMUM, "4");
        assertEquals(List.of(1, 3, 4), List.of(min(1), min(3), min(5)));
        assertEquals(2, MinInSyncReplicas.of(cluster.image(), "bills", 3));
    }

    private int min(int replicas) {
        return MinInSyncReplicas.of(cluster.image(), "orders", replicas);
    }
}
