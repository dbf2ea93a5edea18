package io.millrace.sim.scenario;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.sim.readers.ReaderSimulation;
import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import io.millrace.sim.scenario.Mutation.Operator.ReturnValue;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The habits of consumers, crossed with what can happen to a topic.
@Tag("full")
class ReaderScenarioTest {

    private static final int DEFAULT_SEEDS = 60;

    static List<Mutation> mutations() {
        return List.of(
                new Mutation(
                        "pause no fetch",
                        "N1",
                        "broker.fetch.PartitionFetch",
                        "isAtFirstRecord",
                        new ReturnValue(false)),
                new Mutation(
                        "wait for a commit for ever",
                        "N5",
                        "coordinator.group.split.UncommittedReadRules",
                        "timeOut",
                        new EmptyBody()),
                new Mutation(
                        "keep quiet when a waiting job exits",
                        "N5",
                        "broker.group.SplitWaitHistory",
                        "onAbandoned",
                        new EmptyBody()));
    }

    @Test
    @Tag("seeds")
    void everyReaderGetsTheRecordsOfAPlainTopic() {
        Scenario.READERS.runSeeds(DEFAULT_SEEDS);
    }

    @Test
    void aSlowReaderThatLooksUpTheEndWhileASplitIsOpenKeepsItsOrder() {
        assertDoesNotThrow(() -> new ReaderSimulation(4176, null).run());
    }

    @Test
    void aJobThatHasLeftAtASplitCatchesUpInItsNextRun() {
        assertDoesNotThrow(() -> new ReaderSimulation(312, null).run());
    }

    @Tag("nightly")
    @Tag("mutations")
    @ParameterizedTest
    @MethodSource("mutations")
    void theMutationIsDetected(Mutation mutation) throws Exception {
        MutationCheck.assertDetected(Scenario.READERS, mutation);
    }
}
