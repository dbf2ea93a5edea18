package io.millrace.net;

import java.util.concurrent.TimeUnit;

/// The longest iteration of an event loop in the current minute and in the one before. Other threads can read it.
final class LongestIteration {

    private static final long PERIOD_NS = TimeUnit.MINUTES.toNanos(1);

    private volatile MeasuredIteration previous = MeasuredIteration.NONE;
    private volatile MeasuredIteration current = MeasuredIteration.NONE;
    private volatile long periodStartNs;

    /// @param nowNs on a monotonic clock
    LongestIteration(long nowNs) {
        this.periodStartNs = nowNs;
    }

    /// Whether an iteration that ends now is longer than the others of the current minute.
    boolean isExceededBy(long durationNs, long nowNs) {
        return durationNs > current.durationNs() || nowNs - periodStartNs >= PERIOD_NS;
    }

    /// Adds an iteration that ends now, and exceeds the others.
    void set(MeasuredIteration iteration, long nowNs) {
        if (nowNs - periodStartNs >= PERIOD_NS) {
            previous = nowNs - periodStartNs < 2 * PERIOD_NS ? current : MeasuredIteration.NONE;
            periodStartNs = nowNs;
        }
        current = iteration;
    }

    /// [MeasuredIteration#NONE] if nothing was added for two minutes.
    MeasuredIteration at(long nowNs) {
        long ageNs = nowNs - periodStartNs;
        if (ageNs >= 2 * PERIOD_NS) return MeasuredIteration.NONE;
        var newer = current;
        var older = previous;
        return ageNs >= PERIOD_NS || newer.durationNs() >= older.durationNs() ? newer : older;
    }
}
