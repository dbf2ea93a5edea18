package io.millrace.sim.workload;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class ReadCommittedFilterTest {

    private static final long ANNA = 7;
    private static final long BELA = 8;

    private static AbortedTransaction aborted(long producer, long firstOffset) {
        return new AbortedTransaction().setProducerId(producer).setFirstOffset(firstOffset);
    }

    private static RecordBatch record(long offset, long producer) {
        var value = new SimpleRecord(new byte[] {1});
        return only(
                MemoryRecords.withTransactionalRecords(offset, Compression.NONE, producer, (short) 0, 0, -1, value));
    }

    private static RecordBatch marker(long offset, long producer, ControlRecordType end) {
        return only(MemoryRecords.withEndTransactionMarker(
                offset, 0, -1, producer, (short) 0, new EndTransactionMarker(end, 0)));
    }

    private static RecordBatch only(MemoryRecords records) {
        return records.batches().iterator().next();
    }

    @Test
    void recordsAfterTheAbortMarkerAreVisible() {
        var committed = new ReadCommittedFilter(List.of(aborted(ANNA, 0)));
        assertFalse(committed.isVisible(record(0, ANNA)));
        assertTrue(committed.isVisible(record(1, BELA)));
        assertFalse(committed.isVisible(marker(2, ANNA, ControlRecordType.ABORT)));
        assertTrue(committed.isVisible(record(3, ANNA)));
    }

    @Test
    void recordsBeforeAnAbortedTransactionAreVisible() {
        var committed = new ReadCommittedFilter(List.of(aborted(ANNA, 4), aborted(BELA, 0)));
        assertTrue(committed.isVisible(record(0, ANNA)));
        assertFalse(committed.isVisible(record(1, BELA)));
        assertFalse(committed.isVisible(marker(2, ANNA, ControlRecordType.COMMIT)));
        assertFalse(committed.isVisible(record(4, ANNA)));
    }

    @Test
    void aReadThatStartsInsideAnAbortedTransactionSkipsTheRest() {
        var committed = new ReadCommittedFilter(List.of(aborted(ANNA, 0)));
        assertFalse(committed.isVisible(record(9, ANNA)));
    }
}
