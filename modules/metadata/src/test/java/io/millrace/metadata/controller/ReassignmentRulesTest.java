package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.PartitionsReassigned;
import io.millrace.metadata.command.ControllerResponse.ReassignedPartition;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReplicaMove;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.PartitionId;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// `orders` has replicas on the nodes 1, 2 and 3, and needs two of them in sync.
class ReassignmentRulesTest {

    private static final TopicPartitionRef ORDERS = new TopicPartitionRef("orders", 0);

    private final TestController cluster = TestController.withNodes(1, 2, 3, 4, 5, 6);

    ReassignmentRulesTest() {
        setLevel(ClusterLevel.REASSIGNMENT);
        cluster.create("orders", 1, 2, 3);
    }

    @Test
    void aReplicaLeavesWhenTheNewOneIsInSync() {
        assertEquals(Errors.NONE, reassign(4, 2, 3));
        var moving = state();
        assertEquals(
                new PartitionState(
                        List.of(4, 2, 3, 1),
                        List.of(2, 3, 1),
                        List.of(),
                        1,
                        1,
                        1,
                        new ReplicaMove(List.of(1, 2, 3), List.of(1))),
                moving);
        assertEquals(List.of(4), moving.adding());
        assertEquals(List.of(4, 2, 3), moving.target());

        cluster.changeIsr("orders", 1, 2, 3, 4);
        assertEquals(new PartitionState(List.of(4, 2, 3), List.of(4, 2, 3), List.of(), 4, 2, 2), state());
    }

    @Test
    void theLeaderStaysIfItIsATargetReplica() {
        reassign(5, 6, 1);
        cluster.changeIsr("orders", 1, 2, 3, 5);
        assertTrue(state().isReassigning(), "6 has not caught up");
        cluster.changeIsr("orders", 1, 2, 3, 5, 6);
        assertEquals(List.of(5, 6, 1), state().replicas());
        assertEquals(1, state().leader());
    }

    /// Replicas 2 and 3 have fallen behind, so only replica 1 has all records. It is to leave.
    @Test
    void theLastCopiesStayUntilEnoughOthersAreInSync() {
        cluster.changeIsr("orders", 1);
        reassign(4, 2, 3);
        cluster.changeIsr("orders", 1, 4);
        assertTrue(state().isReassigning(), "replica 4 alone would be too few");
        cluster.changeIsr("orders", 1, 4, 2);
        assertEquals(List.of(4, 2), state().inSync());
        assertFalse(state().isReassigning());
    }

    /// With the rule for produce requests alone, replica 3 could be missing at the end.
    @Test
    void noFewerReplicasAreInSyncThanBefore() {
        reassign(4, 5, 3);
        cluster.changeIsr("orders", 1, 2, 4, 5);
        assertFalse(state().isReassigning(), "1 and 2 were in sync, 4 and 5 replace them");
        reassign(1, 2, 3);
        cluster.changeIsr("orders", 4, 5, 3, 1, 2);
        reassign(1, 2);
        assertEquals(List.of(1, 2), state().inSync());
    }

    /// Replica 2 has not caught up. The nodes 3 and 4 have all records, and the disk of 4 may be lost as well.
    @Test
    void aFailedReplicaDoesNotCompleteAMoveToFewerReplicas() {
        cluster.changeIsr("orders", 1, 3);
        reassign(4, 2);
        cluster.changeIsr("orders", 1, 3, 4);
        cluster.fence(1);
        assertEquals(List.of(4, 3), state().inSync());
        assertTrue(state().isReassigning(), "replica 3 is still needed");
        cluster.changeIsr("orders", 3, 4, 2);
        assertEquals(List.of(4, 2), state().replicas());
    }

    @Test
    void aReplicaWithoutAllRecordsLeavesAtOnce() {
        for (int corrupt : List.of(2, 3))
            cluster.execute(
                    new ResetCorruptReplicas(corrupt, List.of(new PartitionId(TestController.id("orders"), 0))));
        reassign(1, 2);
        assertEquals(List.of(1, 2), state().replicas());
    }

    @Test
    void aPartitionOnADeadNodeMovesAwayFromIt() {
        cluster.fence(1);
        reassign(4, 2, 3);
        cluster.changeIsr("orders", 2, 3, 4);
        assertEquals(List.of(4, 2, 3), state().replicas());
        assertFalse(state().isReassigning());
    }

    @Test
    void anotherOrderNeedsNoCopies() {
        cluster.changeIsr("orders", 1, 2);
        assertEquals(Errors.NONE, reassign(3, 1, 2));
        assertEquals(new PartitionState(List.of(3, 1, 2), List.of(1, 2), List.of(), 1, 1, 2), state());
        var now = state();
        assertEquals(Errors.NONE, reassign(3, 1, 2));
        assertSame(now, state(), "nothing changed");
    }

    @Test
    void aPartitionGetsMoreOrFewerReplicas() {
        reassign(2);
        assertEquals(new PartitionState(List.of(2), List.of(2), List.of(), 2, 1, 1), state());
        reassign(2, 4, 5);
        assertEquals(List.of(4, 5), state().adding());
        assertEquals(1, minInSync(), "producers need not wait for the new replicas");
        cluster.changeIsr("orders", 2, 4, 5);
        assertFalse(state().isReassigning());
        assertEquals(2, minInSync());
    }

    @Test
    void duringAMoveProducersNeedAsManyReplicasAsBefore() {
        reassign(4, 5, 6);
        assertEquals(6, state().replicas().size());
        assertEquals(2, minInSync());
    }

    @Test
    void aCancelledReassignmentRestoresTheReplicasInTheirOrder() {
        reassign(4, 2, 3);
        cluster.changeIsr("orders", 1, 2, 3);
        assertEquals(Errors.NONE, reassign((List<Integer>) null));
        assertEquals(List.of(1, 2, 3), state().replicas());
        assertEquals(List.of(1, 2, 3), state().inSync());
        assertFalse(state().isReassigning());
        assertEquals(Errors.NO_REASSIGNMENT_IN_PROGRESS, reassign((List<Integer>) null));
    }

    /// Records that were acknowledged meanwhile are on the nodes 1 and 4 only.
    @Test
    void aCancelledReassignmentKeepsAReplicaThatIsNeeded() {
        reassign(4, 5, 3);
        cluster.changeIsr("orders", 1, 4);
        reassign((List<Integer>) null);
        assertEquals(List.of(1, 2, 3, 4), state().replicas());
        assertEquals(List.of(4), state().removing());
        assertEquals(List.of(), state().adding());
        cluster.changeIsr("orders", 1, 4, 2);
        assertEquals(List.of(1, 2, 3), state().replicas());
    }

    @Test
    void anotherTargetReplacesTheFormerOne() {
        reassign(4, 5, 3);
        cluster.changeIsr("orders", 1, 2, 3, 4);
        reassign(6, 2, 3);
        assertEquals(List.of(6, 2, 3, 4, 1), state().replicas(), "5 has too few records to be kept");
        assertEquals(List.of(6), state().adding());
        cluster.changeIsr("orders", 1, 2, 3, 4, 6);
        assertEquals(List.of(6, 2, 3), state().replicas());
    }

    @Test
    void anElectionThatLosesRecordsPrefersFormerReplicas() {
        cluster.changeIsr("orders", 1);
        reassign(4, 5, 2);
        cluster.fence(1);
        cluster.execute(new ElectLeaders(Election.UNCLEAN, List.of(ORDERS)));
        assertEquals(2, state().leader(), "4 and 5 may have no records");
        assertEquals(List.of(4, 5), state().adding(), "the reassignment goes on");
    }

    @Test
    void theReassignmentGoesOnWithoutACorruptReplica() {
        reassign(4, 2, 3);
        cluster.execute(new ResetCorruptReplicas(2, List.of(new PartitionId(TestController.id("orders"), 0))));
        assertEquals(List.of(3, 1), state().inSync());
        assertEquals(List.of(4), state().adding());
    }

    @Test
    void aRemovedNodeIsReplacedInTheTarget() {
        reassign(4, 2, 3);
        remove(4);
        assertEquals(List.of(5, 2, 3, 1), state().replicas());
        assertEquals(List.of(5), state().adding());
        remove(2);
        assertEquals(List.of(5, 6, 3, 1), state().replicas());
        assertEquals(List.of(5), state().adding(), "6 replaces an original replica");
        assertEquals(List.of(1, 6, 3), state().original());
    }

    @Test
    void aRemovedNodeThatWasToLeaveIsReplacedByTheNewReplica() {
        reassign(4, 2, 3);
        remove(1);
        assertEquals(List.of(4, 2, 3), state().replicas());
        assertFalse(state().isReassigning());
        assertEquals(2, minInSync());
    }

    @Test
    void withoutAnotherNodeAReplicaStaysInsteadOfTheRemovedOne() {
        remove(5);
        remove(6);
        reassign(4, 2, 3);
        remove(4);
        assertEquals(List.of(1, 2, 3), state().replicas());
        assertFalse(state().isReassigning());
    }

    @Test
    void invalidRequestsGetKafkasErrorCodes() {
        assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, reassign());
        assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, reassign(1, 1));
        assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, reassign(1, 9));
        assertEquals(
                List.of(
                        new ReassignedPartition(
                                new TopicPartitionRef("none", 0),
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                "No such topic as none"),
                        new ReassignedPartition(
                                new TopicPartitionRef("orders", 1),
                                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                "No such partition as orders-1"),
                        new ReassignedPartition(ORDERS, Errors.INVALID_REQUEST, "Duplicate partition.")),
                execute(new ReassignPartitions(List.of(
                        new Reassignment(new TopicPartitionRef("none", 0), List.of(1)),
                        new Reassignment(ORDERS, List.of(1)),
                        new Reassignment(new TopicPartitionRef("orders", 1), List.of(1)),
                        new Reassignment(ORDERS, List.of(2))))));
        assertEquals(List.of(1, 2, 3), state().replicas());
    }

    @Test
    void theNumberOfReplicasChangesOnlyOnRequest() {
        var fewer = new ReassignPartitions(List.of(new Reassignment(ORDERS, List.of(1, 2))), false);
        assertEquals(
                List.of(new ReassignedPartition(
                        ORDERS, Errors.INVALID_REPLICATION_FACTOR, "The replication factor is changed from 3 to 2")),
                execute(fewer));
        assertEquals(List.of(1, 2, 3), state().replicas());
    }

    /// Nodes of the former release cannot read the state of a partition that is being moved.
    @Test
    void nothingMovesUntilTheUpgradeIsComplete() {
        setLevel(ClusterLevel.INITIAL);
        var refused = assertInstanceOf(
                Refused.class,
                cluster.execute(new ReassignPartitions(List.of(new Reassignment(ORDERS, List.of(4, 2, 3))))));
        assertEquals(Errors.UNSUPPORTED_VERSION, refused.code());
        assertTrue(refused.message().contains("`millrace cluster upgrade`"), refused::message);
        assertEquals(List.of(1, 2, 3), state().replicas());
    }

    private void setLevel(ClusterLevel level) {
        cluster.apply(List.of(new FeatureLevelSet(ClusterLevel.FEATURE, level.number())));
    }

    private int minInSync() {
        return MinInSyncReplicas.of(cluster.image(), "orders", state());
    }

    private PartitionState state() {
        return cluster.state("orders");
    }

    private void remove(int node) {
        cluster.fence(node);
        assertEquals(new Done(), cluster.execute(new UnregisterNode(node)));
    }

    private Errors reassign(Integer... target) {
        return reassign(List.of(target));
    }

    private Errors reassign(@Nullable List<Integer> target) {
        return execute(new ReassignPartitions(List.of(new Reassignment(ORDERS, target))))
                .getFirst()
                .code();
    }

    private List<ReassignedPartition> execute(ReassignPartitions command) {
        return assertInstanceOf(PartitionsReassigned.class, cluster.execute(command))
                .partitions();
    }
}
