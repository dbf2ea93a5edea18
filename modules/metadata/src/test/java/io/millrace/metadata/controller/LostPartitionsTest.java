package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.PartitionLoad;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.LeadersElected;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.PartitionId;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Partitions whose complete replicas are all lost for good.
class LostPartitionsTest {

    private static final TopicPartitionRef LOGS = new TopicPartitionRef("logs", 0);

    private final TestController cluster = TestController.createWithNodes(1, 2, 3, 4);

    @Test
    void aPartitionWithoutALiveReplicaStartsOverOnOtherNodes() {
        cluster.create("logs", 3, 4);
        cluster.fence(3);
        cluster.fence(4);
        int epoch = cluster.state("logs").leaderEpoch();
        assertEquals(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, elect(Election.UNCLEAN, Map.of()), "as in Kafka");

        assertEquals(Errors.NONE, elect(Election.RECOVERY, Map.of()));

        assertEquals(List.of(1, 2), cluster.state("logs").replicas());
        assertEquals(List.of(1), cluster.state("logs").inSync());
        assertEquals(epoch + 1, cluster.state("logs").leaderEpoch());
        assertEquals(Errors.ELECTION_NOT_NEEDED, elect(Election.RECOVERY, Map.of()));
    }

    @Test
    void aNodeThatComesBackDoesNotGetThePartitionBack() {
        cluster.create("logs", 3);
        cluster.fence(3);
        elect(Election.RECOVERY, Map.of());
        var recovered = cluster.state("logs");

        cluster.start(3, new Uuid(3, 2));

        assertEquals(recovered, cluster.state("logs"));
    }

    @Test
    void withTooFewNodesItHasFewerReplicasAndCanBeWritten() {
        cluster.create("logs", 2, 3, 4);
        for (int node = 2; node <= 4; node++) cluster.fence(node);

        elect(Election.RECOVERY, Map.of());

        assertEquals(List.of(1), cluster.state("logs").replicas());
        assertEquals(1, MinInSyncReplicas.of(cluster.image(), "logs", cluster.state("logs")));
    }

    @Test
    void nothingChangesIfNoNodeTakesReplicas() {
        cluster.create("logs", 4);
        for (int node = 2; node <= 4; node++) cluster.fence(node);
        cluster.set(ConfigResource.broker(1), "cordoned.log.dirs", "*");

        assertEquals(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, elect(Election.RECOVERY, Map.of()));
        assertEquals(List.of(4), cluster.state("logs").eligibleLeaders());
    }

    @Test
    void theLargestLiveReplicaLeads() {
        cluster.create("logs", 4);
        moveTo(1, 2);
        cluster.fence(4);

        elect(Election.RECOVERY, Map.of(1, load(10), 2, load(700)));

        assertEquals(2, cluster.state("logs").leader());
    }

    /// Nothing else would ever change the partition, so the lost node could not be emptied.
    @ParameterizedTest
    @EnumSource(names = {"UNCLEAN", "RECOVERY"})
    void aMoveAwayFromTheLostNodeCompletesWithTheElection(Election kind) {
        cluster.create("logs", 4);
        moveTo(1);
        cluster.fence(4);

        elect(kind, Map.of());

        assertEquals(List.of(1), cluster.state("logs").replicas());
        assertFalse(cluster.state("logs").isReassigning());
    }

    @Test
    void aMoveBetweenLostNodesEnds() {
        cluster.create("logs", 4);
        moveTo(3);
        cluster.fence(3);
        cluster.fence(4);

        elect(Election.RECOVERY, Map.of());

        assertEquals(List.of(1), cluster.state("logs").replicas());
        assertFalse(cluster.state("logs").isReassigning());
    }

    /// Without a leader, no new node could copy the records, so replacing the node would not help.
    @Test
    void theRemovalOfOneOfSeveralLostReplicasAdvisesTheRecovery() {
        cluster.create("logs", 2, 3, 4);
        cluster.create("__consumer_offsets", 4);
        for (int node = 2; node <= 4; node++) cluster.fence(node);

        var refusal = assertInstanceOf(Refused.class, cluster.execute(new UnregisterNode(4)))
                .message();
        assertTrue(refusal.endsWith(": millrace topic recover-partition --all"), refusal);

        cluster.execute(new ElectLeaders(Election.RECOVERY, null));
        for (int node = 2; node <= 4; node++) assertEquals(new Done(), cluster.execute(new UnregisterNode(node)));
    }

    private void moveTo(Integer... nodes) {
        cluster.execute(new ReassignPartitions(List.of(new Reassignment(LOGS, List.of(nodes)))));
        assertTrue(cluster.state("logs").isReassigning());
    }

    private static NodeLoad load(long sizeBytes) {
        return new NodeLoad(
                -1, -1, Map.of(new PartitionId(TestController.id("logs"), 0), new PartitionLoad(sizeBytes)));
    }

    private Errors elect(Election kind, Map<Integer, NodeLoad> loads) {
        var response = (LeadersElected) cluster.execute(new ElectLeaders(kind, List.of(LOGS), loads));
        return response.partitions().getFirst().code();
    }
}
