package io.millrace.log.read;

import io.millrace.disk.Disk;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.log.index.TransactionIndexFile;
import io.millrace.log.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Finds the aborted transactions that have records in an offset range, in the transaction index files of the
/// segments that may hold their markers. Created on the log's loop, run on a file thread.
///
/// Compaction replaces a transaction index file before the log switches to the compacted segment
/// (`SegmentReplacement`). The result is correct with either version of the file:
/// 1. The file is never older than the segment. An older file would name transactions whose markers are gone,
///    and hide records that their producers sent later.
/// 2. The file may be newer and list fewer transactions. Those missing have no records left, only the marker.
///    Entries whose markers lie in later segments are skipped here.
/// 3. If the segment was replaced, dropped or truncated after this lookup was created, its file may be any
///    version or missing. `LogReader.onLookupDone` discards the result in that case.
///
/// @param indexFiles the index files to read, in the order of their offsets
public record AbortedTransactionLookup(Disk disk, List<IndexFile> indexFiles) {

    /// The index file of a segment that may hold relevant markers. The file may also list markers of later
    /// segments.
    public record IndexFile(Segment segment, Path path, long baseOffset, long endOffset, int entries) {}

    /// Whether there is no index file to read, so that no aborted transaction can be found.
    public boolean isEmpty() {
        return indexFiles.isEmpty();
    }

    /// The aborted transactions with records or a marker between `offset` and `endOffset`, in the order of their
    /// markers.
    List<AbortedTransaction> find(long offset, long endOffset) throws IOException {
        var found = new ArrayList<AbortedTransaction>();
        for (var index : indexFiles) {
            index.segment().transactionIndex().verifyCount(index.entries());
            try (var file = TransactionIndexFile.open(disk, index.path())) {
                for (int i = file.firstIndexFrom(Math.max(offset, index.baseOffset())); i < file.count(); i++) {
                    var entry = file.entry(i);
                    if (entry.lastOffset() >= index.endOffset()) break;
                    if (entry.firstOffset() < endOffset) found.add(entry);
                    if (entry.lastStableOffset() >= endOffset) return found;
                }
            }
        }
        return found;
    }
}
