package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.RemoveCall;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations that the cluster simulation has to detect when nodes have two disks.
@Tag("nightly")
@Tag("mutations")
class DiskMutationTest {

    static List<Mutation> diskMutations() {
        return List.of(
                new Mutation(
                        "do not report the replicas of a missing disk",
                        "L3 L4",
                        "log.directory.LogDirectories",
                        "isGone",
                        new ReturnValue(false)),
                new Mutation(
                        "do not record in which directory a partition is",
                        "R2 R9 L3 L4 M5",
                        "log.directory.PartitionCopies",
                        "assign",
                        new EmptyBody()),
                new Mutation(
                        "let lost replicas stay in the ISR",
                        "R1 R2 R9 L3 L4",
                        "metadata.controller.LostReplicas",
                        "report",
                        new RemoveCall("add")),
                new Mutation(
                        "replace a log by an incomplete copy",
                        "R2 R9 L3 L4",
                        "replica.LogCopy",
                        "hasAllWritten",
                        new ReturnValue(true)));
    }

    @ParameterizedTest
    @MethodSource("diskMutations")
    void diskSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.DISKS, mutation);
    }
}
