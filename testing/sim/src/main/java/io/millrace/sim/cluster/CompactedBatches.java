package io.millrace.sim.cluster;

import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.sim.InvariantViolation;
import io.millrace.wire.record.KafkaRecordReader;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/// Compares copies of a batch that replicas have compacted independently. Each may have lost other records.
public final class CompactedBatches {

    private static final RecordReader READER = new KafkaRecordReader(1 << 20);

    private CompactedBatches() {}

    /// Whether both can come from the same batch: they have the same end offset, and equal records at equal
    /// offsets.
    public static boolean areCompatible(RecordBatch one, RecordBatch other) {
        if (one.endOffset() != other.endOffset()) return false;
        var records = records(one);
        return records(other).values().stream()
                .allMatch(
                        record -> records.getOrDefault(record.offset(), record).equals(record));
    }

    /// Whether one of two compatible batches lacks records of the other, and all of them are before `offset`.
    public static boolean differOnlyBefore(long offset, RecordBatch one, RecordBatch other) {
        var first = records(one).keySet();
        var second = records(other).keySet();
        return !first.equals(second)
                && Stream.concat(first.stream(), second.stream())
                        .allMatch(each -> each < offset || (first.contains(each) && second.contains(each)));
    }

    /// The records of a batch, by offset.
    public static Map<Long, LogRecord> records(RecordBatch batch) {
        var records = new HashMap<Long, LogRecord>();
        try {
            READER.read(batch, record -> records.put(record.offset(), record));
        } catch (MalformedRecords e) {
            throw new InvariantViolation("R14", "a replica has malformed records: " + e.getMessage(), e);
        }
        return records;
    }
}
