package io.millrace.model.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.OffsetRange;
import io.millrace.model.Seeds;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecordOffsetsTest {

    private static final int RECORDS = 5;

    /// A batch with the offsets 100 to 104.
    private static RecordBatch batch() {
        var builder = new BatchBuilder();
        for (int i = 0; i < RECORDS; i++) builder.add(LogRecord.of(7, null, ByteBuffer.allocate(3)));
        var batch = new RecordBatch(builder.build(), 0);
        batch.setBaseOffsetAndEpoch(100, 1);
        return batch;
    }

    /// Where the offset of a record is: after its length, attributes and timestamp, which have one byte each.
    private static int offsetPosition(RecordBatch batch, int record) {
        int recordBytes = (batch.sizeBytes() - RecordBatch.HEADER_BYTES) / RECORDS;
        return RecordBatch.HEADER_BYTES + record * recordBytes + 3;
    }

    @Test
    void consecutiveOffsetsAreOneRun() throws MalformedRecords {
        var batch = batch();
        assertEquals(List.of(new OffsetRange(100, 105)), RecordOffsets.of(batch));
        int[] deltas = {1, 2, 4, 7, 8};
        batch.buffer().putInt(RecordBatch.LAST_OFFSET_DELTA_OFFSET, 9);
        for (int i = 0; i < RECORDS; i++) batch.buffer().put(offsetPosition(batch, i), (byte) (2 * deltas[i]));
        assertEquals(
                List.of(new OffsetRange(101, 103), new OffsetRange(104, 105), new OffsetRange(107, 109)),
                RecordOffsets.of(batch));
    }

    @Test
    void offsetsThatGoBackOrBeyondTheBatchAreRefused() {
        for (int delta : new int[] {0, 2, 5, 60}) {
            var batch = batch();
            batch.buffer().put(offsetPosition(batch, 3), (byte) (2 * delta));
            assertThrows(MalformedRecords.class, () -> RecordOffsets.of(batch), () -> "delta " + delta);
        }
        var batch = batch();
        batch.buffer().putInt(RecordBatch.RECORD_COUNT_OFFSET, RECORDS + 1);
        assertThrows(MalformedRecords.class, () -> RecordOffsets.of(batch));
    }

    @Test
    void damagedRecordsNeverCauseAnotherException() {
        long seed = Seeds.any();
        var random = new Random(seed);
        for (int i = 0; i < 20_000; i++) {
            var batch = batch();
            for (int changes = random.nextInt(4); changes >= 0; changes--) {
                int position = RecordBatch.HEADER_BYTES + random.nextInt(batch.sizeBytes() - RecordBatch.HEADER_BYTES);
                batch.buffer().put(position, (byte) random.nextInt());
            }
            try {
                for (var run : RecordOffsets.of(batch))
                    assertTrue(run.first() >= 100 && run.end() <= 105, () -> run + ", seed " + seed);
            } catch (MalformedRecords e) {
                assertFalse(String.valueOf(e.getMessage()).isEmpty());
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }
}
