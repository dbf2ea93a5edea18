package io.millrace.client.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.model.record.OneTimeProducers;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecognizedBatchesTest {

    private static final long HEAP_BYTES = 1 << 30;

    /// Writes a batch each time until the limit is reached. Returns how many there were.
    private static int fill(RecognizedBatches batches, int nodes, long nowNs) {
        for (int count = 0; ; count++) {
            try {
                batches.add(1, nodes, nowNs);
            } catch (ClientException e) {
                assertEquals(new Failure.TooManyKeys(), e.failure());
                return count;
            }
        }
    }

    @Test
    void partitionsNeedAnEighthOfTheHeapAtMost() {
        var batches = new RecognizedBatches(HEAP_BYTES, 0);
        int most = (int) (HEAP_BYTES / 8 / 300);
        int count = fill(batches, 1, 0);
        assertTrue(count > most / 3, "at once: " + count);
        long stepNs = TimeUnit.SECONDS.toNanos(10);
        for (long nowNs = stepNs; nowNs <= OneTimeProducers.EXPIRATION.toNanos(); nowNs += stepNs)
            count += fill(batches, 1, nowNs);
        assertTrue(count > most / 2 && count <= most, "of %d: %d".formatted(most, count));
    }

    @Test
    void theNodesOfAClusterShareTheMemory() {
        int alone = fill(new RecognizedBatches(HEAP_BYTES, 0), 1, 0);
        int oneOfThree = fill(new RecognizedBatches(HEAP_BYTES, 0), 3, 0);
        assertEquals(alone / 3.0, oneOfThree, 1);
    }

    @Test
    void aRequestWithManyPartitionsCountsForAll() throws ClientException {
        var batches = new RecognizedBatches(HEAP_BYTES, 0);
        batches.add(1_000_000, 1, 0);
        assertThrows(ClientException.class, () -> batches.add(1, 1, 0));
    }
}
