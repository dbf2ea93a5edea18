package io.millrace.sim;

import io.millrace.disk.FileIoExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;

/// The simulated I/O threads of a log directory, which tests advance by hand, one task at a time. The seed chooses
/// which thread runs next. Tasks of the commit thread run in order, and so do those of the sync thread; the pool
/// runs its tasks in any order.
///
/// Real threads log a task's exception and continue. Here the exception is collected in [#failures], except for
/// [SimCrash] and [InvariantViolation], which are thrown on.
public final class SimFileIoExecutor implements FileIoExecutor {

    private record Delayed(long dueMs, Runnable task) {}

    private final SimClock clock;
    private final RandomGenerator random;
    private final Queue<Runnable> commitQueue = new ArrayDeque<>();
    private final Queue<Runnable> syncQueue = new ArrayDeque<>();
    private final List<Runnable> poolTasks = new ArrayList<>();
    private final List<Delayed> delayedTasks = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private boolean acceptsCommits = true;
    private boolean acceptsSyncs = true;
    private boolean acceptsPoolTasks = true;
    private int runningTasks;

    /// @param clock  decides when delayed tasks are due
    /// @param random chooses the thread that runs next
    public SimFileIoExecutor(SimClock clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
    }

    @Override
    public void runOnCommitThread(Runnable work) {
        if (!acceptsCommits) throw new RejectedExecutionException("the commit thread has ended");
        commitQueue.add(work);
    }

    @Override
    public void runOnSyncThread(Runnable work) {
        if (!acceptsSyncs) throw new RejectedExecutionException("the sync thread has ended");
        syncQueue.add(work);
    }

    @Override
    public void runOnSyncThreadLater(long delayMs, Runnable work) {
        if (acceptsPoolTasks) delayedTasks.add(new Delayed(clock.monotonicMs() + delayMs, work));
    }

    @Override
    public void run(Runnable work) {
        if (!acceptsPoolTasks) throw new RejectedExecutionException("the pool has ended");
        poolTasks.add(work);
    }

    @Override
    public void runLater(long delayMs, Runnable work) {
        runOnSyncThreadLater(delayMs, () -> {
            if (acceptsPoolTasks) run(work);
        });
    }

    /// Whether a task is running.
    public boolean isRunning() {
        return runningTasks > 0;
    }

    /// The unexpected exceptions that tasks have thrown.
    public List<Throwable> failures() {
        return failures;
    }

    /// Runs one task. Returns false if none is due.
    public boolean step() {
        enqueueDueTasks();
        int threads = (commitQueue.isEmpty() ? 0 : 1) + (syncQueue.isEmpty() ? 0 : 1) + (poolTasks.isEmpty() ? 0 : 1);
        if (threads == 0) return false;
        int chosen = random.nextInt(threads);
        if (!commitQueue.isEmpty() && chosen-- == 0) return runTask(commitQueue.remove());
        if (!syncQueue.isEmpty() && chosen-- == 0) return runTask(syncQueue.remove());
        return runTask(poolTasks.remove(random.nextInt(poolTasks.size())));
    }

    /// Runs all tasks that are due, and those that they submit.
    public void runAllDue() {
        while (step()) {}
    }

    private void enqueueDueTasks() {
        for (int i = 0; i < delayedTasks.size(); i++) {
            if (delayedTasks.get(i).dueMs() > clock.monotonicMs()) continue;
            syncQueue.add(delayedTasks.remove(i--).task());
        }
    }

    private boolean runTask(Runnable work) {
        runningTasks++;
        try {
            work.run();
        } catch (SimCrash | InvariantViolation e) {
            throw e;
        } catch (RuntimeException | Error e) {
            failures.add(e);
        } finally {
            runningTasks--;
        }
        return true;
    }

    @Override
    public void close() {
        acceptsPoolTasks = false;
        delayedTasks.clear();
        while (!poolTasks.isEmpty()) step();
        acceptsCommits = false;
        while (!commitQueue.isEmpty()) step();
        runAllDue();
        acceptsSyncs = false;
    }
}
