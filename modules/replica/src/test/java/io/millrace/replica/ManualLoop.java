package io.millrace.replica;

import io.millrace.model.Clock;
import io.millrace.net.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// An event loop and a clock in one: an iteration lasts until the test ends it.
final class ManualLoop implements Loop, Clock {

    private final int index;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final List<Runnable> iterationEndTasks = new ArrayList<>();
    private final List<Due> delayed = new ArrayList<>();
    private long nowNs = -5;

    private record Due(long atNs, Runnable work) {}

    /// Whether the loop has ended, and rejects tasks.
    boolean hasEnded;

    ManualLoop(int index) {
        this.index = index;
    }

    /// Ends the current iteration, then runs each queued task in an iteration of its own.
    void endIteration() {
        runIterationEndTasks();
        for (var due : List.copyOf(delayed)) {
            if (due.atNs() > nowNs) continue;
            delayed.remove(due);
            tasks.add(due.work());
        }
        for (var work = tasks.poll(); work != null; work = tasks.poll()) {
            work.run();
            runIterationEndTasks();
        }
    }

    /// Runs one queued task, in an iteration of its own.
    boolean runOneTask() {
        var work = tasks.poll();
        if (work == null) return false;
        work.run();
        runIterationEndTasks();
        return true;
    }

    private void runIterationEndTasks() {
        while (!iterationEndTasks.isEmpty()) iterationEndTasks.removeFirst().run();
    }

    /// Runs all delayed tasks with the next iteration, whatever their delay.
    void expireDelays() {
        delayed.forEach(due -> tasks.add(due.work()));
        delayed.clear();
    }

    void advanceTime(long ms) {
        nowNs += TimeUnit.MILLISECONDS.toNanos(ms);
    }

    @Override
    public void execute(Runnable work) {
        if (hasEnded) throw new RejectedExecutionException("loop " + index + " has ended");
        tasks.add(work);
    }

    @Override
    public Timer schedule(long delayNs, Runnable work) {
        var due = new Due(nowNs + delayNs, work);
        delayed.add(due);
        return () -> delayed.remove(due);
    }

    @Override
    public void atIterationEnd(Runnable work) {
        iterationEndTasks.add(work);
    }

    @Override
    public boolean inEventLoop() {
        return true;
    }

    @Override
    public int index() {
        return index;
    }

    @Override
    public long monotonicNs() {
        return nowNs;
    }

    @Override
    public long wallMs() {
        return 1_700_000_000_000L + TimeUnit.NANOSECONDS.toMillis(nowNs);
    }
}
