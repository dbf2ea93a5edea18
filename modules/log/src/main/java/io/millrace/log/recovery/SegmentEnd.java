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
record SegmentEnd(long offset, int epoch) {

    /// Reads the headers, and verifies the batches that go beyond `nextBase`.
    ///
    /// No checksum covers the base offset of a batch. So a last batch that follows a gap may be corrupt, and
    /// counts only if its end is expected, and the time index names an existing batch.
    ///
    /// @param listedEnd  the end according to the checkpoint; -1 without an entry
    /// @param isExpected accepts other ends, unless one flipped bit explains why the end is not `nextBase`
    static SegmentEnd read(Disk disk, Segment segment, long nextBase, long listedEnd, LongPredicate isExpected)
            throws IOException {
        var certain = new SegmentEnd(segment.baseOffset(), -1);
        var last = certain;
        long indexed = segment.timeIndex().readLastOffset();
        boolean fitsIndex = indexed < 0;
        boolean mayBeFlipped = false;
        try (var file = disk.openToRead(segment.files().recordFile())) {
            var cursor = BatchCursor.headers(file, 0, segment.sizeBytes(), segment.baseOffset());
            while (cursor.next()) {
                if (cursor.nextOffset() > nextBase && !cursor.crcMatches()) return certain;
                var previous = last;
                last = new SegmentEnd(cursor.nextOffset(), cursor.header().partitionLeaderEpoch());
                certain = cursor.header().baseOffset() == previous.offset ? last : previous;
                long base = cursor.header().baseOffset();
                long unflipped = base + nextBase - last.offset;
                mayBeFlipped = unflipped >= previous.offset && Long.bitCount(base ^ unflipped) == 1;
                fitsIndex |= cursor.header().lastOffset() == indexed;
            }
            boolean isPlausible = last.offset == listedEnd || (!mayBeFlipped && isExpected.test(last.offset));
            return cursor.problem().isEmpty() && fitsIndex && isPlausible ? last : certain;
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
