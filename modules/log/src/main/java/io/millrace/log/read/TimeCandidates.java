package io.millrace.log.read;

import io.millrace.log.segment.FinalMaxTimestamp;
import io.millrace.log.segment.Segment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The segments that a search by time has to read, chosen on the log's loop by their largest timestamps.
///
/// @param segments    in the order of their offsets
/// @param searchedEnd no other segment before this offset can have the record; `Long.MAX_VALUE` if none in the log
public record TimeCandidates(List<Segment> segments, long searchedEnd) {

    /// The most segments whose largest timestamp is unknown. Another search has to go on after them.
    static final int MAX_UNKNOWN = 1_024;

    /// The most segments that should have the record. The first may lack it: a batch keeps its largest timestamp
    /// when that record is compacted, or is before the start offset.
    static final int MAX_LIKELY = 4;

    /// For the first record at `timestampMs` or later.
    ///
    /// @param all the segments of the offsets that count
    public static TimeCandidates atOrAfter(long timestampMs, List<Segment> all) {
        var chosen = new ArrayList<Segment>();
        int likely = 0;
        for (var segment : all) {
            long maxMs = segment.finalMaxTimestamp().get();
            if (maxMs < timestampMs) continue;
            if (likely == MAX_LIKELY || chosen.size() - likely == MAX_UNKNOWN)
                return new TimeCandidates(chosen, segment.baseOffset());
            chosen.add(segment);
            if (maxMs != FinalMaxTimestamp.UNKNOWN) likely++;
        }
        return new TimeCandidates(chosen, Long.MAX_VALUE);
    }

    /// For the first record with the largest timestamp between two offsets.
    ///
    /// @param all the segments of these offsets
    public static TimeCandidates withMaxTimestamp(long startOffset, long endOffset, List<Segment> all) {
        var chosen = new ArrayList<Segment>();
        long searchedEnd = Long.MAX_VALUE;
        Segment newest = null;
        long newestMs = Long.MIN_VALUE;
        for (var segment : all) {
            if (chosen.size() == MAX_UNKNOWN) {
                searchedEnd = segment.baseOffset();
                break;
            }
            long maxMs = segment.finalMaxTimestamp().get();
            boolean isWhole = segment.baseOffset() >= startOffset && segment.endOffset() <= endOffset;
            if (maxMs == FinalMaxTimestamp.UNKNOWN || !isWhole) {
                chosen.add(segment);
            } else if (maxMs > newestMs && segment.sizeBytes() > 0) {
                newest = segment;
                newestMs = maxMs;
            }
        }
        if (newest != null) chosen.add(newest);
        chosen.sort(Comparator.comparingLong(Segment::baseOffset));
        return new TimeCandidates(chosen, searchedEnd);
    }
}
