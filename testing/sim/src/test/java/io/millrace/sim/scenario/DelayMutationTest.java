package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.ReturnConstant;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations that the simulation must detect while clients write delayed records.
@Tag("nightly")
@Tag("mutations")
class DelayMutationTest {

    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "store the records of a batch again when the producer repeats it",
                        "D1",
                        "coordinator.delay.SourceBatches",
                        "add",
                        new ReturnValue(true)),
                new Mutation(
                        "forget which records were delivered",
                        "D1 L4",
                        "coordinator.delay.ChunkIndex",
                        "remove",
                        new ReturnValue(false)),
                new Mutation(
                        "deliver records in another batch when the outcome of the first is unknown",
                        "D1",
                        "queue.delay.DueBatchWriter",
                        "outcome",
                        new ReturnConstant("UNKNOWN_PRODUCER")),
                new Mutation(
                        "do not repeat batches that could not be written",
                        "L4",
                        "queue.delay.DueBatchWriter",
                        "outcome",
                        new ReturnConstant("DONE")));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.DELAYS, mutation);
    }
}
