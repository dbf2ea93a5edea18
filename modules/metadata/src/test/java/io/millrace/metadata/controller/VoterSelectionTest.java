package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.controller.NodeCommand.UnregisterNode;
import io.millrace.metadata.image.ConfigResource;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class VoterSelectionTest {

    @Test
    void thereAreOneThreeOrFiveVoters() {
        assertEquals(List.of(1), next(TestController.withNodes(1), 1, 1));
        assertEquals(List.of(1), next(TestController.withNodes(1, 2), 1, 1));
        assertEquals(List.of(1, 2, 3), next(TestController.withNodes(1, 2, 3), 1, 1));
        assertEquals(List.of(1, 2, 3), next(TestController.withNodes(1, 2, 3, 4), 1, 1, 2, 3));
        assertEquals(List.of(1, 2, 3, 4, 5), next(TestController.withNodes(1, 2, 3, 4, 5), 1, 1, 2, 3));
        assertEquals(List.of(2, 3, 4, 5, 6), next(TestController.withNodes(1, 2, 3, 4, 5, 6, 7), 4, 2, 3, 4, 5, 6));
    }

    @Test
    void aFencedVoterStays() {
        var cluster = TestController.withNodes(1, 2, 3, 4);
        cluster.fence(2);
        assertEquals(List.of(1, 2, 3), next(cluster, 3, 1, 2, 3));
    }

    @Test
    void aFencedNodeIsNotAdded() {
        var cluster = TestController.withNodes(1, 2, 3, 4);
        cluster.fence(2);
        assertEquals(List.of(1, 3, 4), next(cluster, 1, 1));
        cluster.fence(3);
        assertEquals(List.of(1), next(cluster, 1, 1), "never two");
    }

    @Test
    void aRemovedVoterIsReplaced() {
        var cluster = TestController.withNodes(1, 2, 3, 4);
        remove(cluster, 2);
        assertEquals(List.of(1, 3, 4), next(cluster, 3, 1, 2, 3));
        remove(cluster, 4);
        assertEquals(List.of(3), next(cluster, 3, 1, 3, 4), "two nodes need one voter");
    }

    @Test
    void ofTooManyVotersTheActiveOnesStay() {
        var cluster = TestController.withNodes(1, 2, 3, 4, 5);
        remove(cluster, 5);
        cluster.fence(1);
        assertEquals(List.of(2, 3, 4), next(cluster, 4, 1, 2, 3, 4, 5));
    }

    @Test
    void votersAreSpreadOverRacks() {
        var cluster = new TestController();
        for (int id = 1; id <= 4; id++) cluster.start(id, new Uuid(id, 1), id == 4 ? "b" : "a");
        assertEquals(List.of(1, 2, 4), next(cluster, 1, 1));
    }

    @Test
    void anEmptiedNodeDoesNotVote() {
        var cluster = TestController.createWithNodes(1, 2, 3, 4);
        empty(cluster, 2);
        assertEquals(List.of(1, 3, 4), next(cluster, 1, 1, 2, 3));
    }

    @Test
    void anEmptiedVoterWaitsForItsReplacementRatherThanLeaveASingleVoter() {
        var cluster = TestController.createWithNodes(1, 2, 3, 4);
        cluster.fence(4);
        empty(cluster, 2);
        assertEquals(List.of(1, 2, 3), next(cluster, 1, 1, 2, 3));
        remove(cluster, 4);
        assertEquals(List.of(1), next(cluster, 1, 1, 2, 3), "two nodes need one voter");
    }

    @Test
    void anEmptiedVoterLeavesAtOnceIfThreeRemain() {
        var cluster = TestController.createWithNodes(1, 2, 3, 4, 5, 6);
        cluster.fence(6);
        empty(cluster, 2);
        assertEquals(List.of(1, 3, 4), next(cluster, 1, 1, 2, 3, 4, 5));
    }

    @Test
    void ofEmptiedVotersTheActiveOnesStay() {
        var cluster = TestController.createWithNodes(1, 2, 3, 4, 5, 6);
        for (int id : List.of(2, 3, 4)) empty(cluster, id);
        for (int id : List.of(2, 5, 6)) cluster.fence(id);
        assertEquals(List.of(1, 3, 5), next(cluster, 1, 1, 2, 3, 4, 5));
    }

    /// A leader cannot leave the voters by itself.
    @Test
    void anEmptiedLeaderGetsASuccessorFirst() {
        var cluster = TestController.createWithNodes(1, 2);
        empty(cluster, 1);
        assertEquals(List.of(1, 2), next(cluster, 1, 1));
        assertEquals(List.of(1, 2), next(cluster, 1, 1, 2));
        assertEquals(List.of(2), next(cluster, 2, 1, 2));
    }

    private static void empty(TestController cluster, int id) {
        cluster.set(ConfigResource.broker(id), "replicas.move.to", "any");
    }

    private static List<Integer> next(TestController cluster, int leader, Integer... current) {
        return VoterSelection.select(cluster.image(), List.of(current), leader);
    }

    private static void remove(TestController cluster, int id) {
        cluster.fence(id);
        cluster.execute(new UnregisterNode(id));
    }
}
