package io.millrace.broker.group;

/// Bounds the time at which the record at a group's position has arrived, from the ends of the log that were seen.
/// Timestamps cannot tell: producers choose them. Used on the loop that coordinates the group.
final class ArrivalTime {
    private static final long UNKNOWN = Long.MAX_VALUE;

    /// The records before this offset existed at `seenMs`.
    private long seenEnd = -1;

    private long seenMs;

    /// The records from this offset on did not exist at `passedMs`.
    private long passedEnd = UNKNOWN;

    private long passedMs;

    void update(long position, long logEnd, long nowMs) {
        if (position < passedEnd) passedEnd = UNKNOWN;
        if (position < seenEnd && logEnd >= seenEnd) return;
        if (seenEnd >= 0 && position >= seenEnd) {
            passedEnd = seenEnd;
            passedMs = seenMs;
        }
        seenEnd = logEnd;
        seenMs = nowMs;
    }

    long minAgeMs(long nowMs) {
        return nowMs - seenMs;
    }

    long maxAgeMs(long nowMs) {
        return passedEnd == UNKNOWN ? Long.MAX_VALUE : nowMs - passedMs;
    }
}
