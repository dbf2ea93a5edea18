package io.millrace.queue.api;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.queue.delivery.AcquireResult;
import io.millrace.replica.Shard;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One partition of a ShareFetch, and what the member got from it.
///
/// It belongs to the connection's loop. That loop hands it to the partition's loop, and does not touch it until
/// the result is there.
final class ShareFetchPartition {

    private final SharePartition key;
    private final Shard owner;
    private final Runnable listener;
    private boolean isDue = true;
    private boolean isWaiting;
    private @Nullable AcquireResult result;

    /// @param onChange notified on the owner's loop when there may be something to deliver
    ShareFetchPartition(SharePartition key, Shard owner, Consumer<ShareFetchPartition> onChange) {
        this.key = key;
        this.owner = owner;
        this.listener = () -> onChange.accept(this);
    }

    SharePartition key() {
        return key;
    }

    Shard owner() {
        return owner;
    }

    Runnable listener() {
        return listener;
    }

    /// Whether the member may get something from the partition now.
    boolean isDue() {
        return isDue;
    }

    void setDue(boolean isDue) {
        this.isDue = isDue;
    }

    /// Whether the listener may be registered.
    boolean isWaiting() {
        return isWaiting;
    }

    /// Null if the member has enough from other partitions.
    @Nullable
    AcquireResult result() {
        return result;
    }

    void setResult(AcquireResult newResult) {
        result = newResult;
        isWaiting = newResult instanceof AcquireResult.Nothing;
    }
}
