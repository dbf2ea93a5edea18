package io.millrace.sim.scenario;

import io.millrace.log.Log;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.scenario.KeyHistory.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The content of a compacted log, read from start to end. Transactions are resolved by the markers in the log
/// itself.
final class CompactedLogView {

    private static final int READ_BYTES = 8 << 10;

    /// A stored record.
    ///
    /// @param producerId the producer id of its batch
    record StoredRecord(long offset, long producerId, KeyValue record) {}

    private final List<StoredRecord> records = new ArrayList<>();

    /// Records that are not in a transaction, or in a committed one.
    private final TreeMap<Long, KeyValue> committed = new TreeMap<>();

    private final Map<Long, List<StoredRecord>> openTransactions = new HashMap<>();

    private CompactedLogView() {}

    /// Reads the whole log.
    static CompactedLogView of(Log log, RecordReader reader) throws IOException {
        var view = new CompactedLogView();
        long at = log.startOffset();
        while (at < log.writtenEnd()) at = view.add(at, read(log, at), reader);
        return view;
    }

    private static ByteBuffer read(Log log, long at) throws IOException {
        var slice = log.reader().readBlocking(at, log.writtenEnd(), READ_BYTES, true);
        if (slice.isEmpty()) throw new InvariantViolation("R1", "no records at offset %d of %s".formatted(at, log));
        try {
            return slice.get().fileSlice().readFully();
        } finally {
            slice.get().fileSlice().release();
        }
    }

    /// @return one past the last offset in `bytes`
    private long add(long from, ByteBuffer bytes, RecordReader reader) {
        long at = from;
        int position = 0;
        while (bytes.limit() - position >= RecordBatch.HEADER_BYTES) {
            var batch = new RecordBatch(bytes, position);
            if (batch.sizeBytes() > bytes.limit() - position) break;
            if (batch.computeCrc() != batch.crc()) throw new InvariantViolation("R14", "wrong checksum: " + batch);
            boolean isFirst = position == 0;
            if (batch.endOffset() <= at || (!isFirst && batch.baseOffset() < at)) {
                throw new InvariantViolation("R18", "%s follows offset %d".formatted(batch, at));
            }
            add(batch, reader);
            at = batch.endOffset();
            position += batch.sizeBytes();
        }
        if (position == 0) throw new InvariantViolation("R1", "no complete batch at offset " + from);
        return at;
    }

    private void add(RecordBatch batch, RecordReader reader) {
        try {
            if (batch.isControl()) {
                reader.read(batch, marker -> endTransaction(batch.producerId(), RandomKeyedBatches.isCommit(marker)));
                return;
            }
            reader.read(batch, record -> {
                var keyed =
                        new KeyValue(RandomKeyedBatches.text(record.key()), RandomKeyedBatches.text(record.value()));
                var seen = new StoredRecord(record.offset(), batch.producerId(), keyed);
                records.add(seen);
                if (batch.isTransactional()) {
                    openTransactions
                            .computeIfAbsent(batch.producerId(), _ -> new ArrayList<>())
                            .add(seen);
                } else {
                    committed.put(seen.offset(), keyed);
                }
            });
        } catch (MalformedRecords e) {
            throw new InvariantViolation("R18", "malformed: " + batch, e);
        }
    }

    private void endTransaction(long producer, boolean isCommit) {
        var ended = openTransactions.remove(producer);
        if (ended == null || !isCommit) return;
        for (var seen : ended) committed.put(seen.offset(), seen.record());
    }

    /// All stored records, in offset order.
    List<StoredRecord> records() {
        return records;
    }

    /// The record at `offset`; null when it was removed, or its transaction is not committed.
    @Nullable
    KeyValue committedAt(long offset) {
        return committed.get(offset);
    }

    /// The offset of the last committed or non-transactional record of each key.
    Map<String, Long> lastOffsetByKey() {
        var last = new HashMap<String, Long>();
        for (var entry : committed.entrySet()) {
            var key = entry.getValue().key();
            if (key != null) last.put(key, entry.getKey());
        }
        return last;
    }
}
