package io.millrace.quorum;

import io.millrace.model.Clock;
import io.millrace.net.Loop;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;

/// An event loop whose clock a test moves. Tasks and timers run on the thread of the test.
public final class TimedLoop implements Loop, Clock {

    private record Task(long atNs, long number, Runnable work) {}

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atNs).thenComparingLong(Task::number));
    private long nowNs;
    private long count;

    /// Runs everything that is due within `time`.
    public void runFor(Duration time) {
        long endNs = nowNs + time.toNanos();
        for (var next = tasks.peek(); next != null && next.atNs() <= endNs; next = tasks.peek()) {
            nowNs = Math.max(nowNs, next.atNs());
            tasks.remove(next);
            next.work().run();
        }
        nowNs = endNs;
    }

    @Override
    public void execute(Runnable work) {
        tasks.add(new Task(nowNs, count++, work));
    }

    @Override
    public Timer schedule(long delayNs, Runnable work) {
        var task = new Task(nowNs + delayNs, count++, work);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public void atIterationEnd(Runnable work) {
        execute(work);
    }

    @Override
    public boolean inEventLoop() {
        return true;
    }

    @Override
    public int index() {
        return 0;
    }

    @Override
    public long monotonicNs() {
        return nowNs;
    }

    @Override
    public long wallMs() {
        return nowNs / 1_000_000;
    }
}
