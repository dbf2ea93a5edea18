package io.millrace.replica;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard.LookupResult;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The state of one partition in its [Shard]: queued for opening, being opened, open, being truncated or closed by
/// a file thread, or failed. Requests for the partition wait here until it is open. Belongs to the shard's loop.
final class PartitionSlot {

    final PartitionId id;
    final String topic;
    final TopicMetrics metrics;

    /// Null unless the partition is open.
    @Nullable
    Partition partition;

    /// Whether opening has started, even if it has ended since. False again before a retry.
    boolean isStarted;

    private boolean hasFailed;

    /// Why the log could not be opened the last time; empty when it could.
    private String failureReason = "";
    private List<Promise<LookupResult>> waiters = new ArrayList<>();

    /// @param topic the name of the topic
    PartitionSlot(PartitionId id, String topic, TopicMetrics metrics) {
        this.id = id;
        this.topic = topic;
        this.metrics = metrics;
    }

    /// Completes when the partition is open, or cannot be opened.
    Promise<LookupResult> whenOpen() {
        if (hasFailed) return Promise.completed(new LookupResult.Unavailable(Errors.KAFKA_STORAGE_ERROR));
        if (partition != null) return Promise.completed(new LookupResult.Local(partition));
        var promise = new Promise<LookupResult>();
        waiters.add(promise);
        return promise;
    }

    /// The look-up has timed out.
    void removeWaiter(Promise<LookupResult> promise) {
        waiters.remove(promise);
    }

    /// Completes all waiting look-ups.
    void completeWaiters(LookupResult result) {
        var completed = waiters;
        waiters = new ArrayList<>();
        completed.forEach(promise -> promise.complete(result));
    }

    /// A file thread begins to open the log.
    void markOpening() {
        isStarted = true;
        hasFailed = false;
    }

    boolean hasFailed() {
        return hasFailed;
    }

    /// Whether a file thread is working on the log, and will return it.
    boolean isLogOnFileThread() {
        return isStarted && partition == null && !hasFailed;
    }

    /// The log could not be opened.
    ///
    /// @return whether the reason is another one than the last time
    boolean fail(String reason) {
        boolean isNewReason = !reason.equals(failureReason);
        failureReason = reason;
        hasFailed = true;
        completeWaiters(new LookupResult.Unavailable(Errors.KAFKA_STORAGE_ERROR));
        return isNewReason;
    }

    /// The log was opened.
    ///
    /// @return whether it could not be opened before
    boolean clearFailure() {
        boolean hadFailed = !failureReason.isEmpty();
        failureReason = "";
        return hadFailed;
    }

    @Override
    public String toString() {
        return topic + "-" + id.index();
    }
}
