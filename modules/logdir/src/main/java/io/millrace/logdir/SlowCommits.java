package io.millrace.logdir;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the commits of a log directory that take much longer than its disk needs. One commit at a time writes;
/// any thread reads.
public final class SlowCommits {

    /// A commit is slow if it takes this much longer than [#TOLERATED_FACTOR] times a quick commit.
    private static final long TOLERATED_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int TOLERATED_FACTOR = 3;

    /// With these steps, the estimate settles where a tenth of the commits are quicker.
    private static final double STEP_UP = 1.01;
    private static final double STEP_DOWN = 0.91;

    private final AtomicLong count = new AtomicLong();
    private double quickNs;

    public void onCommit(long durationNs) {
        if (quickNs < 1) quickNs = (double) durationNs;
        if (durationNs > TOLERATED_NS + TOLERATED_FACTOR * quickNs) count.incrementAndGet();
        quickNs *= durationNs > quickNs ? STEP_UP : STEP_DOWN;
    }

    /// Since the log directory was opened.
    public long count() {
        return count.get();
    }
}
