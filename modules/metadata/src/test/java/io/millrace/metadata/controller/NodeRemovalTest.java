package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ClusterCommand.SetVoters;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AssignedNodeId;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.NodeCommand.AllocateNodeId;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.command.VoterContacts;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicPartitionRef;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class NodeRemovalTest {

    private static final List<Integer> VOTERS = List.of(1, 2, 3);
    private static final VoterContacts ALL_IN_CONTACT = new VoterContacts(VOTERS, VOTERS, List.of());

    private final TestController cluster = TestController.createWithNodes(1, 2, 3);

    @Test
    void anotherNodeGetsTheReplicas() {
        cluster.start(4, new Uuid(4, 1));
        cluster.create("orders", 1, 2, 3);
        cluster.fence(1);
        assertEquals(new Done(), remove(1));
        assertEquals(new PartitionState(List.of(4, 2, 3), List.of(2, 3), List.of(), 2, 2, 2), cluster.state("orders"));
        assertTrue(cluster.image().node(1).isEmpty());
    }

    /// The data of the removed node may be outdated, and another node may have got its replicas.
    @Test
    void aRemovedNodeCannotRegisterAgain() {
        var endpoints = cluster.image().node(1).orElseThrow().endpoints();
        cluster.fence(1);
        remove(1);
        var again = cluster.execute(new RegisterNode(1, new Uuid(1, 9), Uuid.ZERO_UUID, "", endpoints, true));
        assertEquals(
                Errors.INVALID_REGISTRATION,
                assertInstanceOf(Refused.class, again).code());
        assertTrue(cluster.image().node(1).isEmpty());
        var copy = ClusterImage.EMPTY.after(
                cluster.image().records(), cluster.image().index());
        assertEquals(List.of(1), copy.properties().removedNodes(), "also after a snapshot");
    }

    @Test
    void withoutAnotherNodeThereAreFewerReplicas() {
        cluster.create("orders", 1, 2, 3);
        cluster.fence(1);
        remove(1);
        assertEquals(List.of(2, 3), cluster.state("orders").replicas());
    }

    @Test
    void fewerReplicasNeedFewerInSync() {
        cluster.create("orders", 1, 2, 3);
        cluster.fence(1);
        cluster.fence(2);
        assertEquals(List.of(2), cluster.state("orders").eligibleLeaders());
        remove(1);
        assertEquals(List.of(), cluster.state("orders").eligibleLeaders(), "3 alone may go on now");
    }

    @Test
    void replicasGoToOtherRacksAndNodesWithFewReplicas() {
        cluster.start(4, new Uuid(4, 1), "a");
        cluster.start(5, new Uuid(5, 1), "b");
        cluster.start(6, new Uuid(6, 1), "b");
        cluster.start(7, new Uuid(7, 1), "c");
        cluster.create("orders", 4, 7);
        cluster.create("bills", 4, 7);
        cluster.create("clicks", 1);
        cluster.create("views", 1);
        cluster.create("others", 2, 3);
        cluster.fence(7);
        remove(7);
        var replacements = List.of(
                cluster.state("orders").replicas().get(1),
                cluster.state("bills").replicas().get(1));
        assertTrue(replacements.containsAll(List.of(5, 6)), replacements::toString);
    }

    @Test
    void theOnlyCompleteReplicaIsNotRemoved() {
        cluster.create("orders", 1, 2);
        cluster.fence(2);
        cluster.fence(1);
        var refused = assertInstanceOf(Refused.class, remove(1));
        assertEquals(
                "No running node has all records of orders-0; start node 1 again, or give up the records that only"
                        + " stopped nodes have: millrace topic recover-partition orders 0",
                refused.message());
        assertEquals(
                Optional.of("no running node has all records of orders-0, so start node 1 again, or give them up:"
                        + " millrace topic recover-partition orders 0"),
                NodeRemoval.findObstacle(cluster.image(), 1));
        assertEquals(Optional.empty(), NodeRemoval.findObstacle(cluster.image(), 2));
        assertEquals(new Done(), remove(2), "it missed something anyway");

        cluster.execute(new ElectLeaders(Election.UNCLEAN, List.of(new TopicPartitionRef("orders", 0))));
        assertEquals(3, cluster.state("orders").leader());
        assertEquals(new Done(), remove(1), "it was given up");
        assertEquals(
                List.of(3),
                List.copyOf(cluster.image().nodes()).stream().map(Node::id).toList());
    }

    /// Node 3 may have lost its disk, which the controller does not know yet.
    @Test
    void committedRecordsStayOnAsManyNodesAsMustBeInSync() {
        cluster.start(4, new Uuid(4, 1));
        cluster.create("orders", 1, 2, 3);
        cluster.fence(1);
        cluster.fence(2);
        assertEquals(List.of(2), cluster.state("orders").eligibleLeaders());
        assertEquals(
                "Too few other nodes have all records of orders-0; start node 2 again, or let a new node copy them:"
                        + " 'millrace node replace 2 NEW'. Without that, others copy them after cluster.balance.grace.ms,"
                        + " by default 30 minutes.",
                assertInstanceOf(Refused.class, remove(2)).message());

        assertEquals(new Done(), remove(1), "it missed something anyway");
        cluster.changeIsr("orders", 3, 4);
        assertEquals(new Done(), remove(2), "node 4 has copied them");
    }

    /// Node 4 gets the replica of node 2, so the partition keeps three, of which two must have all records.
    @Test
    void aMoveInProgressDoesNotMakeARemovalLessSafe() {
        cluster.start(4, new Uuid(4, 1));
        cluster.create("orders", 1, 2, 3);
        cluster.fence(3);
        cluster.fence(2);
        cluster.execute(new ReassignPartitions(
                List.of(new Reassignment(new TopicPartitionRef("orders", 0), List.of(1, 4, 3)))));
        assertInstanceOf(Refused.class, remove(2));

        cluster.changeIsr("orders", 1, 4);
        assertEquals(new Done(), remove(2), "node 4 has copied them");
    }

    /// Node 3 is about to have all records again.
    @Test
    void aNodeThatIsDownForNowDoesNotMakeARemovalLessSafe() {
        cluster.create("orders", 1, 2, 3);
        cluster.fence(3);
        cluster.fence(2);
        assertInstanceOf(Refused.class, remove(2), "there is no other node that could replace it");

        cluster.start(3, new Uuid(3, 2));
        cluster.changeIsr("orders", 1, 3);
        assertEquals(new Done(), remove(2));
    }

    @Test
    void anActiveNodeIsNotRemoved() {
        assertEquals(
                Errors.INVALID_REQUEST,
                assertInstanceOf(Refused.class, remove(1)).code());
        assertEquals(
                new Refused(Errors.BROKER_ID_NOT_REGISTERED, "Broker ID 9 is not currently registered"), remove(9));
    }

    @Test
    void aRunningNodeIsRemovedOnceItIsEmptyAndDoesNotVote() {
        var node = ConfigResource.broker(1);
        cluster.execute(new SetVoters(List.of(1)));
        cluster.create("orders", 1, 2);
        cluster.set(node, "replicas.move.to", "any");
        assertEquals(
                "Node 1 is still running, and has 1 replicas; to move them to other nodes and then remove it, type"
                        + " `millrace node remove 1`.",
                assertInstanceOf(Refused.class, remove(1)).message());

        cluster.execute(
                new ReassignPartitions(List.of(new Reassignment(new TopicPartitionRef("orders", 0), List.of(3, 2)))));
        cluster.changeIsr("orders", 1, 2, 3);
        assertEquals(List.of(3, 2), cluster.state("orders").replicas());
        var message = assertInstanceOf(Refused.class, remove(1)).message();
        assertTrue(message.startsWith("Node 1 is empty, but still a voter"), message);

        cluster.execute(new SetVoters(List.of(2)));
        assertEquals(new Done(), remove(1));
        assertTrue(cluster.image().node(1).isEmpty());
    }

    @Test
    void aFencedVoterStaysWhileTheOthersAreNoMajority() {
        cluster.fence(1);
        assertNeededForMajority(1, new VoterContacts(VOTERS, List.of(1, 2), List.of()));
        assertEquals(new Done(), cluster.execute(new UnregisterNode(1, ALL_IN_CONTACT)));
    }

    /// Both are starting. The process of the first one has not ended yet.
    @Test
    void aRemovedVoterDoesNotCountForTheMajority() {
        cluster.fence(2);
        cluster.fence(3);
        assertEquals(new Done(), cluster.execute(new UnregisterNode(2, ALL_IN_CONTACT)));
        assertNeededForMajority(3, ALL_IN_CONTACT);
    }

    @Test
    void aFencedNodeStaysWhileTheOnlyVoterHandsOverToIt() {
        cluster.fence(2);
        assertNeededForMajority(2, new VoterContacts(List.of(1), List.of(1), List.of(1, 2)));
    }

    private void assertNeededForMajority(int id, VoterContacts contacts) {
        var refused = assertInstanceOf(Refused.class, cluster.execute(new UnregisterNode(id, contacts)));
        assertTrue(refused.message().contains("no majority without it"), refused::toString);
    }

    /// Nothing could be decided without the only voter.
    @Test
    void aRunningNodeStaysWhileTheVotersAreUnknown() {
        cluster.set(ConfigResource.broker(1), "replicas.move.to", "any");
        assertInstanceOf(Refused.class, remove(1));
        cluster.execute(new SetVoters(List.of(2)));
        assertEquals(new Done(), remove(1));
    }

    @Test
    void allItsMetadataIsDeletedAndItsIdIsNotReused() {
        cluster.set(ConfigResource.broker(3), "leadership.allowed", "false");
        cluster.fence(3);
        remove(3);
        assertTrue(cluster.image().configuredResources().isEmpty());
        assertEquals(new AssignedNodeId(4), cluster.execute(new AllocateNodeId(new Uuid(5, 5))));
        var restored = ClusterImage.EMPTY.after(cluster.image().records(), 1);
        assertEquals(5, restored.properties().nextNodeId());
    }

    private ControllerResponse remove(int id) {
        return cluster.execute(new UnregisterNode(id));
    }
}
