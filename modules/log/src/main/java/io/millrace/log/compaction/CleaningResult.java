package io.millrace.log.compaction;

import io.millrace.log.segment.ClosedSegment;
import java.util.List;

/// The result of compacting a log.
///
/// @param firstDirtyOffset where the search for keys began
/// @param cleanedEnd       the log is compacted up to this offset
/// @param keyCount         number of distinct keys found between the two
/// @param keylessRecords   number of records removed because they had no key
/// @param sizes            sizes of the processed segments before and after
public record CleaningResult(
        Outcome outcome, long firstDirtyOffset, long cleanedEnd, int keyCount, long keylessRecords, Sizes sizes) {

    /// How a compaction ended.
    public enum Outcome {

        /// The log is compacted up to `cleanedEnd`.
        CLEANED,

        /// The first segment was rewritten without its deleted records.
        ERASED,

        /// There was nothing to compact, or only records of an open transaction.
        NOTHING_TO_DO,

        /// The log was truncated or closed during the compaction. Segments that had been swapped in stay.
        LOG_CHANGED,

        /// An I/O error or lack of memory, which may be temporary.
        FAILED,

        /// The log is corrupt, and is not compacted again until it is reopened.
        UNCLEANABLE
    }

    /// Number and total size of the segments before and after a compaction.
    ///
    /// @param segmentsBefore number of old segments
    /// @param segmentsAfter  number of segments that replace them
    /// @param bytesBefore    size of the old segments
    /// @param bytesAfter     size of the new segments
    public record Sizes(int segmentsBefore, int segmentsAfter, long bytesBefore, long bytesAfter) {

        public static final Sizes NONE = new Sizes(0, 0, 0, 0);

        /// These sizes plus those of a group that became, or stays, one segment.
        public Sizes plus(List<ClosedSegment> group, long newBytes) {
            long oldBytes = group.stream().mapToLong(ClosedSegment::sizeBytes).sum();
            return new Sizes(
                    segmentsBefore + group.size(), segmentsAfter + 1, bytesBefore + oldBytes, bytesAfter + newBytes);
        }
    }

    public static CleaningResult of(Outcome outcome) {
        return new CleaningResult(outcome, 0, 0, 0, 0, Sizes.NONE);
    }
}
