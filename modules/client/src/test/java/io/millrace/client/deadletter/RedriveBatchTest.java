package io.millrace.client.deadletter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.record.LogRecord;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Test;

final class RedriveBatchTest {

    private final DeadLetterStates states = new DeadLetterStates(Map.of());
    private final RedriveBatch<Long> batch = new RedriveBatch<>(states, 1_000);

    private void read(long offset, boolean isSent) {
        states.next(0, new LogRecord(offset, 0, null, null, List.of()));
        if (!isSent) return;
        states.setDone(0, null);
        batch.add(offset, 1);
    }

    @Test
    void recordsAreTakenOnceWithTheirProgress() {
        read(0, true);
        read(1, true);
        assertEquals(new RedriveBatch.Commit<>(List.of(0L, 1L), Map.of(0, new OffsetAndMetadata(2, ""))), batch.take());
        assertEquals(new RedriveBatch.Nothing<Long>(), batch.take());
    }

    @Test
    void manyRecordsFillTheBatch() {
        for (int offset = 0; offset < 499; offset++) read(offset, true);
        assertFalse(batch.isFull());
        read(499, true);
        assertTrue(batch.isFull());
    }

    @Test
    void aLargeRecordFillsTheBatch() {
        batch.add(0L, 1_000);
        assertTrue(batch.isFull());
    }

    @Test
    void progressThatCannotBeStoredStopsTheRedrive() {
        for (int offset = 0; offset < 100_000; offset++) read(offset, offset % 2 == 0);
        assertEquals(new RedriveBatch.TooManyGaps<Long>(0, 1), batch.take());
    }
}
