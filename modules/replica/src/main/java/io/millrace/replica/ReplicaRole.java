package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.controller.LogPosition;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.fetch.Follower;
import io.millrace.replica.leader.LeaderState;
import io.millrace.replica.leader.PartitionLeadership;
import io.millrace.replica.leader.ReplicaLagLimits;
import io.millrace.replica.read.ReadContext;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.FetchedPartition;
import io.millrace.rpc.replication.LeaderNotice;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Whether this node leads or follows a partition, from one leader epoch to the next. As leader it has a
/// [LeaderState], as follower a [FollowerState].
final class ReplicaRole {

    private final Partition partition;
    private final Log log;
    private final ShardReplication replication;

    /// Lasts over leader epochs, so that a copy goes on if the same node leads.
    private final PurgeCheck purgeCheck = new PurgeCheck();

    private PartitionLeadership leadership;
    private @Nullable LeaderState leaderState;
    private @Nullable FollowerState followerState;

    ReplicaRole(Partition partition, Log log, PartitionLeadership leadership, ShardReplication replication) {
        this.partition = partition;
        this.log = log;
        this.leadership = leadership;
        this.replication = replication;
    }

    PartitionLeadership leadership() {
        return leadership;
    }

    /// Null while this node does not lead.
    @Nullable
    LeaderState leaderState() {
        return leaderState;
    }

    /// Null while this node does not fetch from a leader.
    @Nullable
    FollowerState followerState() {
        return followerState;
    }

    LogPosition logPosition() {
        long readableEnd = log.endOffset();
        for (var range : log.quarantinedRanges().reversed())
            if (range.end() >= readableEnd) readableEnd = range.first();
        return new LogPosition(
                log.startOffset(),
                log.endOffset(),
                lastEpoch(),
                partition.highWatermark(),
                !partition.hasCorruptRecords(),
                readableEnd,
                uncommittedEpochEnds());
    }

    private Map<Integer, Long> uncommittedEpochEnds() {
        var ends = new TreeMap<Integer, Long>();
        for (int epoch = lastEpoch(); epoch > 0 && !log.epochs().isBeforeFirstEpoch(epoch - 1); ) {
            var previous = log.epochs().endOffsetFor(epoch - 1, log.endOffset());
            if (previous.endOffset() <= partition.highWatermark()) break;
            epoch = previous.epoch();
            ends.put(epoch, previous.endOffset());
        }
        return ends;
    }

    /// The leader epoch of the last record in the log, -1 when it is empty.
    int lastEpoch() {
        long end = log.endOffset();
        return end > log.startOffset() ? log.epochs().epochOf(end - 1) : -1;
    }

    /// Applies a new leadership from the metadata image.
    void updateLeadership(PartitionLeadership newLeadership) {
        boolean isNewEpoch = !newLeadership.isOfEpoch(leadership.epoch());
        if (isNewEpoch) partition.appender().writeNow();
        leadership = newLeadership;
        partition.commitProgress().checkpoint();
        if (isNewEpoch) {
            startEpoch();
        } else if (leaderState != null) {
            leaderState.updateLeadership(newLeadership);
            var refusal = newLeadership.appendRefusal((short) -1);
            if (refusal != null) partition.commitProgress().refuseCommitWaiters(refusal.reason());
            partition.commitProgress().advance();
            partition.deletions().onLogStartAdvanced();
        }
    }

    /// Becomes leader or follower, in a new leader epoch or after the log was opened.
    void startEpoch() {
        stop();
        if (partition.isOffline()) return;
        long fork = partition.mirror().pendingTruncation();
        if (fork >= 0 && partition.mirror().canTruncateTo(fork)) {
            replication.restart(partition, new Follower.Action.Truncate(fork));
            return;
        }
        if (leadership.isLocalLeader() && partition.tiers().differsFromStore()) {
            partition.tiers().restartAtRemoteEnd();
            return;
        }
        if (leadership.isLocalLeader()) {
            if (partition.mirror().hasEpochsOfSource()) log.epochs().truncateFromEnd(log.endOffset());
            else log.epochs().assign(leadership.epoch(), log.endOffset());
            log.purges().lowerTo(log.endOffset()); // higher only after the unclean election of an incomplete copy
            replication.truncationGuard().forget(partition);
            leaderState = new LeaderState(partition.id(), leadership, log.endOffset(), replication.runningNs());
        } else {
            partition.refuseAllWaiters(
                    new Refused(Errors.NOT_LEADER_OR_FOLLOWER, "this node does not lead the partition any more"));
            if (leadership.state().hasLeader() && replication.mayFollow(partition)) {
                followerState = new FollowerState(partition, log, leadership, purgeCheck, replication);
            }
        }
        replication.onEpochStart(partition);
        partition.commitProgress().advance();
        partition.fetchWaiters().notifyReaders();
    }

    /// See [CorruptReplicas#restoration].
    Follower.@Nullable Action restoration() {
        return replication.restoration(partition);
    }

    /// Starts to follow although the log is corrupt: the leader may be able to restore it, or no replica can now.
    void followDespiteCorruption() {
        if (leaderState == null && followerState == null) startEpoch();
    }

    /// Stops fetching if this log matches that of the dormant leader, and returns whether it does.
    boolean onLeaderDormant(LeaderNotice.Dormant notice) {
        var follower = followerState;
        if (follower == null
                || partition.hasCorruptRecords()
                || log.durableEnd() < log.endOffset()
                || !notice.matches(log.checkpointedStartOffset(), log.endOffset(), lastEpoch())) return false;
        follower.pause();
        replication.stopFetching(partition);
        partition.commitProgress().advance();
        return true;
    }

    /// Fetches again if the leader was dormant.
    void onLeaderAwake() {
        if (followerState != null && followerState.isPaused()) startEpoch();
    }

    /// Whether no other replica needs this replica now.
    boolean isSettled() {
        return leaderState != null
                ? leaderState.isSettled(log.startOffset(), log.endOffset(), replication.image())
                : followerState != null && followerState.isPaused();
    }

    /// Stops leading or following.
    void stop() {
        leaderState = null;
        followerState = null;
    }

    /// Applies a leader's fetch response; its bytes are not needed any more when this returns.
    Follower.Action onFetched(FetchedPartition fetched, int maxBytes) {
        var follower = followerState;
        if (follower == null) return new Follower.Action.Backoff("this node does not follow the partition any more");
        try {
            var action = follower.applyFetched(fetched, maxBytes);
            log.write();
            partition.publishSize();
            advanceLogStart(follower);
            partition.commitProgress().advance();
            return action;
        } catch (IOException e) {
            partition.goOffline(e);
            return new Follower.Action.Backoff("the partition's log failed");
        }
    }

    private void advanceLogStart(FollowerState follower) {
        try {
            follower.advanceLogStart();
        } catch (IOException e) {
            partition.goOffline(e);
        }
    }

    /// This leader's log has written `bytes` more.
    void onWritten(long bytes) {
        if (leaderState != null) leaderState.onWritten(bytes, log.writtenEnd(), replication.runningNs());
    }

    /// More records are durable on this node, or a new log start offset is.
    void onLocalDurable() {
        var follower = followerState;
        if (follower == null) return;
        advanceLogStart(follower);
        replication.onDurable(follower);
    }

    /// See [Partition#onReplicaDurable].
    void onReplicaDurable(int node, long brokerEpoch, DurableOffset durable) {
        if (leaderState == null || !leadership.isOfEpoch(durable.leaderEpoch())) return;
        replication.onFollowerReport();
        boolean isRequired =
                leaderState.onDurable(node, brokerEpoch, durable.end(), log.writtenEnd(), replication.runningNs());
        if (isRequired) partition.commitProgress().advance();
        else replication.scheduleIsrCheck(partition);
    }

    /// A follower fetches from `offset` on.
    ///
    /// @return whether the records there may be corrupt, since the follower cannot use them
    boolean onFetch(ReadContext.Follower follower, long offset) {
        return leaderState != null && leaderState.onFetch(follower, offset, log.writtenEnd(), replication.runningNs());
    }

    /// The ISR change to request from the controller, or null if there is none; see
    /// [LeaderState#proposeIsrChange].
    @Nullable
    IsrChange proposeIsrChange(ClusterImage image, ReplicaLagLimits limits) {
        if (leaderState == null) return null;
        long startOffset = log.checkpointedStartOffset();
        return leaderState.proposeIsrChange(
                image, startOffset, partition.highWatermark(), log.writtenEnd(), replication.runningNs(), limits);
    }

    /// Whether the controller may still apply a requested ISR change.
    boolean mayStillApply(IsrChange change) {
        return leadership.isOfEpoch(change.leaderEpoch())
                && leadership.state().partitionEpoch() == change.partitionEpoch();
    }

    /// Restores an ISR change that was requested before this log was opened, and may still be applied.
    void restoreIsrChange(IsrChange change) {
        if (leaderState != null) leaderState.onChangeRequested(change);
    }

    /// The controller has responded to an ISR change. An applied change takes effect with the metadata image that
    /// contains it, together with the `min.insync.replicas` of that image. Until then, the replicas to be added
    /// still count towards the high watermark.
    ///
    /// @param state the partition state at the controller; null when the partition does not exist any more
    void onIsrResponse(@Nullable PartitionState state) {
        if (leaderState == null) return;
        int known = leadership.state().partitionEpoch();
        if (state == null || state.partitionEpoch() == known) leaderState.onChangeRefused();
        else if (state.partitionEpoch() < known) leaderState.onChangeOutcomeUnknown();
    }

    /// It is unknown whether the requested ISR change was applied.
    void onIsrOutcomeUnknown() {
        if (leaderState != null) leaderState.onChangeOutcomeUnknown();
    }
}
