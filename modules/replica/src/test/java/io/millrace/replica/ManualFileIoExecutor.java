package io.millrace.replica;

import io.millrace.disk.FileIoExecutor;
import java.util.ArrayDeque;

/// The file threads of a log directory, stepped by tests; delayed work waits for [#later].
final class ManualFileIoExecutor implements FileIoExecutor {

    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final ArrayDeque<Runnable> delayed = new ArrayDeque<>();

    void runAll() {
        for (var work = waiting.poll(); work != null; work = waiting.poll()) work.run();
    }

    /// Queues all delayed work; false when there is none.
    boolean later() {
        boolean any = !delayed.isEmpty();
        waiting.addAll(delayed);
        delayed.clear();
        return any;
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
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
