package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.RemoveCall;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations that the simulation of restored disks must detect.
@Tag("nightly")
@Tag("mutations")
class RollbackMutationTest {

    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "leave producer ids and epochs as they are after an outage",
                        "H1 H2 M2",
                        "quorum.LocalController",
                        "fork",
                        new EmptyBody()),
                new Mutation(
                        "give a transactional id the next epoch after an outage",
                        "H1",
                        "metadata.history.RecordedHistory",
                        "firstProducerId",
                        new EmptyBody()),
                new Mutation(
                        "begin an added partition in epoch 0",
                        "H2 H3 H4",
                        "metadata.history.RecordedHistory",
                        "epochOfAddedPartition",
                        new EmptyBody()),
                new Mutation(
                        "take every restart for a loss",
                        "H5",
                        "metadata.image.Fork$Cause",
                        "isLossy",
                        new ReturnValue(true)),
                new Mutation(
                        "overlook lost metadata",
                        "H3 H4",
                        "node.cluster.StartPlan",
                        "isMetadataLost",
                        new ReturnValue(false)),
                new Mutation(
                        "set nothing aside", "H3 H4", "node.cluster.StartSteps", "setAsideAllBut", new EmptyBody()),
                new Mutation(
                        "keep the replicas of a voter that has elected itself",
                        "H3 H4",
                        "node.cluster.StartPlan",
                        "afterLoss",
                        new RemoveCall("isOnlyVoter")),
                new Mutation(
                        "let a lost retention delete records",
                        "H3",
                        "node.cluster.StartPlan",
                        "hasLostSettings",
                        new ReturnValue(false)),
                new Mutation(
                        "let the store replace the records of a voter that has elected itself",
                        "H3",
                        "node.cluster.StartPlan",
                        "hasOtherObjects",
                        new ReturnValue(false)),
                new Mutation(
                        "delete a replica that was moved before its log was compared",
                        "H3",
                        "replica.MovedReplicaDeletion",
                        "onAnswer",
                        new RemoveCall("keepsRecords")),
                new Mutation(
                        "serve with a controller from before the voters joined",
                        "H3 H4 H7",
                        "node.cluster.StartPlan",
                        "steps",
                        new RemoveCall("size")),
                new Mutation(
                        "keep lost metadata for the next start",
                        "H7",
                        "node.recovery.RecoveryFiles",
                        "deleteLost",
                        new EmptyBody()));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.ROLLBACKS, mutation);
    }
}
