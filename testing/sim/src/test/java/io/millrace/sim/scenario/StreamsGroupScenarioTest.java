package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A streams group processes the records of a simulated cluster, while nodes and members fail.
@Tag("full")
class StreamsGroupScenarioTest {

    private static final int DEFAULT_SEEDS = 6;

    @Test
    @Tag("seeds")
    void everyInvariantHoldsForStreamsGroups() {
        Scenario.STREAMS.runSeeds(DEFAULT_SEEDS);
    }

    static List<Mutation> mutations() {
        return List.of(new Mutation(
                "hand out a task that another member still runs",
                "G1",
                "coordinator.group.streams.TaskReconciliationRules",
                "isFree",
                new ReturnValue(true)));
    }

    @Tag("nightly")
    @Tag("mutations")
    @ParameterizedTest
    @MethodSource("mutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.STREAMS, mutation);
    }
}
