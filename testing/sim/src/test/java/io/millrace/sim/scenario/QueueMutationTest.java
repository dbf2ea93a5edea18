package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations that the simulation must detect while naive workers process a queue.
@Tag("nightly")
@Tag("mutations")
class QueueMutationTest {
    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "let locks end with their leader",
                        "Q6",
                        "coordinator.sharestate.RecordLock",
                        "remainingMs",
                        new EmptyBody()),
                new Mutation(
                        "confirm that a dead letter is accepted",
                        "Q7",
                        "coordinator.delivery.InFlightRecords",
                        "isTooLateToAccept",
                        new EmptyBody()),
                new Mutation(
                        "deliver all records of a key at once",
                        "Q2",
                        "queue.delivery.DeliveryHeaders",
                        "keyHash",
                        new EmptyBody()),
                new Mutation("ignore priorities", "Q5", "queue.delivery.DeliveryHeaders", "priority", new EmptyBody()),
                new Mutation(
                        "never wake a fetch that waits",
                        "Q1 Q3",
                        "queue.delivery.WaitingFetches",
                        "notifyFirst",
                        new EmptyBody()),
                new Mutation(
                        "retry without a pause", "Q4", "coordinator.delivery.RetryBackoff", "pauseMs", new EmptyBody()),
                new Mutation(
                        "begin with new records",
                        "Q3",
                        "queue.delivery.DeliverySettings",
                        "beginsWithFirstRecord",
                        new EmptyBody()));
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void theSimulationDetects(Mutation mutation) throws ReflectiveOperationException {
        MutationCheck.assertDetected(Scenario.QUEUES, mutation);
    }
}
