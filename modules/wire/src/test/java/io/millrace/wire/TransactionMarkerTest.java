package io.millrace.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares our transaction markers with those of Apache Kafka's own classes.
class TransactionMarkerTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMarkerEqualsKafkasByteForByte(boolean isCommit) {
        var type = isCommit ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        var theirs = MemoryRecords.withEndTransactionMarker(
                77, 123_456L, 5, 9, (short) 3, new EndTransactionMarker(type, 12));
        var marker = new TransactionMarker(isCommit, 12);
        var ours = marker.toBatch(9, (short) 3, 123_456L);
        ours.setBaseOffsetAndEpoch(77, 5);

        assertEquals(theirs.buffer(), ours.bytes());
        assertEquals(marker, TransactionMarker.parse(new RecordBatch(theirs.buffer(), 0)));
    }

    @ParameterizedTest
    @ValueSource(ints = {61, 65, 70, 74, 80})
    void malformedContentIsNoMarker(int at) {
        var bytes = new TransactionMarker(true, 12).toBatch(9, (short) 3, 1).bytes();
        for (int value = 0; value < 256; value++) {
            if (at < bytes.limit()) bytes.put(at, (byte) value);
            TransactionMarker.parse(new RecordBatch(bytes, 0)); // whatever it says, it does not throw
        }
        assertNull(TransactionMarker.parse(new RecordBatch(new RecordBatch(bytes, 0).withoutRecords(), 0)));
        var data = new BatchBuilder().add(LogRecord.of(1, null, null)).transactional();
        assertNull(TransactionMarker.parse(new RecordBatch(data.build(), 0)));
    }
}
