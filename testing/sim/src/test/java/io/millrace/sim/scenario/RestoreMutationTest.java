package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations that the simulation of restores must detect.
@Tag("nightly")
@Tag("mutations")
class RestoreMutationTest {

    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "sweep the records of another history",
                        "O10",
                        "tiering.lead.Inventory",
                        "hasRecordsOf",
                        new ReturnValue(true)),
                new Mutation(
                        "sweep although objects are missing",
                        "O10",
                        "tiering.lead.Inventory",
                        "isComplete",
                        new ReturnValue(true)),
                new Mutation(
                        "forget what a restore has left over",
                        "O10 L3",
                        "tiering.garbage.Adoption",
                        "excludes",
                        new EmptyBody()),
                new Mutation(
                        "restore without checking the objects",
                        "O11",
                        "tiering.restore.IntactLogSearch",
                        "isComplete",
                        new ReturnValue(true)),
                new Mutation(
                        "give up offsets without saying so",
                        "O10",
                        "tiering.lead.Repair",
                        "lostOffsets",
                        new EmptyBody()));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.RESTORES, mutation);
    }
}
