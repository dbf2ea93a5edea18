package io.millrace.metadata.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Split;
import io.millrace.model.balance.Move;
import io.millrace.model.balance.MoveReason;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BalancePlannerTest {

    private static final long GIB = 1L << 30;

    @Test
    void nothingMovesToAController() {
        var brokers = TestLayout.withNodes(1, 2);
        brokers.addController(3);
        brokers.addTopic("orders", List.of(1, 2), List.of(2, 1));
        assertEquals(List.of(), brokers.plan(10));
    }

    @Test
    void topicsGetTheCopiesThatTheDefaultAsksForWhenNodesJoin() {
        var layout = TestLayout.withNodes(1, 2, 3);
        layout.addTopic("orders", List.of(1));
        layout.addTopic("__consumer_offsets", List.of(1));
        var moves = layout.plan(2);
        assertEquals("__consumer_offsets", moves.getFirst().topic());
        assertEquals(MoveReason.MISSING_COPIES, moves.getLast().reason());
        assertEquals("it has 1 of 3 copies", moves.getLast().explanation());
        assertEquals(Set.of(1, 2, 3), Set.copyOf(moves.getLast().to()));
    }

    /// The moves take turns between the nodes in the order in which these lead the partitions.
    @Test
    void aNewNodeLeadsItsShareAsSoonAsItHasReplicas() {
        var layout = TestLayout.withNodes(1, 2, 3, 4);
        var topics = IntStream.range(0, 40).mapToObj(i -> "orders-" + i).toList();
        for (var topic : topics) layout.addTopic(topic, List.of(3, 1, 2), List.of(1, 2, 3), List.of(2, 3, 1));
        layout.plan(20).forEach(layout::apply);
        long led = topics.stream()
                .flatMap(topic -> IntStream.range(0, 3).mapToObj(partition -> layout.replicas(topic, partition)))
                .filter(replicas -> replicas.getFirst() == 4)
                .count();
        assertEquals(20, layout.replicaCount(4));
        assertTrue(led >= 10, led + " of 20");
    }

    @Test
    void aTopicWithItsOwnReplicationFactorKeepsIt() {
        var layout = TestLayout.withNodes(1, 2, 3);
        layout.addTopic("cache", List.of(1));
        layout.setFactor("cache", 1);
        assertEquals(List.of(), layout.plan(10));
    }

    @Test
    void copiesComeBackAfterANodeWasReplaced() {
        var layout = TestLayout.withNodes(1, 2, 4);
        layout.addTopic("orders", List.of(2, 1));
        layout.setFactor("orders", 3);
        assertEquals(List.of(2, 1, 4), layout.plan(1).getFirst().to());
    }

    @Test
    void copiesOnALostNodeAreMadeElsewhere() {
        var layout = TestLayout.withNodes(1, 2, 3, 4);
        layout.addTopic("orders", List.of(3, 1, 2));
        layout.fence(3);
        assertEquals(List.of(), layout.plan(10));
        layout.lose(3);
        var move = layout.plan(1).getFirst();
        assertEquals(List.of(1, 2, 4), move.to());
        assertEquals("node 3 is gone", move.explanation());
    }

    @Test
    void aLostNodeKeepsItsCopyWhileNoOtherNodeCanTakeIt() {
        var layout = TestLayout.withNodes(1, 2, 3);
        layout.addTopic("orders", List.of(3, 1, 2));
        layout.lose(3);
        assertEquals(List.of(), layout.plan(10));
    }

    @Test
    void noNodeGetsACopyThatDoesNotFitOnItsDisk() {
        var layout = TestLayout.withNodes(1, 2, 3);
        layout.setDiskBytes(2, 5 * GIB);
        layout.addTopic("clicks", List.of(1));
        layout.setLoad("clicks", 0, 6 * GIB, 0);
        assertEquals(List.of(1, 3), layout.plan(1).getFirst().to());
    }

    @Test
    void theReplicasOfAnEmptiedNodeMoveAlsoWhileBalancingIsOff() {
        var layout = TestLayout.withNodes(1, 2, 3, 4);
        layout.addTopic("orders", List.of(1, 2), List.of(2, 3));
        layout.setFactor("orders", 2);
        layout.setBalancing(false);
        assertEquals(List.of(), layout.plan(10));
        layout.empty(2, "any");
        var moves = layout.plan(10);
        assertEquals("node 2 is being emptied", moves.getFirst().explanation());
        moves.forEach(layout::apply);
        assertEquals(0, layout.replicaCount(2));
        assertEquals(List.of(1, 3), layout.replicas("orders", 1), "the new replica leads instead");
        assertEquals(List.of(), layout.obstacles());
    }

    @Test
    void theSuccessorOfANodeGetsItsReplicas() {
        var layout = TestLayout.withNodes(1, 2, 3, 4);
        layout.addTopic("orders", List.of(1, 2), List.of(2, 3), List.of(2, 4));
        layout.setFactor("orders", 2);
        layout.setBalancing(false);
        layout.fence(2);
        layout.empty(2, "4");
        layout.plan(10).forEach(layout::apply);
        assertEquals(List.of(1, 4), layout.replicas("orders", 0));
        assertEquals(List.of(4, 3), layout.replicas("orders", 1));
        assertEquals(0, layout.replicaCount(2), "it has a copy of the last partition already");
    }

    @Test
    void aNodeStaysAsItIsWhereNoOtherCanTakeItsReplicas() {
        var layout = TestLayout.withNodes(1, 2, 3);
        layout.addTopic("orders", List.of(1, 2, 3));
        layout.addTopic("clicks", List.of(2, 3));
        layout.setFactor("clicks", 2);
        layout.setLoad("clicks", 0, 6 * GIB, 0);
        layout.setDiskBytes(1, 5 * GIB);
        layout.empty(3, "any");
        assertEquals(List.of(), layout.plan(10));
        assertEquals(
                List.of(
                        "clicks-0 has 6144 MiB, and no node that could take it has the space",
                        "orders-0 has 3 copies, and only 2 other nodes take replicas"),
                layout.obstacles());
    }

    /// With three nodes, the last of which leaves, two copies are all that there can be.
    @Test
    void aPartitionThatAllOtherNodesHaveGetsOneCopyLessIfThatIsPermitted() {
        var layout = TestLayout.withNodes(1, 2, 3);
        layout.addTopic("orders", List.of(3, 1, 2));
        layout.addTopic("clicks", List.of(2, 3));
        layout.setFactor("clicks", 2);
        layout.empty(3, "any-or-none");
        layout.plan(10).forEach(layout::apply);
        assertEquals(List.of(1, 2), layout.replicas("orders", 0));
        assertEquals(List.of(2, 1), layout.replicas("clicks", 0), "node 1 can take this copy");
        assertEquals(List.of(), layout.obstacles());
        assertEquals(List.of(), layout.plan(10));
    }

    @Test
    void copiesStayWhileAnotherNodeThatCouldTakeThemIsDown() {
        var layout = TestLayout.withNodes(1, 2, 3, 4);
        layout.addTopic("orders", List.of(1, 2, 4));
        layout.fence(3);
        layout.empty(4, "any-or-none");
        assertEquals(List.of(), layout.plan(10));
        assertEquals(List.of("orders-0 has 3 copies, and only 2 other nodes take replicas"), layout.obstacles());
    }

    @Test
    void theLastNodesKeepTheirCopiesWhenAllAreEmptied() {
        var layout = TestLayout.withNodes(1, 2);
        layout.addTopic("orders", List.of(1, 2));
        layout.empty(1, "any-or-none");
        layout.empty(2, "any-or-none");
        assertEquals(List.of(), layout.plan(10));
    }

    @Test
    void replicasWaitForASuccessorThatIsDrained() {
        var layout = TestLayout.withNodes(1, 2, 3, 4);
        layout.addTopic("orders", List.of(2, 3, 4));
        layout.empty(3, "1");
        layout.drain(1);
        assertEquals(List.of(), layout.plan(10));
        assertEquals(List.of("orders-0 waits for node 1, which takes no replicas: it is drained"), layout.obstacles());
    }

    @Test
    void theOnlyNodeCannotBeEmptied() {
        var layout = TestLayout.withNodes(1);
        layout.empty(1, "any");
        assertEquals(List.of(), layout.plan(10));
        assertEquals(List.of("no other node takes replicas"), layout.obstacles());
    }

    @Test
    void aCordonedNodeGetsNothingAndKeepsWhatItHas() {
        var layout = TestLayout.withNodes(1, 2, 3);
        layout.addTopic("orders", List.of(1));
        layout.addTopic("clicks", List.of(2, 3, 1));
        layout.cordon(2);
        layout.plan(100).forEach(layout::apply);
        assertEquals(Set.of(1, 3), Set.copyOf(layout.replicas("orders", 0)));
        assertEquals(1, layout.replicaCount(2));
    }

    @Test
    void copiesInOneRackAreSeparated() {
        var layout = new TestLayout();
        layout.addNode(1, "a");
        layout.addNode(2, "a");
        layout.addNode(3, "b");
        layout.addTopic("orders", List.of(1, 2));
        layout.setFactor("orders", 2);
        var move = layout.plan(1).getFirst();
        assertEquals(List.of(1, 3), move.to());
        assertEquals("two copies are in rack a", move.explanation());
    }

    @Test
    void noRackKeepsThreeOfFiveReplicas() {
        var layout = inRacks("aaabcc");
        layout.addTopic("orders", List.of(1, 2, 3, 4, 5));
        assertEquals(
                List.of(List.of(1, 2, 6, 4, 5)),
                layout.plan(9).stream().map(Move::to).toList());
    }

    @Test
    void theReplicasOfAnEmptiedNodeStayInItsRack() {
        var layout = inRacks("abcac");
        layout.addTopic("orders", List.of(1, 2, 3));
        layout.empty(3, "any");
        assertEquals(List.of(1, 2, 5), layout.plan(1).getFirst().to());
    }

    private static TestLayout inRacks(String racks) {
        var layout = new TestLayout();
        for (int id = 1; id <= racks.length(); id++) layout.addNode(id, racks.substring(id - 1, id));
        return layout;
    }

    @Test
    void aNewNodeGetsItsShareOfReplicasAndLeaders() {
        var layout = TestLayout.withNodes(1, 2, 3);
        for (int i = 0; i < 40; i++)
            layout.addTopic("topic-" + i, List.of(1 + i % 3, 1 + (i + 1) % 3, 1 + (i + 2) % 3));
        layout.addNode(4, "");
        layout.plan(1_000).forEach(layout::apply);
        for (int node = 1; node <= 4; node++) {
            assertEquals(30.0, (double) layout.replicaCount(node), 3.0);
            assertEquals(10.0, (double) layout.leaderCount(node), 2.0);
        }
    }

    @Test
    void dataIsSpreadByTheSizeOfTheDisks() {
        var layout = TestLayout.withNodes(1, 2);
        layout.setDiskBytes(1, 1_000 * GIB);
        layout.setDiskBytes(2, 3_000 * GIB);
        for (int i = 0; i < 40; i++) {
            layout.addTopic("topic-" + i, List.of(1 + i % 2));
            layout.setFactor("topic-" + i, 1);
            layout.setLoad("topic-" + i, 0, (1 + i) * GIB, 0);
        }
        layout.plan(1_000).forEach(layout::apply);
        long onSmallDisk = layout.input().load(1).partitions().values().stream()
                .mapToLong(PartitionLoad::sizeBytes)
                .sum();
        assertEquals(205.0, (double) onSmallDisk / GIB, 41.0);
    }

    @Test
    void trafficIsSpreadOverTheLeaders() {
        var layout = TestLayout.withNodes(1, 2);
        for (int i = 0; i < 8; i++) {
            layout.addTopic("topic-" + i, i % 2 == 0 ? List.of(1, 2) : List.of(2, 1));
            layout.setLoad("topic-" + i, 0, 0, i % 2 == 0 ? 50 << 20 : 0);
        }
        var moves = layout.plan(1_000);
        assertEquals(
                "node 1 serves 204800 KiB/s, node 2 serves 0 KiB/s",
                moves.getFirst().explanation());
        assertEquals(0, moves.getFirst().copiedBytes());
        moves.forEach(layout::apply);
        assertEquals(List.of(), layout.plan(1));
    }

    /// Each node leads 20 partitions.
    private static TestLayout withTraffic(long firstMibPerPartition, long secondMibPerPartition) {
        var layout = TestLayout.withNodes(1, 2);
        for (int i = 0; i < 20; i++) {
            layout.addTopic("first-" + i, List.of(1, 2));
            layout.setLoad("first-" + i, 0, 0, firstMibPerPartition << 20);
            layout.addTopic("second-" + i, List.of(2, 1));
            layout.setLoad("second-" + i, 0, 0, secondMibPerPartition << 20);
        }
        return layout;
    }

    @Test
    void trafficMayDifferFromTheAverageByEightPercent() {
        assertEquals(List.of(), withTraffic(107, 93).plan(1));
        assertEquals(1, withTraffic(109, 91).plan(1).size());
    }

    @Test
    void aNewLeaderGetsNoMorePartitionsBeforeItHasMeasuredItsTraffic() {
        var layout = withTraffic(100, 100);
        layout.reportNoTraffic(2);
        assertEquals(List.of(), layout.plan(1));
    }

    @Test
    void partitionsWhoseTrafficIsUnknownDoNotCountAsIdle() {
        var layout = withTraffic(100, 0);
        assertEquals(1, layout.plan(1).size());
        for (int i = 0; i < 20; i++) layout.setLoad("second-" + i, 0, 1_000, Traffic.UNKNOWN);
        assertEquals(List.of(), layout.plan(1));
    }

    @Test
    void smallRequestsAreSpreadOverTheLeaders() {
        var layout = TestLayout.withNodes(1, 2);
        for (int i = 0; i < 8; i++) {
            layout.addTopic("topic-" + i, i % 2 == 0 ? List.of(1, 2) : List.of(2, 1));
            layout.setLoad("topic-" + i, 0, 0, new Traffic(10_000, i % 2 == 0 ? 5_000 : 1));
        }
        var moves = layout.plan(1_000);
        assertEquals(
                "node 1 serves 20000 requests/s, node 2 serves 4",
                moves.getFirst().explanation());
        moves.forEach(layout::apply);
        assertEquals(List.of(), layout.plan(1));
        long busyOnSecond = Stream.of(0, 2, 4, 6)
                .filter(i -> layout.replicas("topic-" + i, 0).getFirst() == 2)
                .count();
        assertEquals(2, busyOnSecond);
    }

    @Test
    void smallDifferencesMoveNothing() {
        var layout = TestLayout.withNodes(1, 2, 3);
        layout.addTopic("a", List.of(1));
        layout.addTopic("b", List.of(1));
        layout.addTopic("c", List.of(1));
        layout.setLoad("a", 0, 1_000_000, 1_000);
        for (var topic : List.of("a", "b", "c")) layout.setFactor(topic, 1);
        assertEquals(List.of(), layout.plan(10));
    }

    @Test
    void nothingIsMovedForBalanceWhileANodeRestarts() {
        var layout = TestLayout.withNodes(1, 2, 3);
        for (int i = 0; i < 20; i++) {
            layout.addTopic("topic-" + i, List.of(1));
            layout.setFactor("topic-" + i, 1);
        }
        assertTrue(layout.plan(100).size() >= 10);
        layout.fence(3);
        assertEquals(List.of(), layout.plan(100));
    }

    @Test
    void childrenStayWithTheirParentUntilTheSplitIsFinal() {
        var layout = TestLayout.withNodes(1, 2);
        var nodes = List.of(1, 2);
        layout.addTopic("orders", nodes, nodes, nodes, nodes, nodes, nodes);
        var split = Split.open(0, 1, 6, 0).with(Split.State.SEALED, 0);
        layout.setSplit("orders", split);
        assertEquals(List.of(), layout.plan(1));

        layout.setSplit("orders", split.with(Split.State.FINAL, 0));
        assertEquals(MoveReason.UNEVEN_LEADERS, layout.plan(1).getFirst().reason());
    }
}
