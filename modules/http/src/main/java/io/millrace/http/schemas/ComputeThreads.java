package io.millrace.http.schemas;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Runs what may keep a processor busy for seconds. The operating system shares the processors between these
/// threads and all others. A virtual thread would not let others run meanwhile.
final class ComputeThreads {

    /// Further computations wait.
    private static final int MAX_THREADS = 64;

    private static final int IDLE_SECONDS = 10;

    private final ExecutorService threads;

    ComputeThreads(String name) {
        var factory = Thread.ofPlatform().daemon().name(name + "-", 0).factory();
        var pool = new ThreadPoolExecutor(
                MAX_THREADS, MAX_THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        pool.allowCoreThreadTimeOut(true);
        threads = pool;
    }

    /// Waits for the result. What the computation throws is thrown here.
    <T> T call(Callable<T> computation) throws InterruptedException {
        var result = threads.submit(computation);
        try {
            return result.get();
        } catch (InterruptedException e) {
            result.cancel(true);
            throw e;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) throw failure;
            throw new IllegalStateException(e.getCause());
        }
    }
}
