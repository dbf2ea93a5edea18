package io.millrace.replica.append;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class LowestSequencesTest {

    private final LowestSequences beginnings = new LowestSequences();

    private static RecordBatch batch(long producer, int epoch, int sequence) {
        var builder = new BatchBuilder().producer(producer, (short) epoch, sequence);
        return new RecordBatch(
                builder.add(LogRecord.of(0, null, ByteBuffer.allocate(1))).build(), 0);
    }

    @Test
    void theLowestRefusedSequenceOfTheLatestEpochComesFirst() {
        assertTrue(beginnings.mayBeNext(batch(7, 1, 9)));
        beginnings.onRefused(batch(7, 1, 5));
        beginnings.onRefused(batch(7, 1, 3));
        beginnings.onRefused(batch(7, 1, 4));
        beginnings.onRefused(batch(7, 0, 1));
        assertTrue(beginnings.mayBeNext(batch(7, 1, 3)));
        assertFalse(beginnings.mayBeNext(batch(7, 1, 4)));
        assertTrue(beginnings.mayBeNext(batch(7, 2, 9)));
        beginnings.onRefused(batch(7, 2, 8));
        assertFalse(beginnings.mayBeNext(batch(7, 2, 9)));
        beginnings.remove(7);
        assertTrue(beginnings.mayBeNext(batch(7, 2, 9)));
    }

    @Test
    void theProducerRefusedLongestAgoIsRemovedFirst() {
        for (long producer = 0; producer <= LowestSequences.MAX_PRODUCERS; producer++)
            beginnings.onRefused(batch(producer, 0, 0));
        assertTrue(beginnings.mayBeNext(batch(0, 0, 1)));
        assertFalse(beginnings.mayBeNext(batch(1, 0, 1)));
    }
}
