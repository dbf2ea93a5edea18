package io.millrace.log.compaction;

import io.millrace.disk.Disk;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.log.index.TransactionIndexFile;
import io.millrace.log.index.TransactionIndexWriter;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.logdir.LogFileNames;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the transaction index of a compacted segment from those of the old segments. An aborted transaction is
/// kept as long as its marker: without the marker, the entry would hide records that the producer sent later.
/// Batches must be passed in order.
final class CleanedTransactionIndex {

    private final Disk disk;
    private final List<ClosedSegment> segments;
    private final TransactionIndexWriter writer;

    /// The next entries, at most one page.
    private final ArrayDeque<AbortedTransaction> nextEntries = new ArrayDeque<>();

    private int segmentIndex;

    /// Index of the next entry to read from the current segment's file.
    private int entryIndex;

    private CleanedTransactionIndex(Disk disk, List<ClosedSegment> segments) throws IOException {
        this.disk = disk;
        this.segments = segments;
        this.writer =
                new TransactionIndexWriter(disk, segments.getFirst().sibling(LogFileNames.TRANSACTION_INDEX_SUFFIX));
    }

    /// Null when none of the segments has aborted transactions.
    static @Nullable CleanedTransactionIndex create(Disk disk, List<ClosedSegment> segments) throws IOException {
        for (var old : segments) old.segment().transactionIndex().verify();
        boolean hasAborted = segments.stream()
                .anyMatch(segment -> disk.exists(segment.sibling(LogFileNames.TRANSACTION_INDEX_SUFFIX)));
        return hasAborted ? new CleanedTransactionIndex(disk, segments) : null;
    }

    /// The next entry, not removed; null when there is none left.
    private @Nullable AbortedTransaction peek() throws IOException {
        while (nextEntries.isEmpty() && segmentIndex < segments.size()) {
            readPage(segments.get(segmentIndex));
            if (nextEntries.isEmpty()) {
                segmentIndex++;
                entryIndex = 0;
            }
        }
        return nextEntries.peek();
    }

    /// Reads the next page of entries and closes the file, since the compaction pauses between steps. The file
    /// does not change in between: while the compaction is valid, nothing else modifies the files of the old
    /// segments.
    private void readPage(ClosedSegment old) throws IOException {
        var path = old.sibling(LogFileNames.TRANSACTION_INDEX_SUFFIX);
        if (!disk.exists(path)) return;
        try (var file = TransactionIndexFile.open(disk, path)) {
            if (entryIndex == 0) entryIndex = file.firstIndexFrom(old.baseOffset());
            while (entryIndex < file.count() && nextEntries.size() < TransactionIndexFile.PAGE_ENTRIES) {
                var entry = file.entry(entryIndex);
                if (entry.lastOffset() >= old.endOffset()) return;
                nextEntries.add(entry);
                entryIndex++;
            }
        }
    }

    /// Processes the entries up to the batch that ends with `lastOffset`.
    ///
    /// @param isKept whether the batch is kept with its records
    void onBatch(long lastOffset, boolean isKept) throws IOException {
        for (var entry = peek(); entry != null && entry.lastOffset() <= lastOffset; entry = peek()) {
            if (isKept || entry.lastOffset() < lastOffset) writer.add(entry);
            nextEntries.remove();
        }
    }

    /// Finishes the index after the last batch. Remaining entries are kept: their markers are corrupt, not
    /// removed.
    TransactionIndexWriter finish() throws IOException {
        onBatch(Long.MAX_VALUE, true);
        writer.finish();
        return writer;
    }

    void discard() throws IOException {
        writer.discard();
    }
}
