package io.millrace.model.activity;

/// What the replicas of a parent have seen of a client. Times are ages, or [ClientReport#NEVER].
///
/// @param behindAgeMs of its latest fetch before a split of the parent
/// @param pastAgeMs   of its latest fetch of the parent after the splits
public record ParentReading(OffsetLookups lookups, long behindAgeMs, long pastAgeMs) {

    public static final ParentReading NONE =
            new ParentReading(OffsetLookups.NONE, ClientReport.NEVER, ClientReport.NEVER);

    /// Without an answer, the client may be reading the parent right now.
    public static final ParentReading UNKNOWN = new ParentReading(new OffsetLookups(-1, 0, 0), 0, ClientReport.NEVER);

    public ParentReading withoutLookups() {
        return new ParentReading(OffsetLookups.NONE, behindAgeMs, pastAgeMs);
    }

    /// Of two clients that cannot be told apart, or from two nodes.
    public ParentReading merge(ParentReading other) {
        return new ParentReading(
                lookups.merge(other.lookups),
                Math.min(behindAgeMs, other.behindAgeMs),
                Math.min(pastAgeMs, other.pastAgeMs));
    }
}
