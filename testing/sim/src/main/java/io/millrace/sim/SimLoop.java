package io.millrace.sim;

import io.millrace.net.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;

/// An event loop that tests advance by hand. Each iteration runs one task.
///
/// A real loop logs a task's exception and continues. Here the exception is collected in [#failures], except for
/// [SimCrash] and [InvariantViolation], which are thrown on.
public final class SimLoop implements Loop {

    private record Due(long dueNs, Runnable task) {}

    private final SimClock clock;
    private final Queue<Runnable> taskQueue = new ArrayDeque<>();
    private final Queue<Runnable> iterationEndTasks = new ArrayDeque<>();
    private final List<Due> timers = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private boolean inEventLoop;
    private boolean isClosed;

    /// @param clock decides when scheduled tasks are due
    public SimLoop(SimClock clock) {
        this.clock = clock;
    }

    @Override
    public void execute(Runnable work) {
        if (isClosed) throw new RejectedExecutionException("the loop has ended");
        taskQueue.add(work);
    }

    @Override
    public Timer schedule(long delayNs, Runnable work) {
        var due = new Due(clock.monotonicNs() + delayNs, work);
        timers.add(due);
        return () -> timers.remove(due);
    }

    @Override
    public void atIterationEnd(Runnable work) {
        if (!inEventLoop) throw new IllegalStateException("not in an iteration of the loop");
        iterationEndTasks.add(work);
    }

    @Override
    public boolean inEventLoop() {
        return inEventLoop;
    }

    @Override
    public int index() {
        return 0;
    }

    /// Runs one iteration with the next task in the queue. Returns false if there is none.
    public boolean step() {
        enqueueDueTimers();
        var work = taskQueue.poll();
        if (work != null) runIteration(work);
        return work != null;
    }

    /// Runs one iteration with this task.
    public void runIteration(Runnable work) {
        if (inEventLoop) throw new IllegalStateException("already in an iteration of the loop");
        inEventLoop = true;
        try {
            run(work);
            for (var last = iterationEndTasks.poll(); last != null; last = iterationEndTasks.poll()) run(last);
        } finally {
            inEventLoop = false;
        }
    }

    private void enqueueDueTimers() {
        for (int i = 0; i < timers.size(); i++) {
            if (timers.get(i).dueNs() - clock.monotonicNs() > 0) continue;
            taskQueue.add(timers.remove(i--).task());
        }
    }

    private void run(Runnable work) {
        try {
            work.run();
        } catch (SimCrash | InvariantViolation e) {
            throw e;
        } catch (RuntimeException | Error e) {
            failures.add(e);
        }
    }

    /// Runs the queued tasks, drops the scheduled ones, and rejects new ones from then on.
    public void close() {
        timers.clear();
        while (step()) {}
        isClosed = true;
    }

    /// The unexpected exceptions that tasks have thrown.
    public List<Throwable> failures() {
        return failures;
    }
}
