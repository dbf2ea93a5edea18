package io.millrace.sim.scenario;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutations name classes and methods in strings, and run only in the nightly tier. This test notices a rename at once.
class MutationTargetsTest {

    static Stream<Mutation> all() {
        return Stream.of(
                        MutationTest.crashMutations(),
                        MutationTest.retryMutations(),
                        MutationTest.compactionMutations(),
                        MutationTest.replicationMutations(),
                        ClusterMutationTest.clusterMutations(),
                        ClusterMutationTest.transactionMutations(),
                        ClusterMutationTest.groupMutations(),
                        DelayMutationTest.mutations(),
                        DiskMutationTest.diskMutations(),
                        ExpiryMutationTest.mutations(),
                        GrowthMutationTest.mutations(),
                        LinkMutationTest.mutations(),
                        QueueMutationTest.mutations(),
                        ReaderScenarioTest.mutations(),
                        ReassignmentMutationTest.reassignmentMutations(),
                        RemovalMutationTest.mutations(),
                        RestoreMutationTest.mutations(),
                        RollbackMutationTest.mutations(),
                        ShareGroupMutationTest.mutations(),
                        SicknessMutationTest.mutations(),
                        ZonesMutationTest.mutations(),
                        SplitScenarioTest.mutations(),
                        StreamsGroupScenarioTest.mutations(),
                        TieringMutationTest.mutations())
                .flatMap(List::stream);
    }

    @ParameterizedTest
    @MethodSource("all")
    void theMutationChangesItsClass(Mutation mutation) throws IOException {
        var name = "/" + mutation.className().replace('.', '/') + ".class";
        try (var in = Objects.requireNonNull(Mutation.class.getResourceAsStream(name), name)) {
            var bytes = in.readAllBytes();
            assertFalse(Arrays.equals(bytes, mutation.mutate(bytes)));
        }
    }
}
