package io.millrace.logdir.commit;

import io.millrace.logdir.BrokenInvariantException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The lock of a write-ahead log, shared by event loops and file threads.
///
/// Invariant: its holder sees no commit in progress but its own. An event loop starts a sync and goes on with
/// other work, so it cannot keep the lock. It leaves the rest of its commit here, and the next holder runs that
/// first.
final class WalLock {

    /// Releases the lock.
    interface Held extends AutoCloseable {
        @Override
        void close();
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final Held held = lock::unlock;
    private @Nullable Runnable unfinished;

    /// Waits for the lock, and for the commit in progress.
    Held acquire() {
        lock.lock();
        try {
            finish();
        } catch (RuntimeException | Error e) {
            lock.unlock();
            throw e;
        }
        return held;
    }

    /// For the event loop that starts the next commit. Null if another thread has the lock.
    @Nullable
    Held tryAcquire() throws BrokenInvariantException {
        if (!lock.tryLock()) return null;
        if (unfinished == null) return held;
        lock.unlock();
        throw new BrokenInvariantException("a commit starts before the previous commit has ended");
    }

    /// The holder leaves the rest of its commit, which may block, to the next holder.
    void defer(Runnable rest) {
        unfinished = rest;
    }

    /// Runs `rest`, unless another thread has done so. Returns false if another thread has the lock.
    @SuppressWarnings("ReferenceEquality") // this commit, not a later one
    boolean tryFinish(Runnable rest) {
        if (!lock.tryLock()) return false;
        try {
            if (unfinished == rest) finish();
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void finish() {
        var rest = unfinished;
        unfinished = null;
        if (rest != null) rest.run();
    }
}
