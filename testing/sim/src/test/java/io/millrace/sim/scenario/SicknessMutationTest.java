package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import io.millrace.sim.scenario.Mutation.Operator.SetParameter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations that the simulation must detect while a node is sick.
@Tag("nightly")
@Tag("mutations")
class SicknessMutationTest {

    static List<Mutation> mutations() {
        return List.of(
                new Mutation("demote nobody", "A1 A2", "quorum.NodeLivenessMonitor", "applyDemotions", new EmptyBody()),
                new Mutation(
                        "hold requests while the node is cut off",
                        "A1",
                        "quorum.HealthMonitor",
                        "isCutOff",
                        new ReturnValue(false)),
                new Mutation(
                        "keep a demoted node out of an ISR that needs it",
                        "A1",
                        "metadata.image.Node",
                        "mayJoinIsr",
                        new SetParameter(0, 1)),
                new Mutation(
                        "take a distant follower for sick",
                        "A4",
                        "metadata.health.Complaints",
                        "minWaitMs",
                        new ReturnValue(20)),
                new Mutation(
                        "never end a probation",
                        "A5",
                        "metadata.health.ErraticLinks",
                        "pointTo",
                        new ReturnValue(true)));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.SICKNESS, mutation);
    }
}
