package io.millrace.log.recovery;

import io.millrace.disk.BadSectorException;
import io.millrace.disk.Disk;
import io.millrace.log.segment.BatchCursor;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// What the batches say about whether a `.swap` file was made from the segments at its offsets.
///
/// Compaction and repair keep the offsets, leader epoch and producer of each batch, and the last batch of the
/// segments. Two logs that have the same batch at an offset have the same history before it.
enum SwapOrigin {
    /// It has the last intact batch of the segments, and no batch differs.
    THESE_SEGMENTS,
    /// An offset has different batches. One side is from an earlier topic, or from before a truncation.
    OTHER_RECORDS,
    UNKNOWN;

    /// Reads all files.
    ///
    /// @param segments in the order of their offsets
    static SwapOrigin of(Disk disk, Path swap, List<Path> segments) throws IOException {
        var origin = THESE_SEGMENTS;
        try (var swapFile = disk.openToRead(swap)) {
            var kept = BatchCursor.headers(swapFile, 0, disk.sizeBytes(swap), 0);
            for (var segment : segments) {
                if (disk.sizeBytes(segment) > 0) origin = compare(disk, segment, kept);
                if (origin == OTHER_RECORDS) break;
            }
        }
        return origin;
    }

    private static SwapOrigin compare(Disk disk, Path segment, BatchCursor kept) throws IOException {
        try (var file = disk.openToRead(segment)) {
            var origin = UNKNOWN;
            var cursor = BatchCursor.contents(file, 0, disk.sizeBytes(segment), 0);
            while (origin != OTHER_RECORDS && cursor.next()) {
                if (!cursor.crcMatches()) continue;
                origin = advanceTo(cursor.header(), kept) ? compare(cursor.header(), kept.header()) : UNKNOWN;
            }
            return origin;
        } catch (BadSectorException _) {
            return UNKNOWN;
        }
    }

    private static SwapOrigin compare(RecordBatch original, RecordBatch kept) {
        if (kept.baseOffset() != original.baseOffset()
                || kept.endOffset() != original.endOffset()
                || kept.partitionLeaderEpoch() != original.partitionLeaderEpoch()
                || kept.producerId() != original.producerId()) return OTHER_RECORDS;
        if (kept.crc() == original.crc()) return THESE_SEGMENTS;
        boolean isRewritten = kept.recordCount() != original.recordCount()
                || kept.recordCount() == 0
                || kept.hasDeleteHorizon()
                || original.hasDeleteHorizon();
        if (!isRewritten) return OTHER_RECORDS;
        // a delete horizon takes the place of the first timestamp
        long firstMs = original.hasDeleteHorizon() ? original.maxTimestampMs() : original.baseTimestampMs();
        boolean isPart = kept.recordCount() <= original.recordCount()
                && kept.maxTimestampMs() >= firstMs
                && kept.maxTimestampMs() <= original.maxTimestampMs();
        return isPart ? THESE_SEGMENTS : UNKNOWN;
    }

    /// Returns whether the cursor is then at a batch that shares an offset with `batch`.
    private static boolean advanceTo(RecordBatch batch, BatchCursor cursor) throws IOException {
        while (cursor.nextOffset() <= batch.baseOffset()) if (!cursor.next()) return false;
        return cursor.header().baseOffset() < batch.endOffset();
    }
}
