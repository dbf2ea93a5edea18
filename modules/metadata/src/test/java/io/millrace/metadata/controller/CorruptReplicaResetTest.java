package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.TestController.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.model.PartitionId;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// `orders` has replicas on three nodes, is led by 1, and needs two replicas in sync; one disk loses data.
class CorruptReplicaResetTest {

    private static final PartitionId ORDERS = new PartitionId(id("orders"), 0);

    private final TestController cluster = TestController.withNodes(1, 2, 3, 4);

    CorruptReplicaResetTest() {
        cluster.create("orders", 1, 2, 3);
    }

    @Test
    void aFollowerLeavesTheIsr() {
        var before = cluster.state("orders");
        assertEquals(Errors.NONE, reset(3).code());
        var now = cluster.state("orders");
        assertEquals(List.of(1, 2), now.inSync());
        assertEquals(1, now.leader());
        assertEquals(before.leaderEpoch() + 1, now.leaderEpoch(), "what it said to have before must not count");
        assertEquals(before.partitionEpoch() + 1, now.partitionEpoch());
    }

    @Test
    void aLeaderIsReplaced() {
        assertEquals(Errors.NONE, reset(1).code());
        var now = cluster.state("orders");
        assertEquals(List.of(2, 3), now.inSync());
        assertEquals(2, now.leader());
        assertEquals(1, now.leaderEpoch());
    }

    @Test
    void theOnlyCompleteReplicaIsNotReset() {
        cluster.changeIsr("orders", 1, 2);
        cluster.fence(2);
        cluster.changeIsr("orders", 1);
        var now = cluster.state("orders");
        assertEquals(List.of(2), now.eligibleLeaders());
        assertEquals(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, reset(1).code(), "2 is not there");
        assertSame(now, cluster.state("orders"));

        cluster.activate(2);
        assertEquals(Errors.NONE, reset(1).code());
        assertEquals(2, cluster.state("orders").leader(), "it fell out of sync, and has everything all the same");
        assertEquals(List.of(), cluster.state("orders").eligibleLeaders());
    }

    @Test
    void resettingAReplicaOutsideTheIsrStartsALeaderEpochToo() {
        cluster.changeIsr("orders", 1, 2);
        int epoch = cluster.state("orders").leaderEpoch();
        assertEquals(Errors.NONE, reset(3).code());
        assertEquals(epoch + 1, cluster.state("orders").leaderEpoch());
    }

    @Test
    void replicasOfOtherNodesCannotBeReset() {
        assertEquals(Errors.INELIGIBLE_REPLICA, reset(4).code());
        assertEquals(
                Errors.UNKNOWN_TOPIC_ID,
                reset(1, new PartitionId(id("bills"), 0)).code());
        assertEquals(
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                reset(1, new PartitionId(id("orders"), 1)).code());
    }

    private AlteredIsr reset(int node) {
        return reset(node, ORDERS);
    }

    private AlteredIsr reset(int node, PartitionId partition) {
        var response = cluster.execute(new ResetCorruptReplicas(node, List.of(partition)));
        return assertInstanceOf(IsrAltered.class, response).partitions().getFirst();
    }
}
