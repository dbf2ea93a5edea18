package io.millrace.model;

/// How long to wait after a failure before the next attempt. The time doubles with each failure in turn, since the
/// cause may be permanent.
///
/// @param firstMs the time after the first failure
/// @param maxMs   the longest time
public record RetryDelay(int firstMs, int maxMs) {

    private static final int MAX_DOUBLINGS = 30;

    public RetryDelay {
        if (firstMs <= 0 || maxMs < firstMs)
            throw new IllegalArgumentException("delays from %d to %d ms".formatted(firstMs, maxMs));
    }

    /// @param failures how many attempts have failed in turn, at least 1
    public long afterMs(int failures) {
        return Math.min(maxMs, (long) firstMs << Math.min(failures - 1, MAX_DOUBLINGS));
    }

    /// As [#afterMs], for timers.
    public long afterNs(int failures) {
        return afterMs(failures) * 1_000_000;
    }

    /// Whether so many failures have led to the longest time.
    public boolean isLongestAfter(int failures) {
        return failures > 0 && afterMs(failures) == maxMs;
    }
}
