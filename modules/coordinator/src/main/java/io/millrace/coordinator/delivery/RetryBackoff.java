package io.millrace.coordinator.delivery;

/// For how long a record is not delivered after a delivery without success. The time doubles with each delivery.
///
/// @param firstMs the time after the first delivery; 0 for none
/// @param maxMs   the longest time
public record RetryBackoff(long firstMs, long maxMs) {

    public static final RetryBackoff NONE = new RetryBackoff(0, 0);

    private static final int MAX_DOUBLINGS = 30;

    /// A century. Longer times would overflow.
    private static final long LONGEST_MS = 100L * 365 * 24 * 3_600_000;

    /// A pause is rounded up by at most this, and by at most a quarter of its length.
    private static final long MAX_ROUNDING_MS = 500;

    public RetryBackoff {
        maxMs = Math.min(maxMs, LONGEST_MS);
    }

    /// The pause after so many deliveries without success.
    long pauseMs(int deliveries) {
        int doublings = Math.clamp(deliveries - 1L, 0, MAX_DOUBLINGS);
        return firstMs > maxMs >> doublings ? maxMs : firstMs << doublings;
    }

    /// A time soon after the end of a pause that begins now, which is the same for pauses that begin a moment
    /// later.
    static long roundedEndMs(long pauseMs, long nowMs) {
        long stepMs = Math.clamp(pauseMs / 4, 1, MAX_ROUNDING_MS);
        return Math.ceilDiv(nowMs + pauseMs, stepMs) * stepMs;
    }
}
