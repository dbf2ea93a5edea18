package io.millrace.tiering.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Result;
import io.millrace.tiering.access.GenerationFence;
import org.junit.jupiter.api.Test;

class GenerationFenceTest {

    private final MemoryStore store = new MemoryStore();

    private Result<Boolean> isCurrent(String clusterId, int generation) {
        return new GenerationFence(store, generation)
                .isCurrent(clusterId, Runnable::run)
                .result()
                .value();
    }

    @Test
    void aRecoveryFencesAllEarlierQuorumsOfItsCluster() {
        assertEquals(Result.of(true), isCurrent("a", 0));
        assertEquals(Result.of(true), isCurrent("a", 2));
        assertEquals(Result.of(false), isCurrent("a", 0));
        assertEquals(Result.of(false), isCurrent("a", 1));
        assertEquals(Result.of(true), isCurrent("a", 2));
        assertEquals(Result.of(true), isCurrent("restored", 0));
    }
}
