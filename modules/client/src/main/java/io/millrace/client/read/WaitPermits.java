package io.millrace.client.read;

import io.millrace.model.metrics.MemoryAccount;
import java.util.concurrent.atomic.AtomicInteger;

/// Limits the requests that wait for messages. They stay for as long as their clients wish, so they count as state
/// in the node's [MemoryAccount], like sessions. Any thread may use it.
public final class WaitPermits {

    /// What a waiting request takes with its thread and its connection.
    public static final int REQUEST_BYTES = 32 << 10;

    private final int max;
    private final MemoryAccount account;
    private final AtomicInteger waiting = new AtomicInteger();

    /// For a program that is no node.
    public WaitPermits(int max) {
        this(max, MemoryAccount.UNLIMITED);
    }

    public WaitPermits(int max, MemoryAccount account) {
        this.max = max;
        this.account = account;
        account.track(() -> (long) REQUEST_BYTES * waiting.get());
    }

    /// Counts a request until [#release]. False at the limit, and if the state of the node is at its limit.
    public boolean tryAcquire() {
        int count = waiting.incrementAndGet();
        if (count <= max && account.admits((long) REQUEST_BYTES * count, 0)) return true;
        release();
        return false;
    }

    public void release() {
        waiting.decrementAndGet();
    }

    /// How many requests wait.
    public int waiting() {
        return waiting.get();
    }
}
