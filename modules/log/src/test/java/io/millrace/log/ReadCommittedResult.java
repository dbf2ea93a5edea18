package io.millrace.log;

import io.millrace.log.index.AbortedTransaction;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;

/// The result of one `read_committed` read.
///
/// @param end     one past the last record; the start of the read when there is none
/// @param aborted the transactions whose records a consumer skips
public record ReadCommittedResult(long end, List<AbortedTransaction> aborted) {

    public static ReadCommittedResult of(Log log, long offset, long endOffset, int maxBytes) throws IOException {
        var slice = log.reader().readStableBlocking(offset, endOffset, maxBytes);
        if (slice.isEmpty()) return new ReadCommittedResult(offset, List.of());
        try {
            return new ReadCommittedResult(
                    end(slice.get().fileSlice().readFully()), slice.get().abortedTransactions());
        } finally {
            slice.get().fileSlice().release();
        }
    }

    /// All aborted transactions that a consumer of the whole log gets, in the order of their markers.
    public static List<AbortedTransaction> abortedIn(Log log) throws IOException {
        var byMarker = new TreeMap<Long, AbortedTransaction>();
        long at = log.startOffset();
        while (true) {
            var read = of(log, at, log.endOffset(), 1 << 20);
            read.aborted().forEach(one -> byMarker.put(one.lastOffset(), one));
            if (read.end() == at) return List.copyOf(byMarker.values());
            at = read.end();
        }
    }

    /// The end of the last complete batch.
    private static long end(ByteBuffer records) {
        long end = -1;
        for (int at = 0; records.limit() - at >= RecordBatch.HEADER_BYTES; ) {
            var batch = new RecordBatch(records, at);
            at += batch.sizeBytes();
            if (at <= records.limit()) end = batch.endOffset();
        }
        return end;
    }

    /// The ranges of [#aborted], from the first record to the marker, that overlap this read from `offset` on.
    public List<OffsetRange> abortedRanges(long offset) {
        return overlapping(
                aborted.stream()
                        .map(one -> new OffsetRange(one.firstOffset(), one.lastOffset() + 1))
                        .toList(),
                offset);
    }

    /// The ranges in `all` that overlap this read from `offset` on.
    public List<OffsetRange> overlapping(List<OffsetRange> all, long offset) {
        return all.stream()
                .filter(one -> one.end() > offset && one.first() < end)
                .toList();
    }
}
