package io.millrace.sim.scenario;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.sim.scenario.Mutation.Operator.EmptyBody;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MutationCheckTest {

    private static final Mutation MUTATION = new Mutation("a bug", "R1", "log.Log", "flush", new EmptyBody(), 5);

    private static void check(long detectingSeed, Duration searchTime) {
        MutationCheck.assertDetected(seed -> seed == detectingSeed ? "R1: a lost record" : "", MUTATION, searchTime);
    }

    @Test
    void theSeedOfTheMutationPasses() {
        assertDoesNotThrow(() -> check(5, Duration.ZERO));
    }

    @Test
    void anOutdatedSeedFailsWithTheNewSeed() {
        var failure = assertThrows(AssertionError.class, () -> check(17, Duration.ofMinutes(1)));
        assertTrue(failure.toString().contains("use seed 17"), failure::toString);
    }

    @Test
    void theSearchEndsInTime() {
        var failure = assertThrows(AssertionError.class, () -> check(-1, Duration.ZERO));
        assertTrue(failure.toString().contains("nor do the seeds 1 to 1,"), failure::toString);
    }
}
