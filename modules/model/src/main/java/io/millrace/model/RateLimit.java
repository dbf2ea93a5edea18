package io.millrace.model;

import java.time.Duration;

/// A limit on an average rate, such as bytes per second. What is not used accumulates for the time `burst`, and
/// can then be used at once.
///
/// What somebody has used is one number: the monotonic time in nanoseconds until which it takes up the limit. It
/// is above the limit while that time is in the future. A time that is longer ago than `burst` says as much as
/// none, so it can be forgotten.
///
/// @param perSecond the amount that may be used in a second on average, above 0
/// @param burst     for how long unused amounts accumulate
/// @param maxExcess however much is used, the average is back at the limit after this time without further use
public record RateLimit(double perSecond, Duration burst, Duration maxExcess) {

    private static final double NS_PER_SECOND = 1e9;

    public RateLimit {
        if (!(perSecond > 0)) throw new IllegalArgumentException("perSecond is not above 0: " + perSecond);
        if (burst.isNegative()) throw new IllegalArgumentException("burst is negative: " + burst);
        if (maxExcess.isNegative()) throw new IllegalArgumentException("maxExcess is negative: " + maxExcess);
    }

    /// The time until which nothing is taken up, for somebody who has not used anything for long.
    public long unusedUntilNs(long nowNs) {
        return nowNs - burst.toNanos();
    }

    /// Uses an amount, also one above the limit.
    ///
    /// @param usedUntilNs the result of the last use, or of [#unusedUntilNs]
    /// @param amount      never negative
    /// @return until when the limit is taken up now
    public long use(long usedUntilNs, double amount, long nowNs) {
        long unusedUntilNs = unusedUntilNs(nowNs);
        long startNs = usedUntilNs - unusedUntilNs > 0 ? usedUntilNs : unusedUntilNs;
        double takenNs = amount / perSecond * NS_PER_SECOND;
        long freeNs = Math.max(0, nowNs + maxExcess.toNanos() - startNs);
        return takenNs < freeNs ? startNs + (long) takenNs : startNs + freeNs;
    }

    /// For how long nothing should be used, so that the average is at the limit again; 0 if it is not above.
    public static long excessNs(long usedUntilNs, long nowNs) {
        return Math.max(0, usedUntilNs - nowNs);
    }
}
