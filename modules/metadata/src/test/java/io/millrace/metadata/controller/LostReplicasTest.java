package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.TestController.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.command.ReplicaCommand.ReportLostReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReportReturnedReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReturnedReplica;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.PartitionId;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// A node starts without one of its log directories.
class LostReplicasTest {

    private static final PartitionId ORDERS = new PartitionId(id("orders"), 0);
    private static final Uuid NEW_PROCESS = new Uuid(9, 9);

    private final TestController cluster = TestController.createWithNodes(1, 2, 3);

    private ControllerResponse restartWithLoss(int node) {
        var directory = cluster.image().node(node).orElseThrow().directoryId();
        cluster.execute(new RegisterNode(node, NEW_PROCESS, directory, "", List.of(), true));
        var response = cluster.execute(new ReportLostReplicas(node, NEW_PROCESS, List.of(ORDERS)));
        cluster.execute(new ActivateNode(node, NEW_PROCESS));
        return response;
    }

    @Test
    void theOnlyCompleteReplicaIsNotElectedWithoutItsRecords() {
        cluster.create("orders", 1, 2);
        cluster.changeIsr("orders", 1);
        var response = assertInstanceOf(IsrAltered.class, restartWithLoss(1));
        assertEquals(Errors.NONE, response.partitions().getFirst().code());
        var state = cluster.state("orders");
        assertFalse(state.hasLeader(), state.toString());
        assertEquals(List.of(), state.inSync());
        assertEquals(List.of(), state.eligibleLeaders());
    }

    /// The records may be there again after a later start.
    @Test
    void aPartitionWithoutACompleteReplicaCanBeRecoveredOnRequest() {
        cluster.create("orders", 1);
        restartWithLoss(1);
        assertFalse(cluster.state("orders").hasLeader());
        cluster.execute(new ElectLeaders(Election.UNCLEAN, List.of(new TopicPartitionRef("orders", 0))));
        assertEquals(1, cluster.state("orders").leader());
    }

    @Test
    void theLastCompleteReplicaLeadsAgainWhenItsDirectoryReturns() {
        cluster.create("orders", 1);
        restartWithLoss(1);
        restartWithReturn(1, cluster.state("orders").partitionEpoch());
        assertEquals(1, cluster.state("orders").leader());
    }

    /// It may have committed records that the returned replica does not have.
    @Test
    void aReturnedReplicaIsNotEligibleIfAnotherOneHasLedMeanwhile() {
        cluster.create("orders", 1, 2);
        cluster.changeIsr("orders", 1);
        restartWithLoss(1);
        int epoch = cluster.state("orders").partitionEpoch();
        cluster.execute(new FenceNode(1, NEW_PROCESS, "stopped"));
        cluster.execute(new ElectLeaders(Election.UNCLEAN, List.of(new TopicPartitionRef("orders", 0))));
        assertEquals(2, cluster.state("orders").leader());
        cluster.execute(new FenceNode(2, new Uuid(2, 1), "stopped"));
        restartWithReturn(1, epoch);
        assertFalse(cluster.state("orders").hasLeader());
    }

    private void restartWithReturn(int node, int epoch) {
        var directory = cluster.image().node(node).orElseThrow().directoryId();
        var process = new Uuid(9, 10);
        cluster.execute(new RegisterNode(node, process, directory, "", List.of(), true));
        cluster.execute(new ReportReturnedReplicas(node, process, List.of(new ReturnedReplica(ORDERS, epoch))));
        cluster.execute(new ActivateNode(node, process));
    }

    /// So an operator can choose the replica with the most records.
    @Test
    void anUncleanElectionFollowsAChangedOrderOfTheReplicas() {
        cluster.create("orders", 1, 2);
        cluster.changeIsr("orders", 1);
        restartWithLoss(1);
        var orders = new TopicPartitionRef("orders", 0);
        cluster.execute(new ReassignPartitions(List.of(new Reassignment(orders, List.of(2, 1))), false));
        cluster.execute(new ElectLeaders(Election.UNCLEAN, List.of(orders)));
        assertEquals(2, cluster.state("orders").leader());
        assertFalse(cluster.state("orders").isReassigning());
    }

    @Test
    void theOtherReplicasLead() {
        cluster.create("orders", 1, 2, 3);
        restartWithLoss(1);
        assertEquals(2, cluster.state("orders").leader());
        assertEquals(List.of(2, 3), cluster.state("orders").inSync());
    }

    @Test
    void aReportOfAnEarlierProcessIsRefused() {
        cluster.create("orders", 1, 2);
        var before = cluster.state("orders");
        var response = cluster.execute(new ReportLostReplicas(1, NEW_PROCESS, List.of(ORDERS)));
        assertEquals(
                Errors.STALE_BROKER_EPOCH,
                assertInstanceOf(Refused.class, response).code());
        assertEquals(before, cluster.state("orders"));
    }
}
