package io.millrace.net;

/// Limits the log lines that peers can cause to ten per second. Belongs to one loop.
final class LogRateLimiter {

    private static final int MAX_LINES_PER_WINDOW = 10;
    private static final long WINDOW_NS = 1_000_000_000;

    private long windowStartNs;
    private int lines;
    private long suppressed;

    /// Returns whether a line may be written now. If not, it is counted as suppressed.
    boolean tryAcquire(long nowNs) {
        if (nowNs - windowStartNs >= WINDOW_NS) {
            windowStartNs = nowNs;
            lines = 0;
        }
        if (lines < MAX_LINES_PER_WINDOW) {
            lines++;
            return true;
        }
        suppressed++;
        return false;
    }

    /// The suffix for the next line that is written: how many were suppressed before it.
    String suppressedSuffix() {
        if (suppressed == 0) return "";
        long count = suppressed;
        suppressed = 0;
        return " (" + count + " similar lines suppressed)";
    }
}
