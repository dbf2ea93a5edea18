package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.VoterSteps.ALL_WELL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.controller.VoterSelection.Observations;
import io.millrace.metadata.controller.VoterSelection.Releases;
import io.millrace.metadata.image.ConfigResource;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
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
        assertEquals(List.of(1, 2, 3, 4, 5), next(TestController.withNodes(1, 2, 3, 4, 5, 6, 7), 4, 2, 3, 4, 5, 6));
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
    void aRemovedVoterThatIsElectedChangesNoVotes() {
        var cluster = TestController.withNodes(1, 2, 3);
        remove(cluster, 3);
        assertEquals(List.of(1, 2, 3), next(cluster, 3, 1, 2, 3));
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

    @Test
    void aVoteMovesToTheRackThatJoinsLast() {
        assertEquals(List.of(1, 3, 4), next(inRacks("aabc"), 1, 1, 2, 3));
    }

    @Test
    void threeVotersAreEnoughIfOneRackWouldHaveThreeOfFive() {
        assertEquals(List.of(1, 4, 5), next(inRacks("aaabc"), 1, 1, 2, 3, 4, 5));
    }

    @Test
    void fiveVotersStayUntilAllNodesAreUpgraded() {
        var voters = List.of(1, 2, 3, 4, 5);
        var mixed = new Observations(Set.of(), Set.of(), Releases.SOME_OLDER);
        var unknown = new Observations(Set.of(), Set.of(), Releases.UNKNOWN);
        var three = List.of(1, 4, 5);

        assertEquals(voters, VoterSelection.select(inRacks("aaabc").image(), voters, 1, mixed));
        assertEquals(voters, VoterSelection.select(inRacks("aaabc").image(), three, 1, mixed));
        assertEquals(voters, VoterSelection.select(inRacks("aaabc").image(), voters, 1, unknown));
        assertEquals(three, VoterSelection.select(inRacks("aaabc").image(), three, 1, unknown));
        assertEquals(List.of(1, 3, 4), VoterSelection.select(inRacks("aabc").image(), List.of(1, 2, 3), 1, mixed));
    }

    @Test
    void noVoteMovesForBalanceWhileAVoterIsDown() {
        var cluster = inRacks("aaabc");
        var voters = List.of(1, 2, 3, 4, 5);
        assertEquals(
                voters,
                VoterSelection.select(
                        cluster.image(), voters, 1, new Observations(Set.of(), Set.of(4), Releases.ALL_UPGRADED)));
        cluster.fence(4);
        assertEquals(voters, VoterSelection.select(cluster.image(), voters, 1, ALL_WELL));
    }

    @Test
    void theVoteOfALostNodeMovesUnlessASingleVoterWouldBeLeft() {
        assertEquals(List.of(1, 2, 4), afterLossOf(3, inRacks("aaaa"), 1, 2, 3));
        assertEquals(List.of(2, 3, 5), afterLossOf(1, inRacks("aabbc"), 1, 2, 3, 4, 5));
        assertEquals(List.of(1, 2, 3), afterLossOf(3, inRacks("abc"), 1, 2, 3));
    }

    @Test
    void theLeaderKeepsItsVoteUntilAnotherVoterCanLead() {
        var cluster = inRacks("aaaabc");
        empty(cluster, 5);
        empty(cluster, 6);
        assertEquals(List.of(1, 4, 6), next(cluster, 4, 4, 5, 6));
    }

    @Test
    void aNodeThatCannotOpenALogIsPassedOver() {
        var observations = new Observations(Set.of(), Set.of(2), Releases.ALL_UPGRADED);
        assertEquals(List.of(1, 3, 4), VoterSelection.select(inRacks("aaaa").image(), List.of(1), 1, observations));
    }

    @Test
    void anyVotersReachTheSameTargetWithoutAWeakerStepAndStayDuringRestarts() {
        for (int seed = 0; seed < 500; seed++) {
            var random = new Random(seed);
            var racks = random.ints(random.nextInt(3, 10), 'a', 'a' + random.nextInt(1, 5))
                    .mapToObj(Character::toString)
                    .collect(Collectors.joining());
            var cluster = inRacks(racks);
            var start = random.ints(1, racks.length() + 1)
                    .distinct()
                    .limit(1 + 2L * random.nextInt(racks.length() < 5 ? 2 : 3))
                    .sorted()
                    .boxed()
                    .toList();
            var steps = VoterSteps.from(cluster.image(), start, start.getLast());
            var target = VoterSteps.from(cluster.image(), List.of(1), 1).getLast();
            var message = "seed %d, racks %s: %s".formatted(seed, racks, steps);

            assertEquals(target, steps.getLast(), message);
            assertEquals(racks.chars().distinct().count() >= 3, survivesAnyRack(target, racks), message);
            for (int i = 1; i < steps.size(); i++) {
                var before = steps.get(i - 1);
                var after = steps.get(i);
                assertEquals(
                        2,
                        before.size()
                                + after.size()
                                - 2 * before.stream().filter(after::contains).count(),
                        message);
                assertTrue(after.size() >= Math.min(before.size(), target.size()), message);
                assertTrue(survivesAnyRack(after, racks) || !survivesAnyRack(before, racks), message);
            }
            cluster.fence(random.nextInt(2, racks.length() + 1));
            assertEquals(target, VoterSelection.select(cluster.image(), target, 1, ALL_WELL), message);
        }
    }

    private static boolean survivesAnyRack(List<Integer> voters, String racks) {
        var used = voters.stream().map(id -> racks.charAt(id - 1)).toList();
        return used.stream().allMatch(rack -> 2 * Collections.frequency(used, rack) < used.size());
    }

    private static List<Integer> afterLossOf(int id, TestController cluster, Integer... current) {
        cluster.fence(id);
        return VoterSelection.select(
                cluster.image(), List.of(current), 2, new Observations(Set.of(id), Set.of(), Releases.ALL_UPGRADED));
    }

    /// A node for each letter.
    private static TestController inRacks(String racks) {
        var cluster = TestController.createWithNodes();
        for (int id = 1; id <= racks.length(); id++) cluster.start(id, new Uuid(id, 1), racks.substring(id - 1, id));
        return cluster;
    }

    private static void empty(TestController cluster, int id) {
        cluster.set(ConfigResource.broker(id), "replicas.move.to", "any");
    }

    private static List<Integer> next(TestController cluster, int leader, Integer... current) {
        return VoterSelection.select(cluster.image(), List.of(current), leader, ALL_WELL);
    }

    private static void remove(TestController cluster, int id) {
        cluster.fence(id);
        cluster.execute(new UnregisterNode(id));
    }
}
