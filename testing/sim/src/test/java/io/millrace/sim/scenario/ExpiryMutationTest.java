package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations that the simulation must detect while everything expires within seconds.
@Tag("nightly")
@Tag("mutations")
class ExpiryMutationTest {

    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "copy on although the leader has purged what the replica lacks",
                        "R18 L3 L4 G3",
                        "model.PurgePoint",
                        "hasOvertaken",
                        new ReturnValue(false)),
                new Mutation(
                        "never delete expired delegation tokens",
                        "L4",
                        "broker.security.ExpiredTokenDeletion",
                        "check",
                        new EmptyBody()));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.EXPIRY, mutation);
    }
}
