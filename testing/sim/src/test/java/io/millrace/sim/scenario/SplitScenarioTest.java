package io.millrace.sim.scenario;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A topic grows in key order under faults.
@Tag("full")
class SplitScenarioTest {

    private static final int DEFAULT_SEEDS = 100;

    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "give groups the children at once",
                        "N1",
                        "coordinator.group.state.SplitGate",
                        "applies",
                        new ReturnValue(false)),
                new Mutation(
                        "give queues the children at once",
                        "N1",
                        "queue.delivery.SplitWait",
                        "isWaiting",
                        new ReturnValue(false)),
                new Mutation(
                        "let groups begin children at their end",
                        "N2",
                        "coordinator.group.split.GrowthRules",
                        "startAtFirstRecords",
                        new EmptyBody()),
                new Mutation(
                        "acknowledge late batches in silence",
                        "N1",
                        "broker.split.SplitLeader",
                        "covers",
                        new ReturnValue(true)),
                new Mutation(
                        "leave idle producers alone",
                        "N4",
                        "broker.split.TopicUser",
                        "mustStayOpen",
                        new ReturnValue(true)));
    }

    @Test
    @Tag("seeds")
    void everyKeyStaysInOrder() {
        Scenario.SPLITS.runSeeds(DEFAULT_SEEDS);
    }

    @Tag("nightly")
    @Tag("mutations")
    @ParameterizedTest
    @MethodSource("mutations")
    void theMutationIsDetected(Mutation mutation) throws Exception {
        MutationCheck.assertDetected(Scenario.SPLITS, mutation);
    }
}
