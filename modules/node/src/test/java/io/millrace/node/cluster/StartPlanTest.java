package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ReplicaCommand.DisputedEpoch;
import io.millrace.metadata.command.ReplicaCommand.ReportLostReplicas;
import io.millrace.metadata.command.ReplicaCommand.RequestComparison;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.history.Forks;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Fork;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ClusterCreated;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReplicaMove;
import io.millrace.model.PartitionId;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// The reports and refusals of a start. The scenario `rollbacks` checks what becomes of the records.
class StartPlanTest {

    private static final PartitionId ORDERS = new PartitionId(new Uuid(1, 1), 0);
    private static final Uuid INCARNATION = new Uuid(2, 2);
    private static final StartPlan.Step SET_ASIDE = new StartPlan.SetAsideAllBut(Set.of());

    /// Node 1 is the only voter, and node 2 has the partition.
    private final ClusterImage released = next(
            ClusterImage.EMPTY,
            new ClusterCreated("c"),
            new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.LARGE_CLUSTERS.number()),
            new NodeRegistered(new Node(1, INCARNATION, INCARNATION, "", List.of(), NodeState.ACTIVE)),
            new VotersChanged(List.of(1)),
            new TopicCreated(ORDERS.topicId(), "orders"),
            new PartitionCreated(ORDERS.topicId(), 0, on(2)));

    private final ClusterImage recorded = next(
            released,
            new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.NEWEST.number()),
            Forks.first(released, 0));

    @Test
    void aMovedReplicaIsDeletedOnlyIfTheHistoryShowsThatNothingIsLost() {
        assertEquals(List.of(), steps(2, recorded, with(recorded, on(1))));
        assertEquals(List.of(SET_ASIDE), steps(2, recorded, with(restarted(recorded), on(1))));
        assertEquals(List.of(SET_ASIDE), steps(2, ClusterImage.EMPTY, with(recorded, on(1))));
        assertEquals(List.of(SET_ASIDE), steps(2, released, with(released, on(1))));
    }

    @Test
    void withoutForksASkipMeansALossOnlyToANodeThatLosesAReplica() {
        assertTrue(steps(2, released, with(released, on(1).inEpoch(100))).contains(new StartPlan.DeleteLostMetadata()));
        assertFalse(
                steps(2, released, with(released, on(2).inEpoch(100))).contains(new StartPlan.DeleteLostMetadata()));
    }

    @Test
    void forgottenEpochsAndIdsAreReportedBeforeTheEvidenceIsDeleted() {
        var steps = steps(2, with(recorded, on(2).inEpoch(500)), restarted(recorded));

        assertEquals(
                List.of(
                        new StartPlan.Report(new RequestComparison(List.of(new DisputedEpoch(ORDERS, 500)))),
                        new StartPlan.Report(new StoreCommand.SkipIds(2, 0, 0)),
                        new StartPlan.DeleteLostMetadata()),
                steps.subList(2, 5));
    }

    @Test
    void aMoveFromAVoterThatHasElectedItselfDoesNotGoOnEmpty() {
        var moving = new PartitionState(
                List.of(1, 2), List.of(), List.of(1), -1, 9, 9, new ReplicaMove(List.of(1), List.of()));

        assertEquals(
                List.of(new StartPlan.Report(new ReportLostReplicas(1, INCARNATION, List.of(ORDERS))), SET_ASIDE),
                steps(1, restarted(recorded), with(recorded, moving)).subList(0, 2));
    }

    @Test
    void aControllerFromBeforeTheVotersJoinedIsRefused() {
        var grown = next(recorded, new VotersChanged(List.of(1, 3, 4)));

        assertEquals(
                List.of(new StartPlan.Refuse(
                        "the controller has a disk from before the voters [3, 4] joined: start them first")),
                steps(2, grown, restarted(recorded)));
    }

    private static List<StartPlan.Step> steps(int node, ClusterImage stored, ClusterImage current) {
        return new StartPlan(node, INCARNATION, stored, false, current).steps(List.of(), List.of());
    }

    private static PartitionState on(int node) {
        return PartitionState.ofReplicas(List.of(node));
    }

    private static ClusterImage with(ClusterImage image, PartitionState state) {
        return next(image, new PartitionChanged(ORDERS.topicId(), 0, state));
    }

    private static ClusterImage restarted(ClusterImage image) {
        return image.after(Forks.afterOutage(image, Fork.Cause.RESTART, 1, 1_000), image.index() + 1);
    }

    private static ClusterImage next(ClusterImage image, MetadataRecord... records) {
        return image.after(List.of(records), image.index() + 1);
    }
}
