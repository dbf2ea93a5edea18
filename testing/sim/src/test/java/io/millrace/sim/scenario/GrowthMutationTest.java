package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations of the balancing that the simulation of a growing cluster must detect.
@Tag("nightly")
@Tag("mutations")
class GrowthMutationTest {

    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "ignore that a partition has too few copies",
                        "L3",
                        "metadata.balance.MissingCopies",
                        "lacksCopies",
                        new ReturnValue(false)),
                new Mutation(
                        "refuse every move because its partition has changed",
                        "L3",
                        "metadata.controller.BalancingMoves",
                        "isCurrent",
                        new ReturnValue(false)),
                new Mutation(
                        "do not balance when this node becomes the controller",
                        "L3",
                        "quorum.QuorumPeers",
                        "startBalancer",
                        new EmptyBody()));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void aGrowingClusterDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.GROWTH, mutation);
    }
}
