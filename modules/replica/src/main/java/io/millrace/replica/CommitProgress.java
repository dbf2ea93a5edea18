package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.waiting.FetchWaiters;
import io.millrace.replica.waiting.HighWatermark;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/// Which records of a partition are committed: decides when its [HighWatermark] advances, and for how long an
/// append waits for that. Belongs to the partition's loop.
///
/// What holds after every method: `highWatermark <= log.durableEnd()`, so nothing is committed that this node
/// could lose.
final class CommitProgress {

    private final Partition partition;
    private final Log log;
    private final ReplicaRole role;
    private final ShardReplication replication;
    private final HighWatermark highWatermark;
    private final FetchWaiters fetchWaiters;

    CommitProgress(Partition partition, Log log, ReplicaRole role, ShardReplication replication) {
        this.partition = partition;
        this.log = log;
        this.role = role;
        this.replication = replication;
        this.highWatermark = new HighWatermark(
                role.leadership().isSingleReplica()
                        ? log.durableEnd()
                        : Math.min(log.checkpointedHighWatermark(), log.durableEnd()));
        this.fetchWaiters = new FetchWaiters(highWatermark.listeners());
    }

    /// Raises the high watermark to what is durable on all required replicas.
    void advance() {
        if (partition.isOffline()) return;
        long durableEnd = log.durableEnd();
        var leader = role.leaderState();
        var follower = role.followerState();
        if (leader != null) {
            if (role.leadership().isUnconfirmed() || leader.isHandingOver()) return;
            if (leader.hasFollowers() && !replication.mayAcknowledge(partition)) return;
            long committedEnd = leader.committedEnd(durableEnd);
            // what earlier leaders have uploaded is committed, however few replicas are in sync now
            if (!hasReachedEpochStart())
                committedEnd = Math.max(
                        committedEnd,
                        Math.min(durableEnd, partition.tiers().remote().endOffset()));
            highWatermark.raise(durableEnd, committedEnd);
        } else if (follower != null) {
            highWatermark.raise(durableEnd, follower.visibleEnd());
        }
        fetchWaiters.notifyStable(lastStableOffset());
    }

    /// Suspends or resumes the commits of a leader, see `LeaderState.isHandingOver`.
    void checkHandover() {
        var leader = role.leaderState();
        if (leader != null && leader.updateHandover(replication.image(), replication.runningNs())) advance();
    }

    long highWatermark() {
        return highWatermark.offset();
    }

    /// See [Partition#lastStableOffset].
    long lastStableOffset() {
        long committed = highWatermark();
        return Math.min(committed, log.firstUnstableOffset(committed));
    }

    /// See [Partition#hasAllCommittedRecords].
    boolean hasAllCommittedRecords() {
        return hasReachedEpochStart() && (role.leadership().isSingleReplica() || replication.mayAcknowledge());
    }

    /// Whether this node leads, and its high watermark has reached the start of its leader epoch. Below that it
    /// may lag behind what earlier leaders committed.
    private boolean hasReachedEpochStart() {
        var leader = role.leaderState();
        return leader != null && highWatermark() >= leader.epochStartOffset();
    }

    /// Completes with `result` once its records are as durable as `acks` requires.
    Promise<AppendResult> whenDurable(Appended result, short acks, long timeoutMs) {
        long deadlineNs = replication.clock().monotonicNs() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        return highWatermark.whenDurable(result.offsets().end(), acks, result, deadlineNs);
    }

    /// Completes with NONE once all records before `end` are committed.
    Promise<Errors> whenCommitted(long end, long timeoutMs) {
        var appended = new Appended(new OffsetRange(end, end), -1, partition.logStartOffset());
        return whenDurable(appended, (short) -1, timeoutMs)
                .map(result -> result instanceof Refused refused ? refused.code() : Errors.NONE);
    }

    /// Completes the appends whose timeout has passed with `REQUEST_TIMED_OUT`.
    void expireAppends(long nowNs) {
        highWatermark.expire(nowNs);
    }

    /// Refuses the appends that wait for a commit, because too few replicas are in sync.
    void refuseCommitWaiters(String reason) {
        highWatermark.refuseCommitWaiters(new Refused(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND, reason));
    }

    /// Refuses all waiting appends.
    void refuseAll(Refused refusal) {
        highWatermark.refuseAll(refusal);
    }

    /// Checkpoints the high watermark. This is first done before anything is appended, so that after a restart the
    /// records above it are not taken for committed.
    void checkpoint() {
        if (!role.leadership().isSingleReplica()) log.checkpointHighWatermark(highWatermark());
    }

    /// The fetches that wait for more records.
    FetchWaiters fetchWaiters() {
        return fetchWaiters;
    }
}
