package io.millrace.request;

import io.millrace.net.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

/// An event loop that only runs when a test calls [#runTurn].
public final class ManualLoop implements Loop {

    private final int index;
    private final ManualClock clock;
    private final ArrayDeque<Runnable> taskQueue = new ArrayDeque<>();
    private final List<Runnable> endOfTurnTasks = new ArrayList<>();
    private final List<Due> timers = new ArrayList<>();

    /// Simulates a loop that has ended: new tasks are rejected.
    public boolean hasEnded;

    private record Due(long atNs, Runnable work) {}

    public ManualLoop(int index, ManualClock clock) {
        this.index = index;
        this.clock = clock;
    }

    /// Ends this iteration and runs the next one: timers that are due, and one task. Returns whether there was
    /// anything to do.
    public boolean runTurn() {
        int done = finish();
        for (var due : List.copyOf(timers)) {
            if (due.atNs() > clock.monotonicNs() || !timers.remove(due)) continue;
            due.work().run();
            done++;
        }
        var work = taskQueue.poll();
        if (work != null) {
            work.run();
            done++;
        }
        return done + finish() > 0;
    }

    private int finish() {
        int done = 0;
        for (; !endOfTurnTasks.isEmpty(); done++) endOfTurnTasks.removeFirst().run();
        return done;
    }

    /// The number of active timers.
    public int timers() {
        return timers.size();
    }

    /// The number of waiting tasks.
    public int waiting() {
        return taskQueue.size();
    }

    @Override
    public void execute(Runnable work) {
        if (hasEnded) throw new RejectedExecutionException("loop " + index + " has ended");
        taskQueue.add(work);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // this timer, not one that is like it
    public Timer schedule(long delayNs, Runnable work) {
        var due = new Due(clock.monotonicNs() + delayNs, work);
        timers.add(due);
        return () -> timers.removeIf(timer -> timer == due);
    }

    @Override
    public void atIterationEnd(Runnable work) {
        endOfTurnTasks.add(work);
    }

    @Override
    public boolean inEventLoop() {
        return true;
    }

    @Override
    public int index() {
        return index;
    }
}
