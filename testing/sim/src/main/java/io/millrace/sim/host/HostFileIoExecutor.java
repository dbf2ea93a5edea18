package io.millrace.sim.host;

import io.millrace.disk.DiskFile;
import io.millrace.disk.FileIoExecutor;
import io.millrace.disk.PendingSync;
import io.millrace.model.system.CompletionLoop;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.SimCrash;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The simulated file threads of a process: a commit thread, a sync thread, and a pool of three. The duration of
/// each task comes from [HostSpeed].
public final class HostFileIoExecutor implements FileIoExecutor {

    /// What the tasks of a thread wait for.
    private enum DiskUse {
        NONE,
        PAGE_CACHE,
        SYNC
    }

    /// A thread that runs its tasks in order.
    private final class FileThread {
        private final Queue<Runnable> taskQueue = new ArrayDeque<>();
        private final DiskUse diskUse;
        private boolean isBusy;

        FileThread(DiskUse diskUse) {
            this.diskUse = diskUse;
        }

        private boolean canRun() {
            return !taskQueue.isEmpty()
                    && process.isRunning()
                    && (diskUse == DiskUse.NONE || !process.host().isDiskHanging());
        }

        void add(Runnable work) {
            if (isClosed) throw new RejectedExecutionException("the file threads have ended");
            taskQueue.add(work);
            scheduleNext();
        }

        void scheduleNext() {
            if (isBusy || !canRun()) return;
            isBusy = true;
            long delayNs = diskUse == DiskUse.SYNC ? process.speed().syncDelayNs() : 0;
            process.eventQueue().schedule(process.speed().diskTaskNs() + delayNs, () -> {
                isBusy = false;
                // closed, paused or hanging in the meantime
                if (!canRun()) return;
                runTask(taskQueue.remove());
                scheduleNext();
            });
        }

        void runAll() {
            while (!taskQueue.isEmpty()) runTask(taskQueue.remove());
        }
    }

    /// A sync in the simulated kernel. It happens when its time has come, or when a thread waits for it.
    private static final class StartedSync implements PendingSync {
        private final DiskFile file;
        private boolean hasRun;
        private @Nullable IOException failure;

        StartedSync(DiskFile file) {
            this.file = file;
        }

        void run() {
            if (hasRun) return;
            hasRun = true;
            try {
                file.sync();
            } catch (IOException e) {
                failure = e;
            }
        }

        @Override
        public void await() throws IOException {
            run();
            if (failure != null) throw failure;
        }
    }

    private static final int POOL_SIZE = 3;

    private final HostProcess process;
    private final FileThread commitThread = new FileThread(DiskUse.SYNC);
    private final FileThread syncThread = new FileThread(DiskUse.SYNC);
    private final FileThread kernelThread = new FileThread(DiskUse.SYNC);
    private final FileThread voterThread = new FileThread(DiskUse.NONE);
    private final FileThread[] pool = new FileThread[POOL_SIZE];
    private int submittedCount;
    private boolean isClosed;

    HostFileIoExecutor(HostProcess process) {
        this.process = process;
        for (int i = 0; i < POOL_SIZE; i++) pool[i] = new FileThread(DiskUse.PAGE_CACHE);
    }

    private void runTask(Runnable work) {
        if (process.hasEnded()) return;
        process.host().simulation().setCurrentHost(process.host());
        try {
            work.run();
        } catch (SimCrash e) {
            process.host().onCrash();
        } catch (InvariantViolation e) {
            throw e;
        } catch (RuntimeException | Error e) {
            throw new InvariantViolation("X5", "a file thread of %s threw %s".formatted(process, e), e);
        }
    }

    /// Continues after a pause of the process or the disk.
    void resume() {
        commitThread.scheduleNext();
        syncThread.scheduleNext();
        kernelThread.scheduleNext();
        voterThread.scheduleNext();
        for (var thread : pool) thread.scheduleNext();
    }

    /// A voter has a thread of its own, so it can hand its leadership over while the disk hangs.
    void runOnVoterThread(Runnable work) {
        voterThread.add(work);
    }

    @Override
    public void runOnCommitThread(Runnable work) {
        commitThread.add(work);
    }

    @Override
    public boolean canStartSync() {
        return !isClosed;
    }

    @Override
    public PendingSync startSync(DiskFile file, CompletionLoop loop, Runnable onEnded) {
        var sync = new StartedSync(file);
        kernelThread.add(() -> {
            sync.run();
            loop.onNextCompletion(onEnded);
        });
        return sync;
    }

    @Override
    public void runOnSyncThread(Runnable work) {
        syncThread.add(work);
    }

    @Override
    public void runOnSyncThreadLater(long delayMs, Runnable work) {
        process.eventQueue().schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), () -> {
            if (!isClosed && !process.hasEnded()) runOnSyncThread(work);
        });
    }

    @Override
    public void run(Runnable work) {
        pool[submittedCount++ % POOL_SIZE].add(work);
    }

    @Override
    public void runLater(long delayMs, Runnable work) {
        process.eventQueue().schedule(TimeUnit.MILLISECONDS.toNanos(delayMs), () -> {
            if (!isClosed && !process.hasEnded()) run(work);
        });
    }

    /// Runs all submitted tasks within this call, during which no other event happens.
    @Override
    public void close() {
        voterThread.runAll();
        for (var thread : pool) thread.runAll();
        kernelThread.runAll();
        commitThread.runAll();
        syncThread.runAll();
        for (var thread : pool) thread.runAll();
        isClosed = true;
    }
}
