package io.millrace.client.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

final class CommittedRecordsTest {

    private static final short EPOCH = 0;

    private static SimpleRecord record(String value) {
        return new SimpleRecord(value.getBytes(UTF_8));
    }

    private static MemoryRecords transactional(long offset, long producer, String value) {
        return MemoryRecords.withTransactionalRecords(offset, Compression.NONE, producer, EPOCH, 0, 0, record(value));
    }

    private static MemoryRecords end(long offset, long producer, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(offset, 0, 0, producer, EPOCH, new EndTransactionMarker(type, 0));
    }

    private static PartitionData data(MemoryRecords... batches) {
        int size = 0;
        for (var batch : batches) size += batch.sizeInBytes();
        var all = ByteBuffer.allocate(size);
        for (var batch : batches) all.put(batch.buffer().duplicate());
        return new PartitionData().setRecords(MemoryRecords.readableRecords(all.flip()));
    }

    private static List<Long> offsets(CommittedRecords records) {
        return records.messages().stream().map(StoredMessage::offset).toList();
    }

    @Test
    void messagesOfAbortedTransactionsAndControlRecordsAreLeftOut() {
        var data = data(
                        transactional(0, 7, "aborted"),
                        transactional(1, 8, "committed"),
                        end(2, 7, ControlRecordType.ABORT),
                        transactional(3, 7, "committed"),
                        end(4, 8, ControlRecordType.COMMIT),
                        end(5, 7, ControlRecordType.COMMIT))
                .setAbortedTransactions(
                        List.of(new AbortedTransaction().setProducerId(7).setFirstOffset(0)));
        var records = CommittedRecords.of(data, 0, 10);
        assertEquals(List.of(1L, 3L), offsets(records));
        assertEquals(6, records.nextOffset());
    }

    @Test
    void aCompressedBatchIsReadFromTheWantedOffsetUpToTheLimit() {
        var batch = MemoryRecords.withRecords(
                10, Compression.gzip().build(), record("a"), record("b"), record("c"), record("d"));
        var records = CommittedRecords.of(data(batch), 11, 2);
        assertEquals(List.of(11L, 12L), offsets(records));
        assertEquals(13, records.nextOffset());
    }

    @Test
    void damagedRecordsAreRefused() {
        var data = data(MemoryRecords.withRecords(Compression.NONE, record("a")));
        var bytes = ((MemoryRecords) data.records()).buffer();
        bytes.put(bytes.limit() - 2, (byte) 'b');
        assertThrows(CorruptRecordException.class, () -> CommittedRecords.of(data, 0, 10));
    }
}
