package io.millrace.model;

/// How old the segment is from which records are copied, so that the copy expires when the original does. Ages are
/// durations, since no two log directories have the same clock.
///
/// @param offsets        of the segment
/// @param firstAgeMs     the time since its first append
/// @param lastAgeMs      the time since its last append
/// @param horizonClockMs the time on the clock of its delete horizons, or [#UNKNOWN_CLOCK]
public record SegmentAge(OffsetRange offsets, long firstAgeMs, long lastAgeMs, long horizonClockMs) {

    /// The log has not compacted the segment, so any horizons there are those of yet another log.
    public static final long UNKNOWN_CLOCK = -1;

    public SegmentAge {
        if (firstAgeMs < 0 || lastAgeMs < 0)
            throw new IllegalArgumentException("an age is negative: " + firstAgeMs + ", " + lastAgeMs);
    }
}
