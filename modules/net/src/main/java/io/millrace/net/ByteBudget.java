package io.millrace.net;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// A memory budget that all loops share. Any thread.
///
/// One chunk at a time may exceed the maximum. Otherwise incomplete frames could use up the budget, and none of
/// them could ever be completed. So usage is at most the maximum, plus what [#reserveAlways] added, plus one
/// frame.
final class ByteBudget {

    private final long maxBytes;
    private final AtomicLong reservedBytes = new AtomicLong();
    private final AtomicBoolean isOverdrawn = new AtomicBoolean();
    private final List<Runnable> releaseListeners = new CopyOnWriteArrayList<>();
    private volatile boolean hasWaiters;

    ByteBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /// Reserves `bytes` if they are free. If not, the listeners of [#addReleaseListener] are notified at the next
    /// release.
    boolean tryReserve(long bytes) {
        if (reserveIfFree(bytes)) return true;
        hasWaiters = true;
        return reserveIfFree(bytes); // memory may have been released before `hasWaiters` was set
    }

    /// Reserves `bytes` beyond the maximum, unless another chunk does so already. Ended by [#endOverdraft].
    boolean tryOverdraw(long bytes) {
        if (isOverdrawn.get() || !isOverdrawn.compareAndSet(false, true)) return false;
        reserveAlways(bytes);
        return true;
    }

    /// Reserves `bytes` regardless of the maximum.
    void reserveAlways(long bytes) {
        reservedBytes.addAndGet(bytes);
    }

    void release(long bytes) {
        long left = reservedBytes.addAndGet(-bytes);
        assert left >= 0 : "released more than was reserved: " + left;
        notifyReleaseListeners();
    }

    void endOverdraft() {
        isOverdrawn.set(false);
        notifyReleaseListeners();
    }

    /// Whether fewer than `bytes` are free.
    boolean hasLessThan(long bytes) {
        return maxBytes - reservedBytes.get() < bytes;
    }

    long reservedBytes() {
        return reservedBytes.get();
    }

    /// Runs `listener` when memory is released after a reservation has failed, on the releasing thread.
    void addReleaseListener(Runnable listener) {
        releaseListeners.add(listener);
    }

    private void notifyReleaseListeners() {
        if (!hasWaiters) return;
        hasWaiters = false;
        releaseListeners.forEach(Runnable::run);
    }

    private boolean reserveIfFree(long bytes) {
        while (true) {
            long reserved = reservedBytes.get();
            if (reserved + bytes > maxBytes) return false;
            if (reservedBytes.compareAndSet(reserved, reserved + bytes)) return true;
        }
    }
}
