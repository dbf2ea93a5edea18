package io.millrace.log.recovery;

import io.millrace.disk.BadSectorException;
import io.millrace.disk.Disk;
import io.millrace.log.segment.BatchCursor;
import io.millrace.log.segment.Segment;
import java.io.IOException;
import java.util.function.LongPredicate;

/// How far the batches in the file of a segment certainly go.
///
/// @param offset one past the last offset
/// @param epoch  the leader epoch of the last batch; -1 without one
/// @param mayBeFlipped whether one bit in the offset of that batch explains an overlap with the next segment
record SegmentEnd(long offset, int epoch, boolean mayBeFlipped) {

    /// Reads the headers, and verifies the batches that go beyond `nextBase`.
    ///
    /// No checksum covers the base offset of a batch. So a last batch that follows a gap may be corrupt, and
    /// counts only if `isExpected` accepts its end. If one bit explains it, the time index has to agree too,
    /// unless that index is of an earlier version of the segment: its last timestamp is not that of any batch.
    /// If all timestamps are equal, the batch counts as corrupt, which keeps all files.
    static SegmentEnd read(Disk disk, Segment segment, long nextBase, LongPredicate isExpected) throws IOException {
        var certain = new SegmentEnd(segment.baseOffset(), -1, false);
        var last = certain;
        long indexed = segment.timeIndex().readLastOffset();
        long indexedMs = segment.timeIndex().lastTimestampMs();
        boolean hasIndexedOffset = false;
        boolean hasIndexedTime = false;
        try (var file = disk.openToRead(segment.files().recordFile())) {
            var cursor = BatchCursor.headers(file, 0, segment.sizeBytes(), segment.baseOffset());
            while (cursor.next()) {
                if (cursor.nextOffset() > nextBase && !cursor.crcMatches()) return certain;
                var previous = last;
                long base = cursor.header().baseOffset();
                long unflipped = base + nextBase - cursor.nextOffset();
                boolean mayBeFlipped = unflipped >= previous.offset && Long.bitCount(base ^ unflipped) == 1;
                last = new SegmentEnd(cursor.nextOffset(), cursor.header().partitionLeaderEpoch(), mayBeFlipped);
                certain = base == previous.offset ? last : previous;
                hasIndexedOffset |= cursor.header().lastOffset() == indexed;
                hasIndexedTime |= cursor.header().maxTimestampMs() == indexedMs;
            }
            boolean fitsIndex = indexed < 0 || hasIndexedOffset || !hasIndexedTime;
            return cursor.problem().isEmpty() && (fitsIndex || !last.mayBeFlipped) && isExpected.test(last.offset)
                    ? last
                    : certain;
        } catch (BadSectorException _) {
            return certain;
        }
    }

    /// Whether the leader epoch would go back with the first batch of `next`.
    boolean hasLaterEpochThan(Disk disk, Segment next) throws IOException {
        try (var file = disk.openToRead(next.files().recordFile())) {
            var cursor = BatchCursor.contents(file, 0, next.sizeBytes(), next.baseOffset());
            int nextEpoch =
                    cursor.next() && cursor.crcMatches() ? cursor.header().partitionLeaderEpoch() : -1;
            return nextEpoch >= 0 && nextEpoch < epoch;
        }
    }
}
