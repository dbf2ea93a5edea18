package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.CallInstead;
import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import io.millrace.sim.scenario.Mutation.Operator.SetParameter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations that the simulation must detect while share groups process records.
@Tag("nightly")
@Tag("mutations")
class ShareGroupMutationTest {

    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "deliver records that another member has",
                        "S1",
                        "coordinator.delivery.RecordRuns",
                        "set",
                        new EmptyBody()),
                new Mutation(
                        "accept acknowledgements of records that another member has",
                        "S1",
                        "coordinator.delivery.InFlightRecords",
                        "mayAcknowledge",
                        new ReturnValue(true)),
                new Mutation(
                        "move the start offset past records that are not final",
                        "S2 S3",
                        "coordinator.delivery.RecordRuns",
                        "start",
                        new CallInstead("firstNew")),
                new Mutation(
                        "deliver a record without limit",
                        "S2",
                        "coordinator.delivery.DeliveryLimits",
                        "maxDeliveries",
                        new ReturnValue(1_000)),
                new Mutation(
                        "store the start offset, but not the records after it",
                        "S1 S3",
                        "coordinator.delivery.UnstoredChanges",
                        "onFinished",
                        new EmptyBody()),
                new Mutation(
                        "never take records back from members",
                        "S1 L4",
                        "coordinator.delivery.InFlightRecords",
                        "release",
                        new EmptyBody()),
                new Mutation(
                        "begin with the first record after every reset",
                        "S2",
                        "queue.sharestate.RemoteShareStateStore",
                        "reset",
                        new SetParameter(2, 0)),
                new Mutation(
                        "confirm acknowledgements before they are replicated",
                        "S3",
                        "replica.host.StateMachineHost",
                        "logEndOffset",
                        new ReturnValue(0)));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.SHARES, mutation);
    }
}
