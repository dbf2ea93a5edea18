package io.millrace.net;

import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics.Counter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The platform thread that runs an event loop, and measures its utilisation and longest iterations.
///
/// The thread may lend its loop to another thread ([ThreadSharing]), and sleeps until it gets it back.
final class LoopThread {

    private static final Logger LOG = LoggerFactory.getLogger(LoopThread.class);

    private final SelectorDriver driver;
    private final Clock clock;
    private final Counter iterations;
    private final Counter tasks;
    private final Thread thread;

    /// Held by the thread that runs the loop or reads its state.
    private final ReentrantLock ownership = new ReentrantLock();

    /// Set by the thread that borrows the loop; cleared by any thread.
    private volatile boolean isLent;

    private volatile Runnable onLent = () -> {};

    /// Null unless this is the first thread of a group.
    private @Nullable ThreadSharing sharing;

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

    /// Lets this thread run other loops as well while they have little load. Call this before [#start].
    void host(List<LoopThread> guests) {
        sharing = new ThreadSharing(this, guests, clock);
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
        takeBack();
    }

    /// Waits for the thread to end; false after a timeout.
    boolean join(long maxMs) throws InterruptedException {
        return thread.join(Duration.ofMillis(maxMs));
    }

    private void run() {
        var times = new ThreadTimes();
        ownership.lock();
        while (!stopping) {
            try {
                // An interrupt would close the file channels that responses are sent from.
                if (Thread.interrupted()) LOG.warn("{} was interrupted; the interrupt is ignored", thread.getName());
                if (sharing != null) {
                    sharing.runRound(times);
                } else {
                    runIteration(times);
                    if (isLent) sleepWhileLent();
                    else if (!stopping) driver.loop().awaitWork();
                }
            } catch (Throwable failure) {
                driver.countFailure(); // reporting it has failed as well, for example for lack of memory
            }
        }
        driver.loop().shutdown();
        driver.closeSelector();
    }

    /// @param times of the calling thread, which must own the loop
    @SuppressWarnings("NonAtomicVolatileUpdate") // written by the owner only
    void runIteration(ThreadTimes times) {
        var loop = driver.loop();
        iterationStartNs = clock.monotonicNs();
        isBusy = true;
        times.onIterationStart(iterationStartNs);
        meter.onStart();
        loop.runOnce();
        isBusy = false;
        iterations.add(1);
        if (loop.taskCount() > 0) tasks.add(loop.taskCount());
        long nowNs = clock.monotonicNs();
        busyNs += nowNs - loop.nowNs();
        meter.onEnd(loop.nowNs(), nowNs, loop.longestActivity(), times);
    }

    private void sleepWhileLent() {
        driver.selector().select(0);
        ownership.unlock();
        try {
            onLent.run();
            while (isLent && !stopping && !thread.isInterrupted()) LockSupport.park(this);
        } finally {
            ownership.lock();
        }
    }

    /// Asks the thread to give up its loop after the current iteration.
    ///
    /// @param listener runs when [#tryBorrow] can succeed
    void lend(Runnable listener) {
        onLent = listener;
        isLent = true;
        driver.wakeup();
    }

    /// Lets the loop's own thread run it again. Any thread.
    void takeBack() {
        isLent = false;
        LockSupport.unpark(thread);
    }

    /// Whether the calling thread may use the loop, until [#endBorrowing].
    boolean tryBorrow() {
        return isLent && ownership.tryLock();
    }

    void endBorrowing() {
        ownership.unlock();
    }

    boolean isLent() {
        return isLent;
    }

    boolean isStopping() {
        return stopping;
    }

    long busyNs() {
        return busyNs;
    }

    long cpuNs() {
        return ThreadTimes.totalCpuNs(thread);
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
