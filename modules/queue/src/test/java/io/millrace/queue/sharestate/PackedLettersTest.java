package io.millrace.queue.sharestate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.wire.record.KafkaRecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class PackedLettersTest {

    private static LogRecord letter(int bytes) {
        return new LogRecord(0, 5, null, ByteBuffer.allocate(bytes), List.of(new LogRecord.Header("origin", null)));
    }

    @Test
    void aLargeDeadLetterWaitsCompressed() throws Exception {
        var packed = PackedLetters.packIfLarge(letter(5 << 20), 1 << 20, 64 << 20);

        assertTrue(packed.sizeBytes() < 1 << 20);
        var read = new ArrayList<LogRecord>();
        var batch = new RecordBatch(Objects.requireNonNull(PackedLetters.batchOf(packed)), 0);
        new KafkaRecordReader(64 << 20).read(batch, read::add);
        assertEquals(List.of(letter(5 << 20)), read);
    }

    @Test
    void aDeadLetterStaysAsItIsIfItIsSmallOrCouldNotBeDecompressed() {
        assertNull(PackedLetters.batchOf(PackedLetters.packIfLarge(letter(100), 10, 64 << 20)));
        assertNull(PackedLetters.batchOf(PackedLetters.packIfLarge(letter(5 << 20), 1 << 20, 5 << 20)));
    }
}
