package io.millrace.cli.records;

import java.util.concurrent.locks.LockSupport;

/// Limits the rate of sent records, as an average since the first record.
public final class RecordRateLimiter {

    private static final double NANOS_PER_SECOND = 1e9;

    private final double recordsPerSecond;
    private long sent;
    private long startNs;

    /// @param recordsPerSecond above 0; infinite for no limit
    public RecordRateLimiter(double recordsPerSecond) {
        this.recordsPerSecond = recordsPerSecond;
    }

    /// Blocks until the next record is due.
    void await() {
        if (Double.isInfinite(recordsPerSecond)) return;
        if (sent == 0) startNs = System.nanoTime();
        long dueNs = dueNs(sent++);
        for (long wait = dueNs - (System.nanoTime() - startNs);
                wait > 0;
                wait = dueNs - (System.nanoTime() - startNs)) {
            LockSupport.parkNanos(wait);
        }
    }

    /// When record `number` is due, in nanoseconds since the first record.
    public long dueNs(long number) {
        return (long) (number * NANOS_PER_SECOND / recordsPerSecond);
    }
}
