package io.millrace.model;

/// Limits a byte rate: after each portion it returns how long to pause, so that the average rate stays within the
/// limit. When the limit changes, the rest of the pause does too. Any thread.
public final class ByteRateLimiter {

    private static final double NS_PER_SECOND = 1e9;

    /// What was transferred beyond the limit at `updatedNs`.
    private double excessBytes;

    private long updatedNs;

    /// @param bytes          the size of this portion; 0 to ask again
    /// @param bytesPerSecond the limit; 0 for none
    /// @return how long to pause
    public synchronized long delayNs(long nowNs, long bytes, long bytesPerSecond) {
        if (bytesPerSecond == 0) return 0;
        double allowedBytes = Math.max(0, nowNs - updatedNs) / NS_PER_SECOND * bytesPerSecond;
        excessBytes = Math.max(0, excessBytes - allowedBytes) + bytes;
        updatedNs = nowNs;
        return (long) Math.ceil(excessBytes / bytesPerSecond * NS_PER_SECOND);
    }
}
