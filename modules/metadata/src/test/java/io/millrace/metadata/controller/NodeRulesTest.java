package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.TestController.directory;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AssignedNodeId;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.ControllerResponse.ShutdownProgress;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.AllocateNodeId;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.NodeCommand.ResignNode;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// `orders` has replicas on three nodes, is led by 1, and needs two replicas in sync. `bills` is on node 1 only.
class NodeRulesTest {

    private static final Uuid AGAIN = new Uuid(77, 77);

    private final TestController cluster = TestController.withNodes(1, 2, 3);

    NodeRulesTest() {
        cluster.create("orders", 1, 2, 3);
        cluster.create("bills", 1);
    }

    @Test
    void aNodeIsFencedUntilItsActivation() {
        cluster.execute(new RegisterNode(4, AGAIN, directory(4), "rack", List.of(), true));
        assertEquals(NodeState.FENCED, standing(4));
        assertEquals(new Done(), cluster.execute(new ActivateNode(4, AGAIN)));
        assertEquals(NodeState.ACTIVE, standing(4));
        assertEquals(List.of(), cluster.decide(new ActivateNode(4, AGAIN)).records());
    }

    @Test
    void idsAreAllocatedOnce() {
        var first = cluster.execute(new AllocateNodeId(directory(4)));
        assertEquals(new AssignedNodeId(4), first);
        assertEquals(
                new AssignedNodeId(5),
                cluster.execute(new AllocateNodeId(directory(5))),
                "though 4 did not register yet");
        cluster.start(70, AGAIN);
        assertEquals(new AssignedNodeId(71), cluster.execute(new AllocateNodeId(directory(5))));
        assertEquals(
                new AssignedNodeId(70),
                cluster.execute(new AllocateNodeId(directory(70))),
                "a known directory keeps its id");
    }

    @Test
    void aFencedLeaderIsReplaced() {
        cluster.fence(1);
        assertEquals(new PartitionState(List.of(1, 2, 3), List.of(2, 3), List.of(), 2, 1, 1), cluster.state("orders"));
        assertEquals(
                new PartitionState(List.of(1), List.of(), List.of(1), PartitionState.NO_LEADER, 1, 1),
                cluster.state("bills"));
    }

    @Test
    void aReturningNodeLeadsPartitionsWithoutLeader() {
        cluster.fence(1);
        cluster.activate(1);
        assertEquals(new PartitionState(List.of(1), List.of(1), List.of(), 1, 2, 2), cluster.state("bills"));
        assertEquals(2, cluster.state("orders").leader(), "other leaders stay");
        assertEquals(List.of(2, 3), cluster.state("orders").inSync(), "the leader decides when it is in sync again");
    }

    @Test
    void aRestartedNodeNeverLeadsInAnEarlierEpoch() {
        int before = cluster.state("bills").leaderEpoch();
        cluster.execute(new RegisterNode(1, AGAIN, directory(1), "", List.of(), true));
        assertEquals(PartitionState.NO_LEADER, cluster.state("bills").leader(), "it is not ready yet");
        assertEquals(2, cluster.state("orders").leader());
        cluster.activate(1);
        assertEquals(1, cluster.state("bills").leader());
        assertTrue(cluster.state("bills").leaderEpoch() > before);
    }

    @Test
    void theSameProcessCanRegisterAgain() {
        var endpoint = new Endpoint("EXTERNAL", "example.org", 9094, "SSL");
        var moved = new RegisterNode(1, cluster.incarnation(1), directory(1), "rack", List.of(endpoint), true);
        cluster.execute(moved);
        var node = cluster.image().node(1).orElseThrow();
        assertEquals("rack", node.rack());
        assertEquals(endpoint, node.endpoint("EXTERNAL").orElseThrow());
        assertTrue(node.isActive());
        assertEquals(1, cluster.state("orders").leader());
        assertEquals(List.of(), cluster.decide(moved).records());
    }

    @Test
    void aProcessWithoutARackKeepsTheOneOfItsNode() {
        cluster.execute(new RegisterNode(1, cluster.incarnation(1), directory(1), "east", List.of(), true));
        var restarted = new RegisterNode(1, AGAIN, directory(1), "", List.of(), true);
        cluster.execute(restarted.keepingRackIn(cluster.image()));
        assertEquals("east", cluster.image().node(1).orElseThrow().rack());
        cluster.execute(new RegisterNode(1, new Uuid(6, 6), directory(1), "", List.of(), true));
        assertEquals("", cluster.image().node(1).orElseThrow().rack(), "an empty setting removes it");
    }

    @Test
    void aDelayedRegistrationDoesNotReplaceTheNextProcess() {
        var late =
                new RegisterNode(1, new Uuid(5, 5), directory(1), "", List.of(), true).replacingNodeIn(cluster.image());
        cluster.start(1, AGAIN);
        var refused = assertInstanceOf(Refused.class, cluster.decide(late).response());
        assertEquals(Errors.STALE_BROKER_EPOCH, refused.code());
        assertEquals(AGAIN, cluster.incarnation(1));
    }

    @Test
    void aPartitionCreatedWithTooFewActiveNodesSurvivesTheirDisks() {
        cluster.fence(2);
        cluster.fence(3);
        cluster.create("letters", 1, 2, 3);
        var more = new NewPartitions("orders", 2, List.of(List.of(1, 3, 2)));
        cluster.execute(new CreatePartitions(List.of(more), 0, false));
        assertEquals(List.of(2, 3), cluster.state("letters").eligibleLeaders(), "nothing can be committed by 1 alone");
        cluster.fence(1);
        cluster.execute(new RegisterNode(1, AGAIN, directory(9), "", List.of(), false));
        cluster.activate(3);
        assertEquals(3, cluster.state("letters").leader());
        var orders = cluster.image().topic("orders").orElseThrow();
        assertEquals(3, orders.partitions().get(1).leader());
    }

    @Test
    void belowTheMinimumTheLastInSyncReplicasStayEligible() {
        cluster.fence(1);
        cluster.fence(2);
        assertEquals(List.of(2), cluster.state("orders").eligibleLeaders(), "1 may have missed what 2 and 3 committed");
        cluster.fence(3);
        assertEquals(List.of(2, 3), cluster.state("orders").eligibleLeaders());
        cluster.activate(1);
        assertEquals(PartitionState.NO_LEADER, cluster.state("orders").leader());
        cluster.activate(3);
        var state = cluster.state("orders");
        assertEquals(3, state.leader());
        assertEquals(List.of(3), state.inSync());
        assertEquals(List.of(2), state.eligibleLeaders());
    }

    @Test
    void aNodeWithALostDiskIsNotEligible() {
        cluster.fence(3);
        cluster.fence(2);
        cluster.fence(1);
        assertEquals(List.of(1, 2), cluster.state("orders").eligibleLeaders());
        cluster.execute(new RegisterNode(1, AGAIN, new Uuid(9, 9), "", List.of(), true));
        cluster.activate(1);
        assertEquals(PartitionState.NO_LEADER, cluster.state("orders").leader());
        assertEquals(List.of(2), cluster.state("orders").eligibleLeaders());
        assertEquals(List.of(), cluster.state("bills").eligibleLeaders(), "no replica has the records any more");
    }

    @Test
    void twoMachinesCannotHaveTheSameId() {
        var other = new RegisterNode(1, AGAIN, new Uuid(9, 9), "", List.of(), true);
        assertEquals(Errors.DUPLICATE_BROKER_REGISTRATION, refused(other));
        assertEquals(1, cluster.state("bills").leader());
        cluster.fence(1);
        assertEquals(new Done(), cluster.execute(other), "the first one is gone");
    }

    @Test
    void anUnknownDirectoryIdIsNoLostDisk() {
        cluster.execute(new RegisterNode(1, AGAIN, Uuid.ZERO_UUID, "", List.of(), true));
        assertEquals(directory(1), cluster.image().node(1).orElseThrow().directoryId());
        assertEquals(List.of(1), cluster.state("bills").eligibleLeaders());
    }

    @Test
    void aPowerFailureAffectsOnlyPageCacheTopics() {
        cluster.create("clicks", 1, 2, 3);
        cluster.create("alone", 1);
        cluster.set(ConfigResource.topic("clicks"), "durability", "page-cache");
        cluster.set(ConfigResource.topic("alone"), "durability", "page-cache");
        for (int id : List.of(3, 2, 1)) cluster.fence(id);

        cluster.execute(new RegisterNode(1, AGAIN, directory(1), "", List.of(), false));
        assertEquals(List.of(1, 2), cluster.state("orders").eligibleLeaders(), "fsynced records are not lost");
        assertEquals(List.of(2), cluster.state("clicks").eligibleLeaders());
        assertEquals(List.of(1), cluster.state("alone").eligibleLeaders(), "there is no other replica");
    }

    @Test
    void recordsThatAreFlushedOneByOneSurviveAPowerFailure() {
        cluster.create("clicks", 1, 2, 3);
        cluster.set(ConfigResource.topic("clicks"), "durability", "page-cache");
        cluster.set(ConfigResource.topic("clicks"), "flush.messages", "1");
        for (int id : List.of(3, 2, 1)) cluster.fence(id);
        cluster.execute(new RegisterNode(1, AGAIN, directory(1), "", List.of(), false));
        assertEquals(List.of(1, 2), cluster.state("clicks").eligibleLeaders());
    }

    @Test
    void theDurabilityOfTheNodeOrTheClusterIsUsedToo() {
        for (var of : List.of(ConfigResource.ALL_BROKERS, ConfigResource.broker(1))) {
            var image = TestController.withNodes(1, 2, 3);
            image.create("clicks", 1, 2, 3);
            image.set(of, "log.durability", "page-cache");
            for (int id : List.of(3, 2, 1)) image.fence(id);
            image.execute(new RegisterNode(1, AGAIN, directory(1), "", List.of(), false));
            assertEquals(List.of(2), image.state("clicks").eligibleLeaders(), of::toString);
        }
    }

    /// The metadata does not contain the settings that a node is started with.
    @Test
    void theDurabilityThatANodeWasStartedWithIsUsedToo() {
        var image = TestController.withNodes(1, 2, 3);
        image.create("clicks", 1, 2, 3);
        image.create("orders", 1, 2, 3);
        image.set(ConfigResource.topic("orders"), "durability", "fsync");
        for (int id : List.of(3, 2, 1)) image.fence(id);
        var afterPowerFailure =
                new RegisterNode(1, AGAIN, directory(1), "", List.of(), false).withPageCacheDefault(true);
        image.execute(afterPowerFailure);
        assertEquals(List.of(2), image.state("clicks").eligibleLeaders());
        assertEquals(List.of(1, 2), image.state("orders").eligibleLeaders(), "its own setting overrides the node's");
    }

    @Test
    void controlledShutdownMovesLeadersWherePossible() {
        assertEquals(new ShutdownProgress(1), shutDown(1), "bills");
        assertEquals(new PartitionState(List.of(1, 2, 3), List.of(2, 3), List.of(), 2, 1, 1), cluster.state("orders"));
        assertEquals(1, cluster.state("bills").leader());
        assertEquals(new ShutdownProgress(1), shutDown(1), "asked again, nothing changes");
        assertEquals(1, cluster.state("orders").partitionEpoch());
    }

    @Test
    void controlledShutdownKeepsNeededReplicasInSync() {
        cluster.fence(3);
        assertEquals(List.of(1, 2), cluster.state("orders").inSync());
        shutDown(1);
        assertEquals(2, cluster.state("orders").leader());
        assertEquals(
                List.of(1, 2), cluster.state("orders").inSync(), "otherwise produce requests would fail from now on");
        cluster.fence(1);
        assertEquals(List.of(2), cluster.state("orders").inSync());
        assertEquals(List.of(1), cluster.state("orders").eligibleLeaders());
    }

    @Test
    void ifAllNodesShutDownTheLastOneLeads() {
        shutDown(1);
        shutDown(2);
        assertEquals(3, cluster.state("orders").leader());
        shutDown(3);
        assertEquals(3, cluster.state("orders").leader());
    }

    @Test
    void aNodeThatCannotWriteLeadsOnlyWhatNoOtherNodeCanLead() {
        assertEquals(new ShutdownProgress(1), cannotWrite(1), "bills");
        assertEquals(2, cluster.state("orders").leader());
        assertEquals(List.of(2, 3), cluster.state("orders").inSync());
        assertEquals(1, cluster.state("bills").leader());
        assertEquals(new Done(), cluster.execute(new ActivateNode(1, cluster.incarnation(1))));
        assertEquals(NodeState.ACTIVE, standing(1));
    }

    /// Topics can be created as long as one node is active, also if all disks are full.
    @Test
    void ifNoNodeCanWriteTheLastOneStaysActive() {
        cannotWrite(1);
        cannotWrite(2);
        cannotWrite(3);
        assertEquals(
                List.of(NodeState.RESIGNED, NodeState.RESIGNED, NodeState.ACTIVE),
                List.of(standing(1), standing(2), standing(3)));
        assertEquals(3, cluster.state("orders").leader());
    }

    @Test
    void commandsOfAnEarlierProcessAreRejected() {
        var former = cluster.incarnation(1);
        cluster.start(1, AGAIN);
        for (var late : List.of(
                new FenceNode(1, former, "silent"), new ResignNode(1, former, true), new ActivateNode(1, former)))
            assertEquals(Errors.STALE_BROKER_EPOCH, refused(late));
        assertEquals(Errors.BROKER_ID_NOT_REGISTERED, refused(new FenceNode(9, former, "silent")));
        assertTrue(cluster.image().node(1).orElseThrow().isActive());
    }

    @Test
    void aNegativeIdIsRejected() {
        assertEquals(Errors.INVALID_REQUEST, refused(new RegisterNode(-1, AGAIN, directory(1), "", List.of(), true)));
    }

    private ControllerResponse shutDown(int id) {
        return cluster.execute(new ResignNode(id, cluster.incarnation(id), true));
    }

    private ControllerResponse cannotWrite(int id) {
        return cluster.execute(new ResignNode(id, cluster.incarnation(id), false));
    }

    private Errors refused(ControllerCommand command) {
        return assertInstanceOf(Refused.class, cluster.execute(command)).code();
    }

    private NodeState standing(int id) {
        return cluster.image().node(id).orElseThrow().state();
    }
}
