package io.millrace.net;

import java.util.concurrent.TimeUnit;
import jdk.jfr.FlightRecorder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures how long the iterations of an event loop take, and logs those that delay requests. Called on the thread
/// of the loop, except for [#longest].
final class IterationMeter {

    private static final Logger LOG = LoggerFactory.getLogger(IterationMeter.class);
    private static final long MIN_LOGGED_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LOG_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    /// Nothing is logged for this time after the start: code is loaded and compiled meanwhile.
    private static final long WARM_UP_NS = TimeUnit.SECONDS.toNanos(10);

    private final int loop;
    private final LongestIteration longest;
    private final long createdNs;
    private long lastLoggedDurationNs;
    private long lastLoggedNs;
    private @Nullable IterationEvent event;

    /// @param loop  the index of the loop
    /// @param nowNs on a monotonic clock
    IterationMeter(int loop, long nowNs) {
        this.loop = loop;
        this.longest = new LongestIteration(nowNs);
        createdNs = nowNs;

        lastLoggedNs = nowNs;
    }

    /// An iteration begins.
    void onStart() {
        if (FlightRecorder.isInitialized()) event = new IterationEvent();
    }

    /// An iteration ends.
    ///
    /// @param activity of this iteration; it is forgotten
    void onEnd(long startNs, long nowNs, LongestActivity activity, ThreadTimes times) {
        activity.end(nowNs);
        if (event != null) event.finish(activity);
        if (longest.isExceededBy(nowNs - startNs, nowNs)) measure(nowNs - startNs, nowNs, activity, times);
        activity.clear();
        times.onIterationEnd(nowNs - startNs);
    }

    private void measure(long durationNs, long nowNs, LongestActivity activity, ThreadTimes times) {
        long cpuNs = Math.min(times.cpuNs(), durationNs);
        long collectedMs = Math.min(times.collectedMs(), TimeUnit.NANOSECONDS.toMillis(durationNs));
        var iteration = new MeasuredIteration(durationNs, cpuNs, collectedMs, activity.name(), activity.durationNs());
        longest.set(iteration, nowNs);
        if (durationNs >= MIN_LOGGED_NS && nowNs - createdNs > WARM_UP_NS) log(iteration, nowNs);
    }

    /// Within a minute only those that take twice as long as the last that was logged.
    private void log(MeasuredIteration iteration, long nowNs) {
        if (nowNs - lastLoggedNs < LOG_INTERVAL_NS && iteration.durationNs() < 2 * lastLoggedDurationNs) return;
        lastLoggedNs = nowNs;
        lastLoggedDurationNs = iteration.durationNs();
        LOG.info(
                "event loop {} was blocked for {} ms ({} ms of CPU time, {} ms of garbage collections), {} ms of it by {}",
                loop,
                TimeUnit.NANOSECONDS.toMillis(iteration.durationNs()),
                TimeUnit.NANOSECONDS.toMillis(iteration.cpuNs()),
                iteration.collectionMs(),
                TimeUnit.NANOSECONDS.toMillis(iteration.activityNs()),
                iteration.activity());
    }

    /// The longest iteration of the last one to two minutes. Any thread.
    MeasuredIteration longest(long nowNs) {
        return longest.at(nowNs);
    }
}
