package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations that the simulation must detect while nodes and racks are lost.
@Tag("nightly")
@Tag("mutations")
class ZonesMutationTest {

    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "choose voters without regard to racks",
                        "Z2",
                        "metadata.controller.TargetVoters",
                        "countInRack",
                        new EmptyBody()),
                new Mutation(
                        "leave replicas in one rack", "Z2", "metadata.balance.RackSpread", "next", new EmptyBody()),
                new Mutation(
                        "promise to survive any rack",
                        "Z1 A1",
                        "metadata.tolerance.FaultTolerance",
                        "survivesRack",
                        new ReturnValue(true)));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.ZONES, mutation);
    }
}
