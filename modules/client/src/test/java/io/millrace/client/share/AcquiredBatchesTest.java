package io.millrace.client.share;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.StringJoiner;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class AcquiredBatchesTest {

    private static final PartitionId PARTITION = new PartitionId(new Uuid(1, 1), 0);

    /// Compressed batches with records at these offsets.
    private static MemoryRecords batches(long[]... offsets) {
        var buffer = ByteBuffer.allocate(4 << 10);
        for (var ofBatch : offsets) {
            try (var batch =
                    MemoryRecords.builder(buffer, Compression.gzip().build(), TimestampType.CREATE_TIME, ofBatch[0])) {
                for (long offset : ofBatch) batch.appendWithOffset(offset, 0, null, new byte[1]);
            }
        }
        return MemoryRecords.readableRecords(buffer.flip());
    }

    private static AcquiredRecords run(long first, long last, int deliveryCount) {
        return new AcquiredRecords().setFirstOffset(first).setLastOffset(last).setDeliveryCount((short) deliveryCount);
    }

    /// The offsets with their delivery counts, and then the gaps.
    private static String read(MemoryRecords records, AcquiredRecords... runs) throws Exception {
        var data = new PartitionData().setRecords(records).setAcquiredRecords(List.of(runs));
        var text = new StringJoiner(" ");
        try (var batches = new AcquiredBatches("jobs", PARTITION, new Uuid(2, 2), data)) {
            for (var next = batches.next(); next != null; next = batches.next()) {
                assertEquals(next.message().offset(), next.receipt().offset());
                text.add(next.receipt().offset() + "x" + next.deliveryCount());
            }
            for (var gap : batches.gaps()) text.add("gap" + gap.offset());
        }
        return text.toString();
    }

    @Test
    void recordsThatOthersHaveAcquiredAreLeftOut() throws Exception {
        var records = batches(new long[] {0, 1, 2}, new long[] {3}, new long[] {4, 5, 6});
        assertEquals("1x3 4x1 5x1", read(records, run(1, 1, 3), run(4, 5, 1)));
    }

    @Test
    void acquiredOffsetsWithoutARecordAreGaps() throws Exception {
        var records = batches(new long[] {1, 4}, new long[] {6});
        assertEquals("1x1 6x2 gap0 gap2 gap5 gap7", read(records, run(0, 2, 1), run(5, 7, 2)));
    }

    @Test
    void aDamagedBatchIsNoGapAndSparesTheNextBatch() throws Exception {
        var records = batches(new long[] {0, 1}, new long[] {2});
        int last = records.firstBatchSize() - 1;
        var bytes = records.buffer();
        bytes.put(last, (byte) ~bytes.get(last));
        assertEquals("2x1", read(records, run(0, 2, 1)));
    }
}
