package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ControllerResponse.AssignedNodeId;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.ProducerIds;
import io.millrace.metadata.command.NodeCommand.AllocateNodeId;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.image.ClusterImage;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Node 1 survives, and its metadata is older than that of the lost nodes 2 and 3.
class RecoveredMetadataTest {

    private final TestController lost = TestController.createWithNodes(1, 2, 3);

    /// A controller with the recovered metadata, after node 1 has started again.
    static TestController recover(ClusterImage last) {
        var cluster = new TestController();
        cluster.apply(RecoveredMetadata.of(last, 1, List.of(1), 1).records());
        cluster.start(1, new Uuid(1, 2));
        return cluster;
    }

    @Test
    void nothingIsHandedOutThatTheLostQuorumHasUsed() {
        lost.create("orders", 1, 2, 3);
        var last = lost.image();
        var producers = (ProducerIds) lost.execute(new AllocateProducerIds(2));
        var node = (AssignedNodeId) lost.execute(new AllocateNodeId(new Uuid(4, 4)));
        for (int round = 0; round < 10; round++) {
            int leader = lost.state("orders").leader();
            lost.fence(leader);
            lost.activate(leader);
            lost.changeIsr("orders", 1, 2, 3);
        }

        var cluster = recover(last);

        assertTrue(((ProducerIds) cluster.execute(new AllocateProducerIds(1))).first()
                >= producers.first() + producers.count());
        assertTrue(((AssignedNodeId) cluster.execute(new AllocateNodeId(new Uuid(5, 5)))).id() > node.id());
        assertTrue(cluster.state("orders").leaderEpoch() > lost.state("orders").leaderEpoch());
        assertTrue(
                cluster.state("orders").partitionEpoch() > lost.state("orders").partitionEpoch());
    }

    /// An eligible replica would refuse to truncate what only it has, and would prevent its own removal.
    @Test
    void aCompleteSurvivorLeadsAndTheLostNodesCanBeRemoved() {
        lost.create("orders", 2, 3, 1);

        var cluster = recover(lost.image());

        assertEquals(1, cluster.state("orders").leader());
        assertEquals(List.of(), cluster.state("orders").eligibleLeaders());
        assertEquals(List.of(1), cluster.image().properties().voters());
        assertEquals(new Done(), cluster.execute(new UnregisterNode(2)));
        assertEquals(new Done(), cluster.execute(new UnregisterNode(3)));
    }

    @Test
    void aSurvivorThatLacksRecordsKeepsItsReplicaButDoesNotLead() {
        lost.create("orders", 1, 2);
        lost.fence(1);

        var cluster = recover(lost.image());

        assertFalse(cluster.state("orders").hasLeader());
        assertEquals(List.of(1, 2), cluster.state("orders").replicas());
        cluster.start(2, new Uuid(2, 2));
        assertEquals(2, cluster.state("orders").leader(), "it has come back");
    }

    /// It may have been confirmed since, and have records.
    @Test
    void anUnconfirmedPartitionWaitsForItsNode() {
        lost.createUnconfirmed("logs", 2);

        var cluster = recover(lost.image());

        assertEquals(List.of(2), cluster.state("logs").replicas());
        assertEquals(List.of(2), cluster.state("logs").eligibleLeaders());
    }
}
