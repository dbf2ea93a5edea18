package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.replica.waiting.OffsetWaiters;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/// DeleteRecords on a partition, and the requests that wait until the records are deleted on all replicas.
public final class RecordDeletions {

    /// How long to wait at least for the sync of the log start offset on this node. Kafka does not sync it, so
    /// clients may send a timeout of 0 and expect a result.
    private static final long MIN_SYNC_WAIT_MS = 5_000;

    private final Partition partition;
    private final Log log;
    private final ShardReplication replication;
    private final OffsetWaiters<Errors> waiters = new OffsetWaiters<>(0);
    private final ConsumedRecords consumed;
    private final RestorableInput input;
    private final UnfinishedJobs jobs;

    /// See [Replica#deletedOnRequest]. The [PartitionSlot] keeps it while the replica is dormant.
    OffsetRange onRequest = OffsetRange.EMPTY;

    RecordDeletions(Partition partition, Log log, ShardReplication replication) {
        this.partition = partition;
        this.log = log;
        this.replication = replication;
        this.consumed = new ConsumedRecords(partition);
        this.input = new RestorableInput(partition, replication);
        this.jobs = new UnfinishedJobs(partition, replication);
    }

    /// What queues need of the records.
    public UnfinishedJobs jobs() {
        return jobs;
    }

    /// What a restore needs of the deleted records.
    public RestorableInput input() {
        return input;
    }

    /// Deletion by `retention.consumers`.
    public ConsumedRecords consumed() {
        return consumed;
    }

    /// Whether DeleteRecords is allowed: with every cleanup policy but `compact` alone, unless the topic is
    /// read-only.
    public boolean areAllowed() {
        if (!(partition.writeMode() instanceof WriteMode.Own)) return false;
        var config = partition.config().log();
        return config.deletesOldSegments() || !config.compaction().isEnabled();
    }

    /// Deletes the records before `offset` (-1: before the high watermark) on this node; [#whenDeletedOnReplicas]
    /// waits for the other replicas.
    ///
    /// @return the new log start offset, or nothing when `offset` is negative or above the high watermark
    public Optional<Long> deleteBefore(long offset) throws IOException {
        long target = offset == -1 ? partition.highWatermark() : offset;
        if (target < 0 || target > partition.highWatermark()) return Optional.empty();
        partition.tiers().advanceStart(target);
        partition.publishSize();
        partition.fetchWaiters().notifyFollowers();
        return Optional.of(Math.max(target, partition.logStartOffset()));
    }

    /// The same for a client's request, which is remembered. A deletion that continues the last extends its range.
    public Optional<Long> deleteOnRequest(long offset) throws IOException {
        long before = partition.logStartOffset();
        var start = deleteBefore(offset);
        if (start.isPresent() && start.get() > before)
            onRequest = new OffsetRange(
                    before <= onRequest.end() ? Math.min(before, onRequest.first()) : before, start.get());
        return start;
    }

    /// A follower reports the start offset of its log.
    ///
    /// @param brokerEpoch the epoch of that node's registration when it sent the report
    public void onReplicaLogStart(int node, long brokerEpoch, long start) {
        var leader = partition.role().leaderState();
        if (leader == null) return;
        leader.onLogStart(node, brokerEpoch, start);
        onLogStartAdvanced();
    }

    /// Completes with NONE once the records before `offset` are deleted on every replica that may become leader,
    /// also after a power failure. Completes with an error when another node becomes leader, or on timeout. While
    /// the disk is full, this may complete only by its timeout, even if there are no other replicas.
    public Promise<Errors> whenDeletedOnReplicas(long offset, long timeoutMs) {
        if (partition.role().leaderState() == null) return Promise.completed(Errors.NOT_LEADER_OR_FOLLOWER);
        updateWaiters();
        long waitMs = isDeletedOnFollowers(offset) ? Math.max(timeoutMs, MIN_SYNC_WAIT_MS) : Math.max(timeoutMs, 0);
        long timeoutNs = TimeUnit.MILLISECONDS.toNanos(waitMs);
        long deadlineNs = replication.clock().monotonicNs() + timeoutNs;
        var promise = waiters.whenReached(offset, Errors.NONE, deadlineNs);
        if (promise.isDone()) return promise;
        var timeout =
                replication.loop().schedule(timeoutNs, () -> waiters.expire(deadlineNs, Errors.REQUEST_TIMED_OUT));
        promise.thenAccept(_ -> timeout.cancel());
        return promise;
    }

    /// Whether only the sync on this node is missing.
    private boolean isDeletedOnFollowers(long offset) {
        var leader = partition.role().leaderState();
        return leader != null && leader.lowestLogStart(offset) >= offset;
    }

    /// The log start offset of a replica may have advanced, or been synced on this node.
    void onLogStartAdvanced() {
        if (!waiters.isEmpty()) updateWaiters();
    }

    private void updateWaiters() {
        var leader = partition.role().leaderState();
        if (leader == null) return;
        waiters.advanceTo(Math.min(leader.lowestLogStart(log.checkpointedStartOffset()), partition.logStartOffset()));
    }

    /// Completes all waiting requests: it is unknown whether the records are deleted.
    void refuseAll(Errors code) {
        waiters.refuseAll(code);
    }

    /// Whether requests wait.
    boolean isBusy() {
        return !waiters.isEmpty();
    }
}
