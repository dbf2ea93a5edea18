package io.millrace.metadata.tolerance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Demotion;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReplicaMove;
import io.millrace.model.CpuTime;
import io.millrace.model.NodeRoles;
import io.millrace.model.tolerance.ToleranceReport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Each letter of a cluster is a node in that rack, or without a rack for `-`. Each digit is the id of a node.
class FaultToleranceTest {

    private final List<MetadataRecord> records = new ArrayList<>();

    @Test
    void threeRacksSurviveEveryLoss() {
        cluster("aabc", "134");
        topic("orders", "234");
        assertRisks();
        assertTrue(report().survivesAnyNode());
        assertEquals(Optional.of(true), report().survivesAnyRack());
    }

    @Test
    void aRackWithMostVotesIsCritical() {
        cluster("aabc", "123");
        assertRisks("no-majority [] [a] wait");
        var tolerance = FaultTolerance.of(image());
        assertFalse(tolerance.survivesRack("a"));
        assertTrue(tolerance.survivesRack("b"));
        assertTrue(tolerance.survivesNode(1));
    }

    @Test
    void oneNodeSurvivesNothing() {
        cluster("-", "1");
        topic("orders", "1");
        assertRisks("no-majority [1] [] add-nodes", "no-complete-replica [1] [] add-nodes");
    }

    @Test
    void twoNodesNeedTheirVoter() {
        cluster("ab", "1");
        topic("orders", "12");
        assertRisks("no-majority [1] [a] add-nodes");
    }

    @Test
    void halfOfTheVotersAreNoMajority() {
        cluster("--", "12");
        assertRisks("no-majority [1, 2] [] add-nodes");
    }

    @Test
    void twoRacksNeedAThird() {
        cluster("aabb", "123");
        topic("orders", "134");
        assertRisks("no-majority [] [a] add-racks", "too-few-in-sync [] [b] add-racks");
        assertEquals(Optional.of(false), report().survivesAnyRack());
    }

    @Test
    void withoutRacksNothingIsSaidAboutThem() {
        cluster("---", "123");
        topic("orders", "123");
        assertRisks();
        assertEquals(Optional.empty(), report().survivesAnyRack());
    }

    @Test
    void aReplicaWithoutRackMayBeInAnyRack() {
        cluster("abc--", "123");
        topic("orders", "145");
        assertRisks("unknown-rack [] [a, b, c] set-racks");
        assertEquals(Optional.empty(), report().survivesAnyRack());
    }

    @Test
    void aVoterWithoutRackMayBeInAnyRack() {
        cluster("ab-", "123");
        assertRisks("unknown-rack [] [a, b] set-racks");
    }

    @Test
    void brokersInThreeRacksDoNotHelpControllersInTwo() {
        cluster("aababc", "123");
        change("123", node -> node.withRoles(NodeRoles.CONTROLLER));
        change("456", node -> node.withRoles(NodeRoles.BROKER));
        topic("orders", "456");
        assertRisks("no-majority [] [a] add-racks");
    }

    @Test
    void aNodeThatIsDownOrStoppingMakesTheOthersCritical() {
        cluster("abc", "123");
        topic("orders", "123");
        for (var state : List.of(NodeState.FENCED, NodeState.RESIGNED)) {
            change("3", node -> node.withState(state));
            assertRisks("no-majority [1, 2] [a, b] restore-nodes", "too-few-in-sync [1, 2] [a, b] restore-nodes");
        }
    }

    @Test
    void aDemotedNodeVotesButItsReplicasAreNotReliedOn() {
        cluster("---", "123");
        change("3", node -> node.withState(NodeState.RESIGNED).withDemotion(new Demotion("it is slow", 1, 0)));
        topic("orders", new PartitionState(ids("123"), ids("12"), List.of(), 1, 0, 0));
        assertRisks("too-few-in-sync [1, 2] [] restore-nodes");
    }

    @Test
    void silentAndRemovedVotersDoNotCount() {
        cluster("---", "129");
        assertRisks("no-majority [1, 2] [] wait");
        assertEquals(
                ids("13"),
                FaultTolerance.of(image(), ids("123"), ids("2")).report().criticalNodes());
    }

    @Test
    void aReassignmentHelpsOnlyWhenItsReplicasAreInSync() {
        cluster("aabc", "134");
        var move = new ReplicaMove(ids("123"), ids("2"));
        topic("orders", new PartitionState(ids("1342"), ids("123"), List.of(), 1, 0, 0, move));
        assertRisks("too-few-in-sync [] [a] wait");
    }

    @Test
    void replicasOfAnInternalTopicAreSpreadWhenTheThirdRackIsUp() {
        cluster("aabcc", "134");
        topic("__consumer_offsets", "123");
        assertRisks("too-few-in-sync [] [a] spread-replicas");
        change("45", node -> node.withState(NodeState.FENCED));
        assertRisks("no-majority [1, 3] [a, b] restore-nodes", "too-few-in-sync [] [a] restore-nodes");
    }

    @Test
    void fiveReplicasNeedEvenRacks() {
        cluster("aaabc", "145");
        topic("orders", "12345");
        assertRisks("too-few-in-sync [] [a] add-nodes");
    }

    @Test
    void aTopicThatNeedsAllReplicasSurvivesNoLoss() {
        cluster("---", "123");
        topic("scratch", "2");
        topic("orders", "123");
        records.add(new MetadataRecord.ConfigSet(ConfigResource.ALL_BROKERS, "min.insync.replicas", "3"));
        assertRisks(
                "no-complete-replica [2] [] add-replicas", "too-few-in-sync [1, 2, 3] [] lower-min-insync-replicas");
    }

    @Test
    void nothingIsSurvivedWhileAPartitionIsOffline() {
        cluster("abcc", "123");
        change("4", node -> node.withState(NodeState.FENCED));
        topic("scratch", new PartitionState(ids("4"), List.of(), ids("4"), PartitionState.NO_LEADER, 0, 0));
        assertRisks("already-unwritable [] [] restore-nodes", "no-complete-replica [4] [c] add-replicas");
        assertEquals(ids("1234"), report().criticalNodes());
        assertFalse(FaultTolerance.of(image()).survivesRack("a"));
    }

    @Test
    void aLargeClusterHasASmallReportThatCountsEachPartitionOnce() throws Exception {
        cluster("a".repeat(100), "123");
        records.add(new MetadataRecord.ConfigSet(ConfigResource.ALL_BROKERS, "min.insync.replicas", "3"));
        for (int topic = 0; topic < 100; topic++) {
            var states = new PartitionState[1_000];
            for (int i = 0; i < states.length; i++)
                states[i] = PartitionState.ofReplicas(List.of(1 + i % 32, 33 + i / 32, 65 + topic % 36));
            topic("topic-" + topic, states);
        }
        var image = image();
        CpuTime.assertAtMost(Duration.ofSeconds(20), () -> {
            var report = FaultTolerance.of(image).report();
            assertEquals(100_000, report.risks().getLast().partitions());
            assertEquals(
                    List.of("topic-0", "topic-1", "topic-10"),
                    report.risks().getLast().topics());
            assertTrue(ToleranceCodec.encode(report).length < 1_000);
        });
    }

    private void assertRisks(String... expected) {
        var report = report();
        var risks = report.risks().stream()
                .map(risk -> "%s %s %s %s"
                        .formatted(
                                risk.reason().format(),
                                risk.nodes(),
                                risk.racks(),
                                risk.remedy().format()));
        assertEquals(List.of(expected), risks.toList());
        assertEquals(report, ToleranceCodec.decode(ByteBuffer.wrap(ToleranceCodec.encode(report))));
    }

    private void cluster(String racks, String voters) {
        for (int id = 1; id <= racks.length(); id++) {
            var rack = racks.substring(id - 1, id).replace("-", "");
            var node = new Node(id, new Uuid(1, id), new Uuid(2, id), rack, List.of(), NodeState.ACTIVE);
            records.add(new MetadataRecord.NodeRegistered(node));
        }
        records.add(new MetadataRecord.VotersChanged(ids(voters)));
    }

    private void change(String nodes, UnaryOperator<Node> change) {
        for (int id : ids(nodes))
            records.add(new MetadataRecord.NodeRegistered(
                    change.apply(image().node(id).orElseThrow())));
    }

    private void topic(String name, String replicas) {
        topic(name, PartitionState.ofReplicas(ids(replicas)));
    }

    private void topic(String name, PartitionState... states) {
        var id = new Uuid(3, records.size());
        records.add(new MetadataRecord.TopicCreated(id, name));
        for (int i = 0; i < states.length; i++) records.add(new MetadataRecord.PartitionCreated(id, i, states[i]));
    }

    private ClusterImage image() {
        return ClusterImage.EMPTY.after(records, 1);
    }

    private ToleranceReport report() {
        return FaultTolerance.of(image()).report();
    }

    private static List<Integer> ids(String digits) {
        return digits.chars().mapToObj(digit -> digit - '0').toList();
    }
}
