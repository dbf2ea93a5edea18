package io.millrace.disk.local;

import io.millrace.disk.DiskFile;
import io.millrace.disk.PendingSync;
import io.millrace.model.system.CompletionLoop;
import io.millrace.model.system.Errno;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A sync that runs in the kernel, which wakes an event loop at its end. No thread of this process waits for it.
final class KernelSync implements PendingSync {

    private final SyncQueue queue;
    private final CompletionLoop loop;
    private final Runnable onEnded;

    /// Guards `queue` and `isAwaited`: the loop polls the queue, and any thread may wait for it.
    private final ReentrantLock lock = new ReentrantLock();

    private boolean isAwaited;

    private KernelSync(SyncQueue queue, CompletionLoop loop, Runnable onEnded) {
        this.queue = queue;
        this.loop = loop;
        this.onEnded = onEnded;
    }

    /// See `FileIoExecutor.startSync`.
    static @Nullable PendingSync start(DiskFile file, CompletionLoop loop, Runnable onEnded) {
        var queue = SyncQueue.acquire();
        if (queue == null) return null;
        if (queue.submit(SyncQueue.FDATASYNC, new int[] {file.descriptor()}, 1, loop.completionDescriptor()) == 0) {
            queue.release();
            return null;
        }
        var sync = new KernelSync(queue, loop, onEnded);
        loop.onNextCompletion(sync::poll);
        return sync;
    }

    private void poll() {
        if (!lock.tryLock()) return;
        boolean hasEnded;
        try {
            if (isAwaited) return;
            hasEnded = queue.hasEnded();
        } finally {
            lock.unlock();
        }
        if (hasEnded) onEnded.run();
        else loop.onNextCompletion(this::poll);
    }

    @Override
    public void await() throws IOException {
        lock.lock();
        try {
            isAwaited = true;
            queue.awaitAll();
            int error = queue.error(0);
            queue.release();
            if (error != 0) throw new IOException("a sync failed: " + Errno.describe(error));
        } finally {
            lock.unlock();
        }
    }
}
