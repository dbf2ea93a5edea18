package io.millrace.cli.logs;

import io.millrace.cli.command.CountFormat;
import java.nio.file.Path;
import java.util.Optional;

/// Classifies offsets of a partition that are in no batch: deleted, quarantined, lost, or a gap left by
/// compaction. Counts the gaps of a segment, to report them as one finding.
final class OffsetGaps {

    private final QuarantinedOffsets quarantine;
    private final long startOffset;
    private long gapCount;
    private String firstGap = "";

    /// @param startOffset the log start offset; records before it are deleted
    OffsetGaps(QuarantinedOffsets quarantine, long startOffset) {
        this.quarantine = quarantine;
        this.startOffset = startOffset;
    }

    /// Whether all offsets before `end` are deleted.
    boolean isDeleted(long end) {
        return end != SegmentScanner.UNKNOWN && end <= startOffset;
    }

    /// Whether any offset from `from` (inclusive) to `until` (exclusive) is not deleted.
    boolean isAnyRetained(long from, long until) {
        return Math.max(startOffset, from) < until;
    }

    /// Checks a gap between two batches of a segment: no offsets from `from` (inclusive) to `until` (exclusive).
    Optional<Finding> checkWithinSegment(long from, long until, Path segment, long position) {
        if (isExpected(from, until)) return Optional.empty();
        if (isLoss(from, until)) return Optional.of(Finding.error(segment, position, lossMessage(from, until)));
        if (gapCount++ == 0) firstGap = "from %d to %d".formatted(Math.max(startOffset, from), until);
        return Optional.empty();
    }

    /// Checks a gap between two segments; `segment` is the second one.
    Optional<Finding> checkBetweenSegments(long from, long until, Path segment) {
        if (isExpected(from, until)) return Optional.empty();
        if (isLoss(from, until)) return Optional.of(Finding.error(segment, -1, lossMessage(from, until)));
        var message = "no records between offset %d and this segment; normal in a compacted topic"
                .formatted(Math.max(startOffset, from));
        return Optional.of(Finding.warning(segment, -1, message));
    }

    /// The finding for all gaps that [#checkWithinSegment] has counted since the previous call, if any.
    Optional<Finding> takeGapFinding(Path segment) {
        if (gapCount == 0) return Optional.empty();
        var message = "%s in its offsets, the first %s; normal in a compacted topic"
                .formatted(CountFormat.format(gapCount, "gap"), firstGap);
        gapCount = 0;
        return Optional.of(Finding.warning(segment, -1, message));
    }

    /// Describes the offsets lost with damaged bytes.
    ///
    /// @param end one past the last offset; [SegmentScanner#UNKNOWN] if it cannot be determined
    String describeLoss(long first, long end) {
        if (end == SegmentScanner.UNKNOWN) return "records are lost from offset " + first + " on";
        if (end <= first) return "no offsets are missing";
        long from = Math.max(startOffset, first);
        return from == end - 1
                ? "the record of offset %d is lost".formatted(from)
                : "the records of offsets %d to %d are lost".formatted(from, end - 1);
    }

    private boolean isExpected(long from, long until) {
        long begin = Math.max(startOffset, from);
        return begin >= until || quarantine.covers(begin, until);
    }

    private boolean isLoss(long from, long until) {
        return quarantine.touches(Math.max(startOffset, from), until);
    }

    private String lossMessage(long from, long until) {
        return "no records at offsets %d to %d, next to quarantined offsets: they are lost too"
                .formatted(Math.max(startOffset, from), until - 1);
    }
}
