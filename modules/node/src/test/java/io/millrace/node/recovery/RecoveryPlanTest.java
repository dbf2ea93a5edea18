package io.millrace.node.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.node.command.CommandFailure;
import io.millrace.quorum.LoggedMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class RecoveryPlanTest {

    private static final List<Integer> FIVE_VOTERS = List.of(1, 2, 3, 4, 5);

    /// Nodes 1 to 5. `orders` is on nodes 1, 3 and 4, of which node 1 is behind; `logs` is on node 5.
    static ClusterImage image(long index) {
        var records = new ArrayList<MetadataRecord>(List.of(new ClusterCreated("one")));
        for (int id : FIVE_VOTERS)
            records.add(new NodeRegistered(
                    new Node(id, new Uuid(id, 1), new Uuid(id, 2), "", List.of(), NodeState.ACTIVE)));
        records.add(new TopicCreated(new Uuid(7, 1), "orders"));
        records.add(new PartitionCreated(
                new Uuid(7, 1), 0, new PartitionState(List.of(1, 3, 4), List.of(3, 4), List.of(), 3, 1, 1)));
        records.add(new TopicCreated(new Uuid(7, 2), "logs"));
        records.add(new PartitionCreated(new Uuid(7, 2), 0, PartitionState.ofReplicas(List.of(5))));
        return ClusterImage.EMPTY.after(records, index);
    }

    private static SurvivorReport voter(int node, long term, long index) {
        return new SurvivorReport(
                node,
                Generation.ORIGINAL,
                false,
                true,
                FIVE_VOTERS,
                List.of(new SurvivingMetadata(0, new LoggedMetadata(term, image(index)), 0)));
    }

    private static SurvivorReport observer(int node, Generation generation, ClusterImage image) {
        return new SurvivorReport(
                node, generation, false, true, List.of(), List.of(SurvivingMetadata.committed(generation, image, 0)));
    }

    private static int chosenVoter(SurvivorReport... reports) throws CommandFailure {
        return RecoveryPlan.of(List.of(reports)).generation().voter();
    }

    private static String refusal(SurvivorReport... reports) {
        return String.valueOf(
                assertThrows(CommandFailure.class, () -> chosenVoter(reports)).getMessage());
    }

    @Test
    void logsAreComparedByTermAndThenByLength() throws CommandFailure {
        assertEquals(2, chosenVoter(voter(1, 3, 40), voter(2, 3, 41)));
        assertEquals(2, chosenVoter(voter(1, 3, 45), voter(2, 4, 41)));
        assertEquals(1, chosenVoter(voter(1, 3, 40), voter(2, 3, 40)));
    }

    @Test
    void aNodeThatIsNoVoterCountsIfItKnowsMore() throws CommandFailure {
        assertEquals(2, chosenVoter(voter(1, 3, 40), observer(2, Generation.ORIGINAL, image(41))));
        assertEquals(1, chosenVoter(voter(1, 3, 40), observer(2, Generation.ORIGINAL, image(39))));
    }

    /// Former voters have come back, and their logs are longer.
    @Test
    void aSecondRecoveryBuildsOnTheFirst() throws CommandFailure {
        var reports = List.of(
                voter(1, 9, 900), voter(2, 9, 900), voter(3, 9, 900), observer(4, new Generation(1, 5), image(7)));

        var plan = RecoveryPlan.of(reports);

        assertEquals(new Generation(2, 4), plan.generation());
        assertEquals(7, plan.last().index());
    }

    /// Node 1 began the first recovery and has worked alone, before node 2 got any metadata from it.
    @Test
    void aSecondRecoveryFromTheSameMetadataSkipsWhatTheFirstMayHaveUsed() throws CommandFailure {
        var survivor = voter(2, 3, 40);
        var first = RecoveryPlan.of(List.of(voter(1, 3, 40), survivor));
        var second = RecoveryPlan.of(
                List.of(new SurvivorReport(2, first.generation(), false, false, List.of(), survivor.metadata())));

        assertSkipsAgain(first, second, image -> image.properties().nextProducerId());
        assertSkipsAgain(first, second, image -> image.properties().nextNodeId());
        assertSkipsAgain(first, second, image -> logs(image).leaderEpoch());
        assertSkipsAgain(first, second, image -> logs(image).partitionEpoch());
    }

    private static PartitionState logs(ClusterImage image) {
        return image.topic("logs").orElseThrow().partitions().getFirst();
    }

    private static void assertSkipsAgain(RecoveryPlan first, RecoveryPlan second, ToLongFunction<ClusterImage> next) {
        long gap = next.applyAsLong(second.recovered()) - next.applyAsLong(first.recovered());
        assertTrue(gap >= 100, "the gap is " + gap);
    }

    @Test
    void itIsRefusedWhileThereCanBeAQuorum() {
        assertTrue(refusal(voter(1, 3, 40), voter(2, 3, 40), voter(3, 3, 40)).contains("has a majority"));
        var connected = new SurvivorReport(2, Generation.ORIGINAL, true, true, List.of(), List.of());
        assertTrue(refusal(voter(1, 3, 40), connected).contains("node 2 is in contact with a working metadata quorum"));
    }

    @Test
    void aFormerVoterMakesNoMajorityWithTheVotersOfItsOldLog() throws CommandFailure {
        var current = new SurvivorReport(
                3,
                Generation.ORIGINAL,
                false,
                true,
                List.of(3, 4, 5),
                voter(3, 4, 50).metadata());
        assertEquals(3, chosenVoter(voter(1, 3, 40), voter(2, 3, 40), current));
    }

    @Test
    void itIsRefusedWithoutMetadata() {
        assertTrue(refusal(observer(2, Generation.ORIGINAL, ClusterImage.EMPTY)).contains("from a backup"));
    }

    @Test
    void itSaysWhatMayBeLost() throws CommandFailure {
        var plan = RecoveryPlan.of(List.of(voter(1, 3, 40), voter(2, 3, 40)));

        assertEquals(
                List.of(
                        new RecoveryPlan.OfflinePartition("logs", 0, List.of(5), List.of()),
                        new RecoveryPlan.OfflinePartition("orders", 0, List.of(3, 4), List.of(1))),
                plan.offline());
        assertEquals(
                List.of(
                        "millrace topic recover-partition --all",
                        "millrace node remove 3",
                        "millrace node remove 4",
                        "millrace node remove 5"),
                plan.nextCommands());
        assertTrue(new PlanText(plan).lines().contains("      orders-0: the latest records; older ones are on node 1"));
    }
}
