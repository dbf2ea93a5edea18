package io.millrace.wire.record;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Lets one thread of a process at a time expand a large record in memory. A small batch can decompress to a
/// record of 64 MiB, and the decoding of a record can take most of the heap. Two such tasks together would exhaust
/// the heap.
///
/// File threads wait for the lock, so its holder should not wait for a file thread. Event loops leave large
/// records to file threads.
public final class LargeRecordLock {

    private static final ReentrantLock LOCK = new ReentrantLock();

    /// Work that needs much memory until it returns.
    @FunctionalInterface
    interface Expansion<E extends Exception> {
        void run() throws E;
    }

    private LargeRecordLock() {}

    /// Waits for the lock, and returns the result of `expansion`.
    public static <T> T get(Supplier<T> expansion) {
        LOCK.lock();
        try {
            return expansion.get();
        } finally {
            LOCK.unlock();
        }
    }

    /// The same without a result.
    static <E extends Exception> void run(Expansion<E> expansion) throws E {
        LOCK.lock();
        try {
            expansion.run();
        } finally {
            LOCK.unlock();
        }
    }
}
