package io.millrace.tiering.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.store.StoreResult;
import io.millrace.tiering.access.GenerationFence;
import org.junit.jupiter.api.Test;

class GenerationFenceTest {

    private final MemoryStore store = new MemoryStore();

    private StoreResult<Boolean> isCurrent(String clusterId, int generation) {
        return new GenerationFence(store, generation)
                .isCurrent(clusterId, Runnable::run)
                .value();
    }

    @Test
    void aRecoveryFencesAllEarlierQuorumsOfItsCluster() {
        assertEquals(StoreResult.of(true), isCurrent("a", 0));
        assertEquals(StoreResult.of(true), isCurrent("a", 2));
        assertEquals(StoreResult.of(false), isCurrent("a", 0));
        assertEquals(StoreResult.of(false), isCurrent("a", 1));
        assertEquals(StoreResult.of(true), isCurrent("a", 2));
        assertEquals(StoreResult.of(true), isCurrent("restored", 0));
    }
}
