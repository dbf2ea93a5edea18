package io.millrace.net;

import io.millrace.model.system.CompletionLoop;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// An event loop: runs timers, queued tasks and the I/O of its connections, on one thread at a time.
///
/// The state of a loop (connections, partitions, timers) is accessed by that thread only. Other threads can only
/// add tasks with [#execute]. Each iteration does a bounded amount of each kind of work, so that none starves:
///
/// 1. timers that are due,
/// 2. completions of the kernel, and queued tasks,
/// 3. network input: sockets are read, requests are processed,
/// 4. tasks for the end of the iteration (logs are written here),
/// 5. network output: the responses of the iteration are sent.
///
/// An exception goes to `onFailure` and ends only the task that threw it.
public final class EventLoop implements Loop, CompletionLoop {

    /// The network I/O of a loop: sockets in the product, a simulated network in tests. Called on the loop's
    /// thread, except for [#wakeup].
    public interface IoDriver {

        /// Processes available input without blocking: at most `budget` events. Returns how many it processed.
        int poll(long nowNs, int budget);

        /// Sends the output that is ready.
        void flush();

        /// Whether there is work left for the next iteration, even if no new input arrives.
        boolean hasPendingWork();

        /// Blocks until input arrives, [#wakeup] is called, or `maxNs` have passed. Returns at once if [#wakeup]
        /// was called before.
        void await(long maxNs);

        /// Ends an [#await]; any thread.
        void wakeup();
    }

    private static final int BUDGET_PER_ITERATION = 256;

    private final int index;
    private final LongSupplier clockNs;
    private final IoDriver ioDriver;
    private final Consumer<Throwable> onFailure;
    private final @Nullable Completions completions;
    private final TimerQueue timers = new TimerQueue();
    private final ArrayDeque<Runnable> iterationEndTasks = new ArrayDeque<>();
    private final ConcurrentLinkedQueue<Runnable> taskQueue = new ConcurrentLinkedQueue<>();
    private final LongestActivity longestActivity = new LongestActivity();
    private final AtomicBoolean asleep = new AtomicBoolean();
    private volatile boolean ended;

    /// Written by the thread that measures the load ([ThreadSharing]).
    private volatile boolean hasLightLoad;

    /// The thread that executes an iteration; null between iterations. Not volatile: a thread can read its own
    /// value here only if it wrote it itself.
    private @Nullable Thread runningThread;

    private long nowNs;
    private int taskCount;
    private boolean defersInput;

    /// @param clockNs   a monotonic clock, in nanoseconds
    /// @param ioDriver  the network I/O
    /// @param onFailure receives the exceptions of tasks
    public EventLoop(int index, LongSupplier clockNs, IoDriver ioDriver, Consumer<Throwable> onFailure) {
        this(index, clockNs, ioDriver, onFailure, null);
    }

    EventLoop(
            int index,
            LongSupplier clockNs,
            IoDriver ioDriver,
            Consumer<Throwable> onFailure,
            @Nullable Completions completions) {
        this.completions = completions;
        this.index = index;
        this.clockNs = clockNs;
        this.ioDriver = ioDriver;
        this.onFailure = onFailure;
    }

    /// Runs one iteration. Returns the number of tasks and events processed; after zero the caller may
    /// [#awaitWork].
    public int runOnce() {
        runningThread = Thread.currentThread();
        try {
            nowNs = clockNs.getAsLong();
            int processed = runTimers();
            runCompletions();
            taskCount = runQueuedTasks();
            processed += taskCount + pollIo();
            processed += runIterationEndTasks();
            flushIo();
            return processed;
        } finally {
            runningThread = null;
        }
    }

    /// The time until the next timer is due; 0 if there is work to do, `Long.MAX_VALUE` if there is no timer.
    public long nsUntilNextWork() {
        if (!taskQueue.isEmpty() || !iterationEndTasks.isEmpty() || ioDriver.hasPendingWork()) return 0;
        if (completions != null && completions.isSignalled()) return 0;
        if (timers.isEmpty()) return Long.MAX_VALUE;
        return Math.max(0, timers.firstDueNs() - clockNs.getAsLong());
    }

    /// Blocks until there may be work for the next [#runOnce].
    public void awaitWork() {
        try {
            long idleNs = prepareToSleep();
            if (idleNs > 0) ioDriver.await(idleNs);
        } finally {
            onAwake();
        }
    }

    /// Returns [#nsUntilNextWork]. Unless that is 0, the next task wakes the [IoDriver], until [#onAwake].
    long prepareToSleep() {
        long idleNs = nsUntilNextWork();
        if (idleNs == 0) return 0;
        asleep.set(true);
        return taskQueue.isEmpty() ? idleNs : 0;
    }

    void onAwake() {
        asleep.set(false);
    }

    /// Rejects further tasks, and runs those that are queued.
    public void shutdown() {
        ended = true;
        runningThread = Thread.currentThread();
        try {
            for (var task = taskQueue.poll(); task != null; task = taskQueue.poll()) run(task);
            runIterationEndTasks();
        } finally {
            runningThread = null;
        }
    }

    @Override
    public void execute(Runnable task) {
        if (!ended) {
            taskQueue.add(task);
            if (asleep.get() && asleep.compareAndSet(true, false)) ioDriver.wakeup();
            // If the loop has ended meanwhile, it has either run the task, or the task is removed here and
            // rejected.
            if (!ended || !taskQueue.remove(task)) return;
        }
        throw new RejectedExecutionException("loop " + index + " has ended");
    }

    @Override
    public Timer schedule(long delayNs, Runnable task) {
        return timers.add(clockNs.getAsLong() + Math.clamp(delayNs, 0, Long.MAX_VALUE / 4), task);
    }

    @Override
    public void atIterationEnd(Runnable task) {
        iterationEndTasks.add(task);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same thread, no other
    public boolean inEventLoop() {
        return runningThread == Thread.currentThread();
    }

    @Override
    public int index() {
        return index;
    }

    @Override
    public void startActivity(Object activity) {
        startActivity(activity, clockNs.getAsLong());
    }

    @Override
    public void startActivity(Object activity, long currentNs) {
        longestActivity.start(activity, currentNs);
    }

    @Override
    public boolean takesCompletions() {
        return hasLightLoad && !ended && inEventLoop() && completionDescriptor() >= 0;
    }

    @Override
    public int completionDescriptor() {
        return completions == null ? -1 : completions.descriptor();
    }

    @Override
    public void onNextCompletion(Runnable listener) {
        Objects.requireNonNull(completions).addListener(listener);
    }

    @Override
    public void inNextIteration(Runnable task) {
        timers.add(nowNs, task);
    }

    @Override
    public void afterSleep(long sleepNs, Runnable task) {
        defersInput = true;
        schedule(sleepNs, () -> {
            defersInput = false;
            // this iteration reads the requests, and in the next they have reached the loops of their partitions
            inNextIteration(() -> inNextIteration(task));
        });
    }

    /// Whether input should not wake the thread before the next timer.
    boolean defersInput() {
        return defersInput;
    }

    void setLightLoad(boolean isLittle) {
        hasLightLoad = isLittle;
    }

    /// What takes longest in an iteration. The caller of [#runOnce] ends it.
    LongestActivity longestActivity() {
        return longestActivity;
    }

    /// The start of the current iteration, on the loop's clock.
    long nowNs() {
        return nowNs;
    }

    /// How many tasks of [#execute] the last iteration has run.
    int taskCount() {
        return taskCount;
    }

    private int runTimers() {
        long mark = timers.mark();
        int count = 0;
        while (count < BUDGET_PER_ITERATION) {
            var task = timers.pollDue(nowNs, mark);
            if (task == null) break;
            run(task);
            count++;
        }
        return count;
    }

    private void runCompletions() {
        try {
            if (completions != null && completions.isSignalled()) completions.dispatch(this::run);
        } catch (IOException e) {
            onFailure.accept(e);
        }
    }

    private int runQueuedTasks() {
        int count = 0;
        while (count < BUDGET_PER_ITERATION) {
            var task = taskQueue.poll();
            if (task == null) break;
            run(task);
            count++;
        }
        return count;
    }

    private int pollIo() {
        try {
            return ioDriver.poll(nowNs, BUDGET_PER_ITERATION);
        } catch (Throwable failure) {
            onFailure.accept(failure);
            return 1;
        }
    }

    /// Also runs tasks that these tasks add, up to a limit; the rest waits for the next iteration.
    private int runIterationEndTasks() {
        int limit = iterationEndTasks.size() + BUDGET_PER_ITERATION;
        int count = 0;
        while (count < limit) {
            var task = iterationEndTasks.poll();
            if (task == null) break;
            run(task);
            count++;
        }
        return count;
    }

    private void flushIo() {
        try {
            ioDriver.flush();
        } catch (Throwable failure) {
            onFailure.accept(failure);
        }
    }

    private void run(Runnable task) {
        startActivity(task);
        try {
            task.run();
        } catch (Throwable failure) {
            onFailure.accept(failure);
        }
    }
}
