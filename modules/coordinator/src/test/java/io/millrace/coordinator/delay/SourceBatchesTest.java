package io.millrace.coordinator.delay;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import org.junit.jupiter.api.Test;

class SourceBatchesTest {

    private final SourceBatches batches = new SourceBatches();

    private boolean add(int epoch, int sequence) {
        return batches.add(new SourceBatch(6, (short) epoch, sequence, false, 0));
    }

    @Test
    void batchThatArrivesAgainAfterManyOthersIsRecognized() {
        for (int sequence = 0; sequence < 100; sequence += 5) assertTrue(add(0, sequence));
        assertFalse(add(0, 0));
        assertFalse(add(0, 95));
        assertTrue(add(0, 100));
    }

    @Test
    void sequenceNumbersBeginAgain() {
        assertTrue(add(0, Integer.MAX_VALUE - 1));
        assertTrue(add(0, 2));
        assertFalse(add(0, Integer.MAX_VALUE - 1));
    }

    @Test
    void anotherEpochBeginsAnew() {
        assertTrue(add(0, 50));
        assertTrue(add(1, 0));
        assertFalse(add(0, 60));
    }
}
