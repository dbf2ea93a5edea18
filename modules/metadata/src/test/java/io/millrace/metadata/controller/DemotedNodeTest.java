package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.NodeCommand;
import io.millrace.metadata.command.ReplicaCommand;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Demotion;
import io.millrace.metadata.image.Handover;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.TopicPartitionRef;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Node 1 leads `orders`, which is on three nodes and needs two in sync.
class DemotedNodeTest {

    private final TestController cluster = TestController.createWithNodes(1, 2, 3);

    DemotedNodeTest() {
        cluster.create("orders", 1, 2, 3);
    }

    @Test
    void itLeadsAndIsInSyncOnlyWhereItIsNeeded() {
        cluster.create("alone", 1);
        cluster.create("strict", 1, 2, 3);
        cluster.set(ConfigResource.topic("strict"), "min.insync.replicas", "3");
        demote(1);
        assertState("orders", 2, List.of(2, 3));
        assertState("strict", 2, List.of(1, 2, 3));
        assertState("alone", 1, List.of(1));
    }

    @Test
    void itStandsInWhileAnotherReplicaIsDown() {
        demote(1);
        assertEquals(
                Errors.INELIGIBLE_REPLICA, cluster.changeIsr("orders", 1, 2, 3).code());
        cluster.fence(3);
        cluster.changeIsr("orders", 1, 2);
        assertState("orders", 2, List.of(1, 2));
        cluster.activate(3);
        cluster.changeIsr("orders", 1, 2, 3);
        assertState("orders", 2, List.of(2, 3));
        assertEquals(List.of(), cluster.state("orders").eligibleLeaders());
    }

    @Test
    void itTakesOverFromTheOnlyOtherReplicaThatStopsInOrder() {
        cluster.create("pair", 1, 2);
        demote(1);
        assertState("pair", 2, List.of(2));
        cluster.execute(new NodeCommand.ResignNode(2, cluster.incarnation(2), true));
        cluster.changeIsr("pair", 1, 2);
        cluster.fence(2);
        assertState("pair", 1, List.of(1));
    }

    @Test
    void itTakesOverFromALeaderWhoseDiskIsFull() {
        cluster.create("pair", 1, 2);
        demote(1);

        cluster.execute(new NodeCommand.ResignNode(2, cluster.incarnation(2), false));
        cluster.changeIsr("pair", 1, 2);

        assertState("pair", 1, List.of(1));
    }

    @Test
    void aDrainedLeaderHandsOverToItOnlyWhenItStops() {
        cluster.create("pair", 1, 2);
        demote(1);
        cluster.set(ConfigResource.broker(2), "leadership.allowed", "false");
        var handover = Handover.from(2, cluster.image());
        assertState("pair", 2, List.of(2));
        assertFalse(handover.isPending(cluster.image()));

        cluster.execute(new NodeCommand.ResignNode(2, cluster.incarnation(2), true));
        assertTrue(handover.isPending(cluster.image()));

        cluster.execute(new NodeCommand.ReinstateNode(1, cluster.incarnation(1)));
        assertTrue(handover.isPending(cluster.image()));
        cluster.fence(1);
        assertFalse(handover.isPending(cluster.image()));
    }

    @Test
    void aLeaderThatIsEmptiedKeepsAPartitionUntilTheDemotedReplicaIsInSync() {
        cluster.create("pair", 1, 2);
        demote(1);

        var move = new ReplicaCommand.Reassignment(new TopicPartitionRef("pair", 0), List.of(1));
        cluster.execute(new ReplicaCommand.ReassignPartitions(List.of(move), true));

        assertTrue(cluster.state("pair").isReassigning());
        assertState("pair", 2, List.of(2));
    }

    @Test
    void onlyAMinorityIsDemoted() {
        demote(1);
        assertInstanceOf(ControllerResponse.Refused.class, demote(2));
    }

    @Test
    void aDemotionOutlastsFencingUntilTheNodeIsReinstated() {
        demote(1);
        cluster.fence(1);
        cluster.activate(1);
        assertTrue(first().isDemoted() && !first().isActive() && !first().isFenced());
        cluster.execute(new NodeCommand.ReinstateNode(1, cluster.incarnation(1)));
        cluster.activate(1);
        assertTrue(first().isActive());
    }

    @Test
    void aRestartEndsADemotionButTheNextIsARelapse() {
        demote(1);
        cluster.start(1, new Uuid(1, 2));
        assertTrue(first().isActive());
        demote(1);
        assertEquals(new Demotion("it is slow", 2, 0), first().demotion());
        assertEquals(
                1,
                first().demotion()
                        .ended(0)
                        .next("again", Duration.ofHours(1).toMillis())
                        .count());
    }

    @Test
    void aDemotedNodeThatStopsJoinsNoIsr() {
        demote(1);
        cluster.execute(new NodeCommand.ResignNode(1, cluster.incarnation(1), true));
        cluster.fence(3);
        assertEquals(
                Errors.INELIGIBLE_REPLICA, cluster.changeIsr("orders", 1, 2).code());
    }

    @Test
    void aPartitionCanMoveAwayFromIt() {
        cluster.start(4, new Uuid(4, 1));
        demote(1);
        var move = new ReplicaCommand.Reassignment(new TopicPartitionRef("orders", 0), List.of(2, 3, 4));
        cluster.execute(new ReplicaCommand.ReassignPartitions(List.of(move), false));
        cluster.changeIsr("orders", 2, 3, 4);
        assertEquals(List.of(2, 3, 4), cluster.state("orders").replicas());
    }

    @Test
    void aDemotionIsStored() {
        demote(1);
        var records = List.<MetadataRecord>of(new MetadataRecord.NodeRegistered(first()));
        assertEquals(records, MetadataRecordCodec.decode(ByteBuffer.wrap(MetadataRecordCodec.encode(records))));
    }

    @Test
    void nothingIsWrittenThatOlderReleasesCannotRead() {
        var old = TestController.withNodes(1, 2, 3);
        assertEquals(
                List.of(),
                old.decide(new NodeCommand.DemoteNode(1, old.incarnation(1), "it is slow"))
                        .records());
    }

    private ControllerResponse demote(int id) {
        return cluster.execute(new NodeCommand.DemoteNode(id, cluster.incarnation(id), "it is slow"));
    }

    private Node first() {
        return cluster.image().node(1).orElseThrow();
    }

    private void assertState(String topic, int leader, List<Integer> inSync) {
        assertEquals(leader, cluster.state(topic).leader());
        assertEquals(inSync, cluster.state(topic).inSync());
    }
}
