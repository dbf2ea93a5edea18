package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.model.PartitionId;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.sim.InvariantViolation;
import io.millrace.wire.record.KafkaBatchFilter;
import io.millrace.wire.record.KafkaRecordReader;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class BatchLineageTest {

    private static BatchLineage lineage(boolean isCompacted) {
        return new BatchLineage(new PartitionId(new Uuid(1, 1), 0), isCompacted);
    }

    /// A batch of records with these values, starting at offset 5.
    private static RecordBatch batch(int... values) {
        var builder = new BatchBuilder();
        for (int value : values)
            builder.add(LogRecord.of(9, ByteBuffer.wrap(new byte[] {1}), ByteBuffer.wrap(new byte[] {(byte) value})));
        return new RecordBatch(builder.startingAt(5, 0).build(), 0);
    }

    /// The batch without its first record.
    private static RecordBatch compacted(RecordBatch batch) throws MalformedRecords {
        var kept = new BitSet();
        kept.set(1, batch.recordCount());
        var filter = new KafkaBatchFilter(new KafkaRecordReader(1 << 20));
        return new RecordBatch(filter.filter(batch, kept, BatchFilter.NO_DELETE_HORIZON), 0);
    }

    @Test
    void compactedReplicasMustHaveTheSameRecords() throws MalformedRecords {
        var lineage = lineage(true);
        lineage.add(1, batch(1, 2, 3), null);
        assertDoesNotThrow(() -> lineage.add(2, compacted(batch(1, 2, 3)), null));
        assertDoesNotThrow(() -> lineage.add(3, new RecordBatch(batch(1, 2, 3).withoutRecords(), 0), null));
        assertThrows(InvariantViolation.class, () -> lineage.add(2, compacted(batch(1, 2, 4)), null));
        assertThrows(InvariantViolation.class, () -> lineage.add(2, compacted(batch(1, 2)), null));
    }

    @Test
    void onlyCompactedTopicsMayLackRecords() {
        var lineage = lineage(false);
        lineage.add(1, batch(1, 2, 3), null);
        assertDoesNotThrow(() -> lineage.add(2, batch(1, 2, 3), null));
        assertThrows(InvariantViolation.class, () -> lineage.add(2, compacted(batch(1, 2, 3)), null));
    }
}
