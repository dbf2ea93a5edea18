package io.millrace.net;

import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics.Counter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The platform thread that runs an event loop, and measures its utilisation and longest iterations.
final class LoopThread {

    private static final Logger LOG = LoggerFactory.getLogger(LoopThread.class);

    private final SelectorDriver driver;
    private final Clock clock;
    private final Counter iterations;
    private final Counter tasks;
    private final Thread thread;
    private volatile boolean stopping;
    private volatile long busyNs;

    /// When the current iteration began; only valid while `isBusy`.
    private volatile long iterationStartNs;

    private volatile boolean isBusy;
    private final IterationMeter meter;
    private long lastBusyNs;
    private long lastReadNs;

    LoopThread(int index, Clock clock, SharedNetState shared) throws IOException {
        this.clock = clock;
        driver = new SelectorDriver(index, clock, shared);
        iterations = shared.metrics().iterationCounter(index);
        tasks = shared.metrics().taskCounter(index);
        shared.metrics().registerUtilisationGauge(index, this::utilisationPercent);
        lastReadNs = clock.monotonicNs();
        meter = new IterationMeter(index, lastReadNs);
        shared.metrics()
                .registerLongestIterationGauges(
                        index,
                        () -> longestMs(MeasuredIteration::durationNs),
                        () -> longestMs(MeasuredIteration::cpuNs));
        thread = Thread.ofPlatform().name("millrace-loop-" + index).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    SelectorDriver driver() {
        return driver;
    }

    /// Ends the thread once the queued tasks have run.
    void stop() {
        stopping = true;
        driver.wakeup();
    }

    /// Waits for the thread to end; false after a timeout.
    boolean join(long maxMs) throws InterruptedException {
        return thread.join(Duration.ofMillis(maxMs));
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // written by this thread only
    private void run() {
        var loop = driver.loop();
        while (!stopping) {
            try {
                // An interrupt would close the file channels that responses are sent from.
                if (Thread.interrupted()) LOG.warn("{} was interrupted; the interrupt is ignored", thread.getName());
                iterationStartNs = clock.monotonicNs();
                isBusy = true;
                meter.onStart(iterationStartNs);
                loop.runOnce();
                isBusy = false;
                iterations.add(1);
                if (loop.taskCount() > 0) tasks.add(loop.taskCount());
                long nowNs = clock.monotonicNs();
                busyNs += nowNs - loop.nowNs();
                meter.onEnd(loop.nowNs(), nowNs, loop.longestActivity());
                loop.awaitWork();
            } catch (Throwable failure) {
                driver.countFailure(); // reporting it has failed as well, for example for lack of memory
            }
        }
        loop.shutdown();
        driver.closeSelector();
    }

    /// Whether the current iteration has taken longer than `limit`. Any thread.
    boolean isBlockedFor(Duration limit) {
        return isBusy && clock.monotonicNs() - iterationStartNs > limit.toNanos();
    }

    private long longestMs(ToLongFunction<MeasuredIteration> timeNs) {
        return TimeUnit.NANOSECONDS.toMillis(timeNs.applyAsLong(meter.longest(clock.monotonicNs())));
    }

    /// The share of the time since the last call that the loop was busy.
    private synchronized long utilisationPercent() {
        long currentBusyNs = busyNs;
        long nowNs = clock.monotonicNs();
        long percent = 100 * (currentBusyNs - lastBusyNs) / Math.max(1, nowNs - lastReadNs);
        lastBusyNs = currentBusyNs;
        lastReadNs = nowNs;
        return Math.clamp(percent, 0, 100);
    }

    @Override
    public String toString() {
        return thread.getName();
    }
}
