package io.millrace.disk;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;

/// A [FileIoExecutor] without threads: [#run] runs a task at once. Commits and syncs wait for
/// [#runCommitsAndSyncs] or [#close], and delayed tasks for [#runDelayed].
public class ManualFileIoExecutor implements FileIoExecutor {

    private final Queue<Runnable> commits = new ArrayDeque<>();
    private final Queue<Runnable> syncs = new ArrayDeque<>();
    private final Queue<Runnable> delayed = new ArrayDeque<>();
    private long lastSyncDelayMs;
    private boolean isCrashed;
    private boolean isClosed;

    public ManualFileIoExecutor() {}

    @Override
    public void runOnCommitThread(Runnable task) {
        if (isClosed) throw new RejectedExecutionException("closed");
        commits.add(task);
    }

    @Override
    public void runOnSyncThread(Runnable task) {
        if (isClosed) throw new RejectedExecutionException("closed");
        syncs.add(task);
    }

    @Override
    public void runOnSyncThreadLater(long delayMs, Runnable task) {
        lastSyncDelayMs = delayMs;
        delayed.add(task);
    }

    /// The number of tasks that wait for [#runDelayed].
    public int delayedCount() {
        return delayed.size();
    }

    /// The delay of the last call of [#runOnSyncThreadLater].
    public long lastSyncDelayMs() {
        return lastSyncDelayMs;
    }

    @Override
    public void run(Runnable task) {
        if (isClosed) throw new RejectedExecutionException("closed");
        if (!isCrashed) task.run();
    }

    @Override
    public void runLater(long delayMs, Runnable task) {
        delayed.add(task);
    }

    /// Runs all pending commits.
    public void runCommits() {
        while (!commits.isEmpty()) commits.remove().run();
    }

    /// Runs the next task of the sync thread, if there is one.
    public void runOneSync() {
        if (!syncs.isEmpty()) syncs.remove().run();
    }

    /// Runs all pending commits and syncs.
    public void runCommitsAndSyncs() {
        while (!commits.isEmpty() || !syncs.isEmpty()) {
            runCommits();
            if (!syncs.isEmpty()) syncs.remove().run();
        }
    }

    /// Runs all pending tasks and those that were delayed, such as writing checkpoints.
    public void runEverything() {
        runCommitsAndSyncs();
        runDelayed();
        runCommitsAndSyncs();
    }

    /// Runs the delayed tasks.
    public void runDelayed() {
        int due = delayed.size();
        for (int i = 0; i < due; i++) delayed.remove().run();
    }

    /// Simulates the end of the process: pending and later tasks are dropped.
    public void crash() {
        commits.clear();
        syncs.clear();
        delayed.clear();
        isCrashed = true;
    }

    @Override
    public void close() {
        runCommitsAndSyncs();
        isClosed = true;
    }
}
