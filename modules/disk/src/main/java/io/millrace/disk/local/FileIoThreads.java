package io.millrace.disk.local;

import io.millrace.disk.DiskFile;
import io.millrace.disk.FileIoExecutor;
import io.millrace.disk.PendingSync;
import io.millrace.model.system.CompletionLoop;
import io.millrace.model.system.LinuxFeature;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file I/O threads of one log directory:
/// - one for commits
/// - one for background syncs and timers
/// - a small pool that reads cold pages, recovers logs and deletes files
/// - a pool that creates and wakes logs, and a larger one that closes all of them; both mostly wait for the disk
///
/// They are platform threads, because on a machine with few cores a sync would be delayed by busy virtual
/// threads. They are never interrupted, because an interrupt closes the `FileChannel` for all its users.
public final class FileIoThreads implements FileIoExecutor {

    private static final int MAX_QUEUED_TASKS = 100_000;

    /// How many tasks of [#runBlocking] run at the same time. With more, the disk does not do more of them, but
    /// commits wait longer: with 32, one in a hundred takes 200 ms. On few cores they would crowd out the event
    /// loops.
    static final int MAX_BLOCKING_THREADS = Math.clamp(Runtime.getRuntime().availableProcessors() + 1L, 3, 8);

    /// How many tasks of [#runAll] run at the same time. No commit waits for the disk then.
    private static final int MAX_PARALLEL_THREADS = 32;

    private static final long THREAD_IDLE_TIMEOUT_SECONDS = 30;
    private static final long RETRY_DELAY_MS = 100;
    private static final Logger LOG = LoggerFactory.getLogger(FileIoThreads.class);

    private final ThreadPoolExecutor commit;
    private final ScheduledThreadPoolExecutor sync;
    private final ThreadPoolExecutor pool;
    private final ThreadPoolExecutor blockingPool;
    private final ThreadPoolExecutor parallelPool;

    /// Whether the kernel has refused to sync a file of this directory. Shared by the event loops.
    private volatile boolean isSyncRefused;

    private volatile boolean isClosed;

    public FileIoThreads(int poolThreads) {
        commit = new ThreadPoolExecutor(
                1,
                1,
                THREAD_IDLE_TIMEOUT_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                threadFactory("log-commit"));
        commit.allowCoreThreadTimeOut(true);
        sync = new ScheduledThreadPoolExecutor(1, threadFactory("log-sync"));
        sync.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        pool = newPool(poolThreads, "log-file");
        blockingPool = newPool(MAX_BLOCKING_THREADS, "log-wait");
        parallelPool = newPool(MAX_PARALLEL_THREADS, "log-all");
    }

    private static ThreadPoolExecutor newPool(int threads, String name) {
        var queue = new LinkedBlockingQueue<Runnable>(MAX_QUEUED_TASKS);
        var bounded = new ThreadPoolExecutor(
                threads, threads, THREAD_IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS, queue, threadFactory(name));
        bounded.allowCoreThreadTimeOut(true);
        return bounded;
    }

    @Override
    public void runOnCommitThread(Runnable task) {
        commit.execute(withErrorLogging(task));
    }

    @Override
    public boolean isConcurrent() {
        return true;
    }

    @Override
    public boolean canStartSync() {
        return !isClosed && !isSyncRefused && SystemCalls.isReady();
    }

    @Override
    public @Nullable PendingSync startSync(DiskFile file, CompletionLoop loop, Runnable onEnded) {
        var started = KernelSync.start(file, loop, onEnded);
        if (started == null) {
            isSyncRefused = true;
            LinuxFeature.IO_SUBMIT.reportMissing(LOG::info);
        }
        return started;
    }

    @Override
    public void runOnSyncThread(Runnable task) {
        sync.execute(withErrorLogging(task));
    }

    @Override
    public void runOnSyncThreadLater(long delayMs, Runnable task) {
        if (isClosed) return;
        var _ = sync.schedule(withErrorLogging(task), delayMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void run(Runnable task) {
        pool.execute(withErrorLogging(task));
    }

    @Override
    public void runBlocking(Runnable task) {
        blockingPool.execute(withErrorLogging(task));
    }

    @Override
    public void runLater(long delayMs, Runnable task) {
        runOnSyncThreadLater(delayMs, () -> runOrRetry(task));
    }

    /// Retries while the queue is full, so that a delayed task is not lost.
    private void runOrRetry(Runnable task) {
        if (isClosed) return;
        try {
            run(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the queue of the file threads is full; retrying the delayed task later", e);
            runLater(RETRY_DELAY_MS, task);
        }
    }

    @Override
    public void runAll(List<Runnable> tasks) {
        var remaining = new ConcurrentLinkedQueue<>(tasks);
        var workers = IntStream.range(0, Math.min(tasks.size(), MAX_PARALLEL_THREADS))
                .mapToObj(_ -> CompletableFuture.runAsync(() -> drain(remaining), parallelPool))
                .toArray(CompletableFuture[]::new);
        // join() ignores interrupts: the tasks must be done when this method returns
        CompletableFuture.allOf(workers).join();
    }

    private static void drain(Queue<Runnable> remaining) {
        for (var task = remaining.poll(); task != null; task = remaining.poll())
            withErrorLogging(task).run();
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            shutDown(pool, "file tasks to finish");
            shutDown(blockingPool, "logs to be created");
            shutDown(parallelPool, "logs to be closed");
            shutDown(commit, "the last commit");
            sync.submit(() -> {}).get();
            shutDown(sync, "the last sync");
        } catch (InterruptedException e) {
            LOG.warn("interrupted while waiting for file tasks to finish");
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a task on the sync thread failed unexpectedly", e);
        }
    }

    /// Returns when the tasks that are queued have run.
    private static void shutDown(ThreadPoolExecutor threads, String awaited) throws InterruptedException {
        threads.shutdown();
        while (!threads.awaitTermination(1, TimeUnit.MINUTES)) LOG.info("waiting for {}", awaited);
    }

    /// Logs unexpected exceptions of a task, and keeps them from ending the thread.
    private static Runnable withErrorLogging(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                LOG.error("a file task failed unexpectedly", e);
            }
        };
    }

    private static ThreadFactory threadFactory(String name) {
        var number = new AtomicInteger();
        return task ->
                Thread.ofPlatform().name(name + "-" + number.getAndIncrement()).unstarted(task);
    }
}
