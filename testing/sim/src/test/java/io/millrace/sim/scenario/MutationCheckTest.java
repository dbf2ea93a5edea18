package io.millrace.sim.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
    void theSeedThatLastDetectedAMutationIsTriedFirst(@TempDir Path folder) {
        var file = folder.resolve("seeds.txt");
        MutationCheck.detectingSeed(Scenario.DAYS, MUTATION, this::run, new DetectingSeeds(file, Set.of("a bug")));
        triedSeeds.clear();

        assertEquals(
                3,
                MutationCheck.detectingSeed(
                        Scenario.DAYS, MUTATION, this::run, new DetectingSeeds(file, Set.of("a bug"))));
        assertEquals(List.of(3L), triedSeeds);
    }

    @Test
    void aSeedThatMissesIsReplacedAndOtherMutationsKeepTheirSeeds(@TempDir Path folder) throws IOException {
        var file = Files.writeString(
                folder.resolve("seeds.txt"), "2 DAYS a bug\n7 DAYS another bug\n8 LINKS a bug\n9 DAYS a removed bug\n");
        var seeds = new DetectingSeeds(file, Set.of("a bug", "another bug"));

        assertEquals(3, MutationCheck.detectingSeed(Scenario.DAYS, MUTATION, this::run, seeds));

        assertEquals(List.of(2L, 1L, 2L, 3L), triedSeeds);
        assertEquals(
                List.of("3 DAYS a bug", "7 DAYS another bug", "8 LINKS a bug"),
                Files.readAllLines(file).stream().skip(1).map(String::strip).toList());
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
