package io.millrace.log;

/// Computes the pause between two steps of a compaction. It is at least as long as the last step took, so that
/// compaction uses at most half of a disk or a core, and slows down when those are busy. It is longer if the
/// read rate limit requires that.
public final class CleanerThrottle {

    private static final double NS_PER_SECOND = 1e9;
    private static final double NS_PER_MS = 1e6;

    private final double maxBytesPerSecond;

    public CleanerThrottle(double maxBytesPerSecond) {
        this.maxBytesPerSecond = maxBytesPerSecond;
    }

    /// @param tookNs duration of the step, including waits for the disk
    /// @param bytes  bytes read in the step
    /// @return the pause, at least 1 ms
    public long pauseMs(long tookNs, long bytes) {
        double rateLimitNs = (double) bytes / maxBytesPerSecond * NS_PER_SECOND - (double) tookNs;
        double pauseNs = Math.max((double) tookNs, rateLimitNs);
        return Math.max(1, (long) Math.ceil(pauseNs / NS_PER_MS));
    }
}
