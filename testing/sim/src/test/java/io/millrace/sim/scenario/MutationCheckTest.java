package io.millrace.sim.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MutationCheckTest {

    private static final Mutation MUTATION = new Mutation("a bug", "R1", "log.Log", "flush", new EmptyBody());

    private final List<Long> triedSeeds = new ArrayList<>();

    private String run(long seed) {
        triedSeeds.add(seed);
        return seed == 1 ? "" : seed == 2 ? "L3: no progress" : "R1: a lost record";
    }

    @Test
    void theSearchStopsAtTheFirstDetection() {
        assertEquals(3, MutationCheck.firstDetectingSeed(this::run, MUTATION, 10));
        assertEquals(List.of(1L, 2L, 3L), triedSeeds);
    }

    @Test
    void otherViolationsAndLaterSeedsDoNotCount() {
        var failure =
                assertThrows(AssertionError.class, () -> MutationCheck.firstDetectingSeed(this::run, MUTATION, 2));
        assertEquals("a bug: the seeds 1 to 2 violate [L3] instead of R1", failure.getMessage());
    }

    @Test
    void aMutationAppliesOnlyToItsOwnRuns() throws ReflectiveOperationException {
        var harmful = MutationTest.crashMutations().getFirst();
        var harmless = SicknessMutationTest.mutations().getFirst();
        var loader = new MutatingClassLoader(List.of(harmful, harmless));

        long seed = MutationCheck.firstDetectingSeed(loader.seeds(Scenario.CRASHES, harmful), harmful, 1_000);

        assertEquals("", loader.seeds(Scenario.CRASHES, harmless).apply(seed));
    }
}
