package io.millrace.sim.cluster;

import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// The table that a `read_committed` reader makes of a compacted log: the last record of each key, unless that is a
/// tombstone.
final class KeyTable {

    private final Map<ByteBuffer, LogRecord> lastRecords = new HashMap<>();

    /// The records of transactions that have no marker yet, by producer id.
    private final Map<Long, List<LogRecord>> undecided = new HashMap<>();

    /// @param batches in the order of their offsets
    /// @param start   records before this offset are deleted
    /// @param end     batches after this offset are not committed
    KeyTable(List<RecordBatch> batches, long start, long end) {
        for (var batch : batches) {
            if (batch.endOffset() > start && batch.endOffset() <= end && batch.recordCount() > 0) add(batch, start);
        }
    }

    private void add(RecordBatch batch, long start) {
        if (batch.isControl()) {
            var records = undecided.remove(batch.producerId());
            var marker = TransactionMarker.parse(batch);
            if (records != null && marker != null && marker.isCommit()) records.forEach(this::put);
            return;
        }
        for (var record : CompactedBatches.records(batch).values()) {
            if (record.offset() < start) continue;
            if (batch.isTransactional())
                undecided
                        .computeIfAbsent(batch.producerId(), _ -> new ArrayList<>())
                        .add(record);
            else put(record);
        }
    }

    private void put(LogRecord record) {
        var key = record.key();
        if (key != null) lastRecords.merge(key, record, (one, other) -> one.offset() > other.offset() ? one : other);
    }

    /// The offsets of the records that make up the table.
    SortedSet<Long> offsets() {
        var offsets = new TreeSet<Long>();
        for (var record : lastRecords.values()) if (record.value() != null) offsets.add(record.offset());
        return offsets;
    }

    /// The producers whose last transaction has records, and no marker.
    SortedSet<Long> openTransactions() {
        return new TreeSet<>(undecided.keySet());
    }
}
