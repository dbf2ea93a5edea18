package io.millrace.client.share;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Limits the memory of messages between their fetch and the end of their response. Any thread may use it.
final class ReceiveMemory {

    /// For how long a fetch waits for memory; then its request is refused.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// Negative if messages were larger than expected. Guarded by `this`.
    private long freeBytes;

    ReceiveMemory(long maxBytes) {
        this.freeBytes = maxBytes;
    }

    /// Waits until some memory is free, and takes this much.
    synchronized void reserve(long bytes) throws ClientException, InterruptedException {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (freeBytes <= 0) {
            long leftNs = deadlineNs - System.nanoTime();
            if (leftNs <= 0) throw new ClientException(new Failure.NoMemory());
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
        }
        freeBytes -= bytes;
    }

    /// Corrects a reservation to what is in use, without waiting.
    synchronized void resize(long reservedBytes, long usedBytes) {
        boolean wasExhausted = freeBytes <= 0;
        freeBytes += reservedBytes - usedBytes;
        if (wasExhausted && freeBytes > 0) notifyAll();
    }
}
