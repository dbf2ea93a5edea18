package io.millrace.request;

import io.millrace.disk.FileIoExecutor;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;

/// The file threads of a log directory: tasks run when a test calls [#runAll]; delayed tasks wait for
/// [#endDelays].
public final class ManualFileIoExecutor implements FileIoExecutor {

    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final ArrayDeque<Runnable> delayed = new ArrayDeque<>();

    /// Simulates a full queue: new tasks are rejected.
    public boolean isFull;

    /// Runs all waiting tasks, and returns their number.
    public int runAll() {
        int done = 0;
        for (var work = waiting.poll(); work != null; work = waiting.poll(), done++) work.run();
        return done;
    }

    /// The delayed tasks run with the next [#runAll].
    public void endDelays() {
        waiting.addAll(delayed);
        delayed.clear();
    }

    public int waiting() {
        return waiting.size();
    }

    @Override
    public void runOnCommitThread(Runnable work) {
        waiting.add(work);
    }

    @Override
    public void runOnSyncThread(Runnable work) {
        waiting.add(work);
    }

    @Override
    public void runOnSyncThreadLater(long delayMs, Runnable work) {
        delayed.add(work);
    }

    @Override
    public void run(Runnable work) {
        if (isFull) throw new RejectedExecutionException("the queue is full");
        waiting.add(work);
    }

    @Override
    public void runLater(long delayMs, Runnable work) {
        delayed.add(work);
    }

    @Override
    public void close() {
        runAll();
    }
}
