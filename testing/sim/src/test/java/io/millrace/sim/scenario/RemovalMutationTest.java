package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.RemoveCall;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations that the simulation must detect while nodes are cordoned, replaced and removed.
@Tag("nightly")
@Tag("mutations")
class RemovalMutationTest {

    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "do not move the replicas of a node that is emptied",
                        "L4",
                        "metadata.balance.EmptiedNodes",
                        "next",
                        new EmptyBody()),
                new Mutation(
                        "place new replicas on cordoned nodes",
                        "M8",
                        "metadata.placement.NodeSettings",
                        "isCordoned",
                        new ReturnValue(false)),
                new Mutation(
                        "remove a running node that still has replicas",
                        "L3 L4 R1 R7 R9",
                        "metadata.controller.NodeRemoval",
                        "removeRunning",
                        new RemoveCall("count")),
                new Mutation(
                        "let a node that is emptied vote for ever",
                        "L4",
                        "metadata.controller.VoterSelection",
                        "isCandidate",
                        new ReturnValue(true)));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.REMOVALS, mutation);
    }
}
