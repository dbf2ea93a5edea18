package io.millrace.queue.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.append.WithheldRecords;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.replica.validation.BatchValidator;
import io.millrace.replica.validation.RecordScannerPool;
import io.millrace.wire.record.KafkaBatchCompressor;
import io.millrace.wire.record.KafkaBatchDecompressor;
import io.millrace.wire.record.KafkaBatchFilter;
import io.millrace.wire.record.KafkaRecordReader;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class DelayedRecordSelectionTest {

    private static final int MB = 1_000_000;

    private final MemoryAccount memory = new MemoryAccount(100 * MB);

    private BatchValidator.Result select(long delayMs, int records, int valueBytes) {
        var reader = new KafkaRecordReader(Integer.MAX_VALUE);
        var scanners = new RecordScannerPool(KafkaBatchDecompressor::new);
        var codecs = new BatchCodecs(reader, new KafkaBatchCompressor(reader), new KafkaBatchFilter(reader), scanners);
        var builder = new BatchBuilder();
        for (int i = 0; i < records; i++) builder.add(LogRecord.of(5, null, ByteBuffer.allocate(valueBytes)));
        var batch = new BatchValidator.Valid(new RecordBatch(builder.build(), 0), WithheldRecords.NONE);
        long before = memory.workBytes();
        var result = DelayedRecordSelection.select(batch, codecs, delayMs, 5, memory);
        assertEquals(before, memory.workBytes());
        return result;
    }

    private static void assertTooLarge(BatchValidator.Result result) {
        assertEquals(
                Errors.MESSAGE_TOO_LARGE,
                assertInstanceOf(BatchValidator.Invalid.class, result).refusal().code());
    }

    @Test
    void theDelayedRecordsOfABatchMayTakeAboutAQuarterOfTheHeap() {
        assertInstanceOf(BatchValidator.Valid.class, select(60_000, 2, 13 * MB));
        assertInstanceOf(BatchValidator.Valid.class, select(0, 2, 13 * MB + 1));
        assertTooLarge(select(60_000, 2, 13 * MB + 1));
    }

    @Test
    void emptyRecordsCountTooIfTheyAreDelayed() {
        assertInstanceOf(BatchValidator.Valid.class, select(60_000, 100_000, 0));
        assertInstanceOf(BatchValidator.Valid.class, select(0, 100_001, 0));
        assertTooLarge(select(60_000, 100_001, 0));
    }

    @Test
    void aLargeBatchIsSentAgainWhileOthersHaveTheMemory() {
        memory.newReservation(MemoryAccount.Purpose.REQUEST).resize(memory.availableBytes());
        assertInstanceOf(BatchValidator.Undecided.class, select(60_000, 2, MB));
        assertInstanceOf(BatchValidator.Valid.class, select(60_000, 2, 100));
    }
}
