package io.millrace.replica;

import io.millrace.model.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Whether an open partition is in use, so that it must not go dormant. Belongs to the partition's loop.
public final class PartitionUsage {

    /// One for each piece of work in progress.
    private final List<BooleanSupplier> conditions = new ArrayList<>();

    /// Set instead of a time, so that requests need not read the clock.
    private boolean wasUsed = true;

    private long lastUsedNs;
    private long minIdleNs;

    /// Keeps the partition open until `condition` is false for the first time.
    public void keepOpenWhile(BooleanSupplier condition) {
        removeEnded();
        conditions.add(condition);
    }

    /// Keeps the partition open until `work` is done, and returns `work`.
    public <T> Promise<T> keepOpenFor(Promise<T> work) {
        if (!work.isDone()) keepOpenWhile(() -> !work.isDone());
        return work;
    }

    /// Keeps the partition open for at least this time after each use, because another use is expected.
    public void keepOpenForNs(long durationNs) {
        minIdleNs = Math.max(minIdleNs, durationNs);
    }

    void onUsed() {
        wasUsed = true;
    }

    /// For how long the partition has not been used; negative while it has to stay open.
    long idleNs(long nowNs) {
        if (!wasUsed && conditions.isEmpty()) return nowNs - lastUsedNs - minIdleNs;
        removeEnded();
        wasUsed = false;
        lastUsedNs = nowNs;
        return -1;
    }

    private void removeEnded() {
        conditions.removeIf(condition -> !condition.getAsBoolean());
    }
}
