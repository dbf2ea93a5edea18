package io.millrace.queue.delay;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import org.junit.jupiter.api.Test;

class DelayedRecordSelectionTest {

    private static BatchValidator.Result select(long delayMs, long heapBytes) {
        var reader = new KafkaRecordReader(1 << 20);
        var scanners = new RecordScannerPool(KafkaBatchDecompressor::new);
        var codecs = new BatchCodecs(reader, new KafkaBatchCompressor(reader), new KafkaBatchFilter(reader), scanners);
        var record = LogRecord.of(5, null, ByteBuffer.allocate(500));
        var batch = new RecordBatch(new BatchBuilder().add(record).add(record).build(), 0);
        return DelayedRecordSelection.select(
                new BatchValidator.Valid(batch, WithheldRecords.NONE), codecs, delayMs, 5, heapBytes);
    }

    @Test
    void theDelayedRecordsOfABatchMayTakeAboutAQuarterOfTheHeap() {
        assertInstanceOf(BatchValidator.Valid.class, select(60_000, 3_847));
        assertInstanceOf(BatchValidator.Valid.class, select(0, 3_846));
        var refused = assertInstanceOf(BatchValidator.Invalid.class, select(60_000, 3_846));
        assertTrue(refused.toString().contains("MESSAGE_TOO_LARGE"), refused.toString());
    }
}
