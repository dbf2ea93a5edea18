package io.millrace.replica;

import io.millrace.log.directory.LogRequest.EarlierRecords;
import io.millrace.logdir.PartitionName;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard.LookupResult;
import io.millrace.replica.config.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// One partition in its [Shard]: its [ReplicaState], what it remembers of earlier states, and the requests that
/// wait until it is open. Belongs to the shard's loop.
final class PartitionSlot {

    /// A partition with pauses of up to this power of two times `partition.idle.ms` ends up staying open.
    private static final int MAX_SHORT_SLEEPS = 3;

    final PartitionId id;
    final String topic;
    final TopicMetrics metrics;

    private ReplicaState state = new ReplicaState.Queued(true);

    /// `EXPECTED` if it went dormant with files, `POSSIBLE` without; null if its log has been open since.
    @Nullable
    EarlierRecords earlierRecords;

    /// How often in a row it was woken soon after it went dormant. Each time doubles the wait for the next.
    int shortSleeps;

    /// When its log last began to close; null if it has not been open.
    @Nullable
    Long closedNs;

    /// The `file.delete.delay.ms` for a log that is deleted without being open.
    long deleteDelayMs = TopicConfig.DEFAULT.log().fileDeleteDelayMs();

    /// The [Replica#deletedOnRequest] from when it last went dormant.
    OffsetRange deletedOnRequest = OffsetRange.EMPTY;

    /// The same for [PartitionReader#consumedNs].
    long consumedNs = PartitionReader.NEVER_CONSUMED;

    private @Nullable List<Promise<Boolean>> loadWaiters;

    /// Where the log ended when it last failed; -1 if it has not.
    private long failedAtOffset = -1;

    /// Why the log could not be opened the last time; empty when it could.
    private String failureReason = "";
    /// Null while nothing waits, as for most dormant replicas.
    private @Nullable List<Promise<LookupResult>> waiters;

    /// @param topic the name of the topic
    PartitionSlot(PartitionId id, String topic, TopicMetrics metrics) {
        this.id = id;
        this.topic = topic;
        this.metrics = metrics;
    }

    /// Changes the state, and returns the work that [PartitionLifecycle] has to do for that.
    ReplicaState.Work apply(ReplicaState.Event event) {
        var transition = state.on(event);
        state = transition.next();
        return transition.work();
    }

    ReplicaState state() {
        return state;
    }

    /// Null unless the partition is open.
    @Nullable
    Partition partition() {
        return state instanceof ReplicaState.Open(var partition) ? partition : null;
    }

    @Nullable
    DormantReplica dormant() {
        return state.dormant();
    }

    /// Completes when the partition is open, or cannot be opened.
    Promise<LookupResult> whenOpen() {
        if (hasFailed()) return Promise.completed(new LookupResult.Unavailable(Errors.KAFKA_STORAGE_ERROR));
        if (state instanceof ReplicaState.Open(var partition))
            return Promise.completed(new LookupResult.Local(partition));
        var promise = new Promise<LookupResult>();
        if (waiters == null) waiters = new ArrayList<>();
        waiters.add(promise);
        return promise;
    }

    /// Completes when the partition is open or dormant, or cannot be opened.
    Promise<Boolean> whenLoaded() {
        if (hasFailed() || replica() != null) return Promise.completed(true);
        var promise = new Promise<Boolean>();
        if (loadWaiters == null) loadWaiters = new ArrayList<>();
        loadWaiters.add(promise);
        return promise;
    }

    void onLoaded() {
        var completed = loadWaiters;
        loadWaiters = null;
        if (completed != null) completed.forEach(promise -> promise.complete(true));
    }

    /// The replica is not dormant any more.
    void onAwake(long nowNs, long maxIdleNs) {
        boolean wasShort = closedNs != null && ((nowNs - closedNs) >> MAX_SHORT_SLEEPS) < maxIdleNs;
        shortSleeps = wasShort ? Math.min(shortSleeps + 1, MAX_SHORT_SLEEPS) : 0;
    }

    /// Null unless it is open or dormant.
    @Nullable
    Replica replica() {
        return partition() != null ? partition() : dormant();
    }

    PartitionName name() {
        return new PartitionName(topic, id.index());
    }

    /// The look-up has timed out.
    void removeWaiter(Promise<LookupResult> promise) {
        if (waiters != null) waiters.remove(promise);
    }

    /// Completes all waiting look-ups.
    void completeWaiters(LookupResult result) {
        var completed = waiters;
        waiters = null;
        if (completed != null) completed.forEach(promise -> promise.complete(result));
        onLoaded();
    }

    boolean hasFailed() {
        return state instanceof ReplicaState.Failed;
    }

    /// The log could not be opened.
    ///
    /// @return whether the reason is another one than the last time
    boolean fail(String reason) {
        boolean isNewReason = !reason.equals(failureReason);
        failureReason = reason;

        completeWaiters(new LookupResult.Unavailable(Errors.KAFKA_STORAGE_ERROR));
        return isNewReason;
    }

    /// The open log has failed.
    ///
    /// @return whether it has written nothing since its previous failure
    boolean failsAgainAt(long writtenEnd) {
        boolean isAgain = failedAtOffset == writtenEnd;
        failedAtOffset = writtenEnd;
        return isAgain;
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
