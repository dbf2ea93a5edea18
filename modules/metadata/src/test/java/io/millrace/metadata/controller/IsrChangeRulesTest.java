package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.TestController.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.command.NodeCommand.ResignNode;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// `orders` has replicas on three nodes, is led by 1, and needs two replicas in sync.
class IsrChangeRulesTest {

    private static final PartitionId ORDERS = new PartitionId(id("orders"), 0);

    private final TestController cluster = TestController.withNodes(1, 2, 3, 4);

    IsrChangeRulesTest() {
        cluster.create("orders", 1, 2, 3);
    }

    @Test
    void aLeaderChangesTheIsr() {
        var changed = cluster.changeIsr("orders", 1, 2);
        assertEquals(Errors.NONE, changed.code());
        assertEquals(new PartitionState(List.of(1, 2, 3), List.of(1, 2), List.of(), 1, 0, 1), changed.state());
        assertEquals(changed.state(), cluster.state("orders"));

        assertEquals(Errors.NONE, cluster.changeIsr("orders", 3, 2, 1).code());
        assertEquals(List.of(1, 2, 3), cluster.state("orders").inSync());
        assertEquals(2, cluster.state("orders").partitionEpoch());
        assertEquals(Errors.NONE, cluster.changeIsr("orders", 1, 2, 3).code());
        assertEquals(2, cluster.state("orders").partitionEpoch(), "nothing changed");
    }

    @Test
    void belowTheMinimumRemovedReplicasStayEligible() {
        cluster.changeIsr("orders", 1, 2);
        cluster.changeIsr("orders", 1);
        assertEquals(List.of(2), cluster.state("orders").eligibleLeaders(), "3 fell out while the others went on");
        cluster.changeIsr("orders", 1, 3);
        assertEquals(List.of(), cluster.state("orders").eligibleLeaders(), "1 and 3 go on now, and 2 may miss it");
    }

    @Test
    void twoReplicasCanLeaveTheIsrTogether() {
        cluster.changeIsr("orders", 1);
        assertEquals(List.of(2, 3), cluster.state("orders").eligibleLeaders());
    }

    @Test
    void aChangeNeedsTheCurrentEpochs() {
        cluster.changeIsr("orders", 1, 2);
        cluster.fence(1);
        cluster.changeIsr("orders", 2);
        var now = cluster.state("orders");
        assertEquals(2, now.leader());
        assertCode(Errors.FENCED_LEADER_EPOCH, 2, now.leaderEpoch() - 1, now.partitionEpoch(), 2);
        assertCode(Errors.INVALID_UPDATE_VERSION, 2, now.leaderEpoch(), now.partitionEpoch() - 1, 2);
        assertCode(Errors.NOT_LEADER_OR_FOLLOWER, 3, now.leaderEpoch(), now.partitionEpoch(), 3);
        assertCode(Errors.NOT_CONTROLLER, 2, now.leaderEpoch() + 1, now.partitionEpoch(), 2);
        assertCode(Errors.NOT_CONTROLLER, 2, now.leaderEpoch(), now.partitionEpoch() + 1, 2);
        assertSame(now, cluster.state("orders"));
    }

    @Test
    void anInvalidIsrIsRejected() {
        assertCode(Errors.INVALID_REQUEST, 1, 0, 0, 1, 4);
        assertCode(Errors.INVALID_REQUEST, 1, 0, 0, 1, 1);
        assertCode(Errors.INVALID_REQUEST, 1, 0, 0);
        cluster.changeIsr("orders", 1, 2);
        assertCode(Errors.INVALID_REQUEST, 1, 0, 1, 3);
    }

    /// It cannot open its log for now, but has all records.
    @Test
    void aLeaderThatHandsOverStaysEligibleWhileTooFewOthersAreInSync() {
        cluster.changeIsr("orders", 1, 2);
        assertEquals(Errors.NEW_LEADER_ELECTED, cluster.changeIsr("orders", 2).code());
        assertEquals(new PartitionState(List.of(1, 2, 3), List.of(2), List.of(1), 2, 1, 2), cluster.state("orders"));
        cluster.fence(2);
        assertEquals(1, cluster.state("orders").leader());
    }

    @Test
    void anEligibleReplicaCanTakeOver() {
        cluster.changeIsr("orders", 1, 2);
        cluster.changeIsr("orders", 1);
        assertEquals(Errors.NEW_LEADER_ELECTED, cluster.changeIsr("orders", 2).code());
        assertEquals(List.of(1), cluster.state("orders").eligibleLeaders());
    }

    @Test
    void fencedNodesCannotJoinTheIsr() {
        cluster.fence(3);
        assertEquals(
                Errors.INELIGIBLE_REPLICA, cluster.changeIsr("orders", 1, 2, 3).code());
        cluster.activate(3);
        assertEquals(Errors.NONE, cluster.changeIsr("orders", 1, 2, 3).code());
    }

    /// The leader got an error and no longer waits for replica 3.
    @Test
    void aRejectedChangeFailsWhenDeliveredAgain() {
        cluster.changeIsr("orders", 1, 2);
        var before = cluster.state("orders");
        var members = List.of(new IsrMember(1, -1), new IsrMember(2, -1), new IsrMember(3, -1));
        cluster.fence(3);
        var refused = change(1, before.leaderEpoch(), before.partitionEpoch(), members);
        assertEquals(Errors.INELIGIBLE_REPLICA, refused.code());
        cluster.activate(3);
        var late = change(1, before.leaderEpoch(), before.partitionEpoch(), members);
        assertEquals(Errors.INVALID_UPDATE_VERSION, late.code());
        assertEquals(List.of(1, 2), cluster.state("orders").inSync());
    }

    @Test
    void aFollowerOfAnotherIncarnationCannotJoinTheIsr() {
        long former = cluster.epoch(3);
        cluster.start(3, new Uuid(88, 88));
        var now = cluster.state("orders");
        var members = List.of(new IsrMember(1, cluster.epoch(1)), new IsrMember(2, -1), new IsrMember(3, former));
        assertEquals(
                Errors.INELIGIBLE_REPLICA,
                change(1, now.leaderEpoch(), now.partitionEpoch(), members).code());
        assertEquals(Errors.NONE, cluster.changeIsr("orders", 1, 2, 3).code());
    }

    @Test
    void aNodeInControlledShutdownCanStayInTheIsrButNotJoinIt() {
        cluster.changeIsr("orders", 1, 2);
        shutDown(2);
        shutDown(3);
        assertEquals(List.of(1, 2), cluster.state("orders").inSync());
        assertEquals(
                Errors.INELIGIBLE_REPLICA, cluster.changeIsr("orders", 1, 2, 3).code());
        assertEquals(Errors.NONE, cluster.changeIsr("orders", 1, 2).code());
    }

    @Test
    void aLeaderInControlledShutdownIsReplacedByTheFirstInSyncReplica() {
        cluster.changeIsr("orders", 1);
        shutDown(1);
        assertEquals(1, cluster.state("orders").leader(), "nobody else is in sync");
        var changed = cluster.changeIsr("orders", 1, 3);
        assertEquals(Errors.NEW_LEADER_ELECTED, changed.code());
        assertEquals(3, cluster.state("orders").leader());
        assertEquals(changed.state(), cluster.state("orders"));
    }

    @Test
    void unknownPartitionsAreReported() {
        var nobody = new PartitionId(new Uuid(8, 8), 0);
        var beyond = new PartitionId(id("orders"), 1);
        var members = List.of(new IsrMember(1, -1));
        var response = (IsrAltered) cluster.execute(
                new AlterIsr(1, List.of(new IsrChange(nobody, 0, 0, members), new IsrChange(beyond, 0, 0, members))));
        assertEquals(
                List.of(
                        new AlteredIsr(nobody, Errors.UNKNOWN_TOPIC_ID, null),
                        new AlteredIsr(beyond, Errors.UNKNOWN_TOPIC_OR_PARTITION, null)),
                response.partitions());
        assertNull(response.partitions().getFirst().state());
    }

    private void shutDown(int id) {
        cluster.execute(new ResignNode(id, cluster.incarnation(id), true));
    }

    private void assertCode(Errors code, int leader, int leaderEpoch, int partitionEpoch, Integer... inSync) {
        var members = Arrays.stream(inSync).map(id -> new IsrMember(id, -1)).toList();
        var changed = change(leader, leaderEpoch, partitionEpoch, members);
        assertEquals(new AlteredIsr(ORDERS, code, cluster.state("orders")), changed);
    }

    private AlteredIsr change(int leader, int leaderEpoch, int partitionEpoch, List<IsrMember> members) {
        var change = new IsrChange(ORDERS, leaderEpoch, partitionEpoch, members);
        var response = (IsrAltered) cluster.execute(new AlterIsr(leader, List.of(change)));
        return response.partitions().getFirst();
    }
}
