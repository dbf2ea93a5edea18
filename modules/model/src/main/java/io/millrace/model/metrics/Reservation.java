package io.millrace.model.metrics;

import io.millrace.model.metrics.MemoryAccount.Purpose;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The bytes that one piece of work has taken from the [MemoryAccount]. It grows before the work allocates, and is
/// released when the objects are garbage. One thread at a time uses it.
///
/// Work that waits should hold little meanwhile, and waits only for a limited time. Otherwise two reservations
/// could wait for each other.
public final class Reservation implements AutoCloseable {

    private static final Duration FILE_THREAD_TIMEOUT = Duration.ofSeconds(10);

    private final MemoryAccount account;
    private final Purpose purpose;
    private long bytes;

    /// The part of `bytes` that also counts as [Purpose#OPTIONAL], after [#tryKeep].
    private long keptBytes;

    private long awaitedBytes;
    private boolean isWaiting;
    private Runnable onGranted = () -> {};

    Reservation(MemoryAccount account, Purpose purpose) {
        this.account = account;
        this.purpose = purpose;
    }

    /// Takes `added` more bytes if they are free. Never waits.
    public boolean tryGrow(long added) {
        if (added == 0) return true;
        if (!account.tryCharge(purpose, added, bytes + added)) return false;
        setBytes(bytes + added);
        return true;
    }

    /// For work that can do with less: takes `added` more bytes or a large part of what is free, but at least
    /// `minBytes`, even if they are not free. Returns how many it has taken.
    public long growUpTo(long added, long minBytes) {
        for (long tried = added; tried > minBytes; tried /= 2) if (tryGrow(tried)) return tried;
        long taken = Math.min(added, minBytes);
        resize(bytes + taken);
        return taken;
    }

    /// Like [#tryGrow], but ahead of the reservations that wait. For work that they may be waiting for.
    public boolean tryGrowFirst(long added) {
        if (!account.chargeIfFree(purpose, added, bytes + added)) return false;
        setBytes(bytes + added);
        return true;
    }

    /// Blocks until it has `added` more bytes. Not for event loops.
    ///
    /// @return false after the timeout, and at once if the bytes [cannot be had][#canGrow]
    public boolean growWithin(long added, Duration timeout) throws InterruptedException {
        if (tryGrow(added)) return true;
        if (!canGrow(added)) return false;
        var granted = new CountDownLatch(1);
        startWaiting(added, granted::countDown);
        try {
            var _ = granted.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            if (stopWaiting()) shrink(added);
            throw e;
        }
        return stopWaiting();
    }

    /// The same for a file thread. Small writes and reads need these threads too, and so may the holder of the
    /// memory. So only one thread of the node waits at a time, and not for long.
    ///
    /// @param what such as "a record"
    /// @throws NoMemoryException if the bytes do not come
    public void growOrThrow(long added, String what) {
        if (tryGrow(added)) return;
        if (account.tryBlockThread()) {
            try {
                if (growWithin(added, FILE_THREAD_TIMEOUT)) return;
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                account.unblockThread();
            }
        }
        throw new NoMemoryException(what, added, !canGrow(added));
    }

    /// Whether the account could give so many more bytes if other work ended.
    public boolean canGrow(long added) {
        return added <= account.maxReservationBytes() - bytes;
    }

    /// Whether the owner may keep its bytes for long, for example to wait for records. They then count as
    /// [Purpose#OPTIONAL] until they are released.
    public boolean tryKeep() {
        if (purpose != Purpose.REQUEST) return true;
        if (!account.tryKeep(bytes - keptBytes, bytes)) return false;
        keptBytes = bytes;
        return true;
    }

    /// Queues for `added` more bytes. Until [#stopWaiting], only [#close] may be called.
    ///
    /// @param listener runs once when the bytes are granted, on any thread, and possibly before this method
    ///                 returns
    public void startWaiting(long added, Runnable listener) {
        assert !isWaiting : "already waiting for " + awaitedBytes;
        awaitedBytes = added;
        isWaiting = true;
        onGranted = listener;
        account.enqueue(this);
    }

    /// Leaves the queue, and returns whether the reservation has got the bytes that it waited for.
    public boolean stopWaiting() {
        if (!isWaiting) return false;
        boolean isGranted = !account.dequeue(this);
        if (isGranted) setBytes(bytes + awaitedBytes);
        isWaiting = false;
        return isGranted;
    }

    /// Holds exactly `total` bytes from now on, even if they are not free. For objects that exist already: other
    /// work then waits until they are released.
    public void resize(long total) {
        long added = total - bytes;
        setBytes(total);
        if (total < keptBytes) {
            account.releaseKept(keptBytes - total);
            keptBytes = total;
        }
        account.add(purpose, added);
    }

    private void setBytes(long total) {
        account.onResized(purpose, bytes, total);
        bytes = total;
    }

    /// Releases so many bytes, or all if it has fewer.
    public void shrink(long released) {
        resize(Math.max(0, bytes - released));
    }

    /// The bytes that it holds.
    public long bytes() {
        return bytes;
    }

    /// Releases all bytes. It may grow again afterwards.
    @Override
    public void close() {
        var _ = stopWaiting();
        resize(0);
    }

    Purpose purpose() {
        return purpose;
    }

    long awaitedBytes() {
        return awaitedBytes;
    }

    Runnable onGranted() {
        return onGranted;
    }
}
