package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that the simulation in which partitions move detects defects in that; see [ClusterMutationTest].
@Tag("nightly")
@Tag("mutations")
class ReassignmentMutationTest {

    static List<Mutation> reassignmentMutations() {
        return List.of(
                new Mutation(
                        "remove the old replicas before the new ones are in sync",
                        "L3 L4 R7 R9",
                        "metadata.controller.ReassignmentRules",
                        "isComplete",
                        new ReturnValue(true)),
                new Mutation(
                        "remove the old replicas although too few others are in sync",
                        "L3 L4",
                        "metadata.controller.ReassignmentRules",
                        "count",
                        new ReturnValue(9)),
                new Mutation(
                        "never complete a reassignment",
                        "L4",
                        "metadata.controller.ReassignmentRules",
                        "isComplete",
                        new ReturnValue(false)),
                new Mutation(
                        "lose the reassignment when the partition is written to the metadata log",
                        "L4",
                        "metadata.image.ReplicaMove",
                        "isInProgress",
                        new ReturnValue(false)));
    }

    @ParameterizedTest
    @MethodSource("reassignmentMutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.REASSIGNMENTS, mutation);
    }
}
