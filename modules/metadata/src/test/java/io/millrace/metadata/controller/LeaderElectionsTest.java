package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.PartitionLoad;
import io.millrace.metadata.balance.Traffic;
import io.millrace.metadata.command.ControllerResponse.ElectedLeader;
import io.millrace.metadata.command.ControllerResponse.LeadersElected;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.PartitionId;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// `orders` has replicas on nodes 1, 2, 3, and `bills` on 2 and 3.
class LeaderElectionsTest {

    private static final TopicPartitionRef ORDERS = new TopicPartitionRef("orders", 0);
    private static final TopicPartitionRef BILLS = new TopicPartitionRef("bills", 0);

    private final TestController cluster = TestController.createWithNodes(1, 2, 3);

    LeaderElectionsTest() {
        cluster.create("orders", 1, 2, 3);
        cluster.create("bills", 2, 3);
    }

    @Test
    void thePreferredReplicaLeadsAgainWhenItIsInSync() {
        cluster.fence(1);
        cluster.activate(1);
        assertEquals(List.of(failed(ORDERS, Errors.PREFERRED_LEADER_NOT_AVAILABLE)), elect(Election.PREFERRED, ORDERS));
        cluster.changeIsr("orders", 1, 2, 3);
        assertEquals(2, cluster.state("orders").leader());

        assertEquals(List.of(new ElectedLeader(ORDERS, Errors.NONE, null)), elect(Election.PREFERRED, ORDERS));
        assertEquals(
                new PartitionState(List.of(1, 2, 3), List.of(1, 2, 3), List.of(), 1, 2, 3), cluster.state("orders"));
        assertEquals(List.of(failed(ORDERS, Errors.ELECTION_NOT_NEEDED)), elect(Election.PREFERRED, ORDERS));
    }

    @Test
    void aRequestForAllOmitsPartitionsThatNeedNoElection() {
        cluster.fence(1);
        var response = (LeadersElected) cluster.execute(new ElectLeaders(Election.PREFERRED, null));
        assertEquals(List.of(failed(ORDERS, Errors.PREFERRED_LEADER_NOT_AVAILABLE)), response.partitions());
    }

    @Test
    void aDrainedNodeIsNotElected() {
        cluster.set(ConfigResource.broker(1), "leadership.allowed", "false");
        assertEquals(2, cluster.state("orders").leader());
        assertEquals(List.of(failed(ORDERS, Errors.PREFERRED_LEADER_NOT_AVAILABLE)), elect(Election.PREFERRED, ORDERS));
    }

    @Test
    void afterAnUncleanElectionOnlyTheLeaderIsComplete() {
        assertEquals(List.of(failed(BILLS, Errors.ELECTION_NOT_NEEDED)), elect(Election.UNCLEAN, BILLS));
        cluster.fence(2);
        cluster.fence(3);
        assertEquals(List.of(3), cluster.state("bills").eligibleLeaders());
        assertEquals(List.of(failed(BILLS, Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE)), elect(Election.UNCLEAN, BILLS));

        cluster.activate(2);
        assertEquals(PartitionState.NO_LEADER, cluster.state("bills").leader());
        assertEquals(List.of(new ElectedLeader(BILLS, Errors.NONE, null)), elect(Election.UNCLEAN, BILLS));
        assertEquals(
                new PartitionState(List.of(2, 3), List.of(2), List.of(), 2, 3, 3).asUnclean(ClusterLevel.NEWEST),
                cluster.state("bills"));
    }

    /// Its node may have lost the disk. The others would delete their records to become like it.
    @Test
    void aReplicaWithoutRecordsLeadsOnlyIfThereIsNoOther() {
        cluster.changeIsr("orders", 1);
        cluster.set(ConfigResource.topic("orders"), "min.insync.replicas", "1");
        cluster.fence(1);
        assertEquals(PartitionState.NO_LEADER, cluster.state("orders").leader());
        var before = cluster.image();
        for (int withRecords : List.of(2, 3)) {
            var loads = Map.of(withRecords, load(100, false), 5 - withRecords, load(0, false));
            assertEquals(withRecords, uncleanLeader(loads));
            assertEquals(withRecords, uncleanLeader(Map.of(withRecords, load(100, false))), "the other is not open");
        }
        assertEquals(before, cluster.image());
        assertEquals(2, uncleanLeader(Map.of(2, load(0, false), 3, load(0, false))));
        assertEquals(2, uncleanLeader(Map.of()));
    }

    private static NodeLoad load(long sizeBytes, boolean isDiskFull) {
        var id = new PartitionId(TestController.id("orders"), 0);
        return new NodeLoad(-1, -1, Map.of(id, new PartitionLoad(sizeBytes, Traffic.NONE, isDiskFull)));
    }

    /// Changes nothing.
    private int uncleanLeader(Map<Integer, NodeLoad> loads) {
        var decided = cluster.decide(new ElectLeaders(Election.UNCLEAN, List.of(ORDERS), loads));
        return ((PartitionChanged) decided.records().getFirst()).state().leader();
    }

    @Test
    void aLeaderOnAFullDiskIsReplacedByAReplicaWithSpace() {
        var loads = Map.of(1, load(100, true), 2, load(100, true), 3, load(100, false));
        assertEquals(List.of(), LeaderElections.findImpairedReplicas(cluster.image(), loads), "one is too few");
        cluster.set(ConfigResource.topic("orders"), "min.insync.replicas", "1");
        assertEquals(List.of(ORDERS), LeaderElections.findImpairedReplicas(cluster.image(), loads));
        cluster.execute(new ElectLeaders(Election.PREFERRED, List.of(ORDERS), loads));
        assertEquals(3, cluster.state("orders").leader());
        assertEquals(List.of(3), cluster.state("orders").inSync(), "producers do not wait for the others");
        assertEquals(List.of(), LeaderElections.findImpairedReplicas(cluster.image(), loads));

        cluster.changeIsr("orders", 1, 2, 3);
        cluster.execute(new ElectLeaders(Election.PREFERRED, null, loads));
        assertEquals(3, cluster.state("orders").leader(), "the disk is still full");
        cluster.changeIsr("orders", 1, 3);
        cluster.execute(new ElectLeaders(Election.PREFERRED, null, Map.of(1, load(100, false))));
        assertEquals(1, cluster.state("orders").leader());
    }

    /// Otherwise commits would wait for it until it counts as lagging.
    @Test
    void aFollowerOnAFullDiskLeavesTheIsr() {
        var loads = Map.of(2, load(100, true));
        assertEquals(List.of(ORDERS), LeaderElections.findImpairedReplicas(cluster.image(), loads));
        int epoch = cluster.state("orders").leaderEpoch();
        cluster.execute(new ElectLeaders(Election.PREFERRED, List.of(ORDERS), loads));
        assertEquals(1, cluster.state("orders").leader());
        assertEquals(List.of(1, 3), cluster.state("orders").inSync());
        assertEquals(epoch + 1, cluster.state("orders").leaderEpoch(), "the leader would add it again");
    }

    @Test
    void thePreferredLeaderIsElectedAlthoughAFollowerIsOnAFullDisk() {
        cluster.fence(1);
        cluster.activate(1);
        cluster.changeIsr("orders", 1, 2, 3);
        var before = cluster.state("orders");
        assertNotEquals(1, before.leader());
        int follower = before.leader() == 2 ? 3 : 2;
        cluster.execute(new ElectLeaders(Election.PREFERRED, List.of(ORDERS), Map.of(follower, load(100, true))));
        var after = cluster.state("orders");
        assertEquals(1, after.leader());
        assertFalse(after.inSync().contains(follower));
        assertEquals(before.leaderEpoch() + 1, after.leaderEpoch());
        assertEquals(before.partitionEpoch() + 1, after.partitionEpoch());
    }

    @Test
    void anUncleanElectionOfAllPartitionsConcernsOnlyThoseWithoutLeader() {
        cluster.fence(2);
        cluster.fence(3);
        var orders = cluster.state("orders");
        var all = new ElectLeaders(Election.UNCLEAN, null);
        assertEquals(
                new LeadersElected(List.of(failed(BILLS, Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE))),
                cluster.execute(all));
        cluster.activate(2);
        assertEquals(new LeadersElected(List.of(new ElectedLeader(BILLS, Errors.NONE, null))), cluster.execute(all));
        assertEquals(2, cluster.state("bills").leader());
        assertEquals(orders.leader(), cluster.state("orders").leader());
        assertEquals(new LeadersElected(List.of()), cluster.execute(all));
    }

    @Test
    void unknownPartitionsAreReportedAsByKafka() {
        var nothing = new TopicPartitionRef("nothing", 0);
        var beyond = new TopicPartitionRef("orders", 1);
        assertEquals(
                List.of(
                        new ElectedLeader(nothing, Errors.UNKNOWN_TOPIC_OR_PARTITION, "No such topic as nothing"),
                        new ElectedLeader(beyond, Errors.UNKNOWN_TOPIC_OR_PARTITION, "No such partition as orders-1"),
                        new ElectedLeader(ORDERS, Errors.INVALID_REQUEST, "Duplicate partition.")),
                elect(Election.PREFERRED, ORDERS, nothing, beyond, ORDERS));
    }

    private List<ElectedLeader> elect(Election kind, TopicPartitionRef... partitions) {
        return ((LeadersElected) cluster.execute(new ElectLeaders(kind, List.of(partitions)))).partitions();
    }

    private static ElectedLeader failed(TopicPartitionRef partition, Errors code) {
        return new ElectedLeader(partition, code, code.message());
    }
}
