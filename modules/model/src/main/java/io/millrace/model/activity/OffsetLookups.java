package io.millrace.model.activity;

/// What a client has asked the leader of a partition with ListOffsets. Without a committed offset, a consumer asks
/// where to begin.
///
/// @param end        the answer to its latest question for the end; -1 if there is none
/// @param endAgeMs   the age of that question, or [ClientReport#NEVER]
/// @param otherAgeMs the age of its latest question for the start or a time, or [ClientReport#NEVER]
public record OffsetLookups(long end, long endAgeMs, long otherAgeMs) {

    public static final OffsetLookups NONE = new OffsetLookups(-1, ClientReport.NEVER, ClientReport.NEVER);

    /// The lookups of two clients that cannot be told apart.
    public OffsetLookups merge(OffsetLookups other) {
        var later = endAgeMs <= other.endAgeMs ? this : other;
        return new OffsetLookups(later.end, later.endAgeMs, Math.min(otherAgeMs, other.otherAgeMs));
    }
}
