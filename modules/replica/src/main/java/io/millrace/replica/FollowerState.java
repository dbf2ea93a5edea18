package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.model.PartitionId;
import io.millrace.model.PurgePoint;
import io.millrace.model.SegmentAge;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.fetch.FetchedBacklog;
import io.millrace.replica.fetch.Follower;
import io.millrace.replica.leader.PartitionLeadership;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.FetchPosition;
import io.millrace.rpc.replication.FetchedPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state of a partition follower during one leader epoch: appends what the leader sends, and truncates what
/// the leader does not have.
///
/// What holds after every method:
/// 1. Nothing is appended that the leader of another epoch has sent, and no batch with a wrong checksum.
/// 2. A durable offset is reported to the leader only after a fetch response of this epoch has confirmed that both
///    logs match up to the end of this one.
/// 3. While its disk takes no records, a replica outside the ISR reports nothing. It would return to the ISR, and
///    commits would wait for it until it counts as lagging.
/// 4. Consumers here see only committed records: those below the leader's high watermark that are durable here.
///    They see nothing while this log starts before the leader's, since the two may differ there.
/// 5. No tombstone or transaction marker is missing for a record in this log ([PurgeCheck]).
/// 6. No committed record is truncated, unless the cluster has given it up ([TruncationGuard]).
final class FollowerState implements Follower {

    private static final Logger LOG = LoggerFactory.getLogger(FollowerState.class);

    private final Partition partition;
    private final Log log;
    private final PartitionLeadership leadership;
    private final PurgeCheck purgeCheck;
    private final ShardReplication replication;
    private final TruncationGuard truncationGuard;
    private final FetchedBacklog backlog = new FetchedBacklog();
    private int failures;
    private boolean isPaused;

    /// Whether the leader has confirmed in this epoch that both logs match; see the second invariant.
    private boolean isConfirmed;

    /// The durable offset that was last reported to the leader.
    private long reportedEnd = -1;

    private long leaderHighWatermark;
    private long leaderLogStart;

    /// The size of the next batch if it did not fit into the last response, else 0.
    private int incompleteBatchBytes;

    FollowerState(
            Partition partition,
            Log log,
            PartitionLeadership leadership,
            PurgeCheck purgeCheck,
            ShardReplication replication) {
        this.partition = partition;
        this.log = log;
        this.leadership = leadership;
        this.purgeCheck = purgeCheck;
        this.replication = replication;
        this.truncationGuard = replication.truncationGuard();
    }

    @Override
    public PartitionId id() {
        return partition.id();
    }

    @Override
    public String topic() {
        return partition.topic();
    }

    @Override
    public long logEndOffset() {
        return partition.logEndOffset();
    }

    @Override
    public void truncate(Action action) {
        replication.restart(partition, action);
    }

    @Override
    public boolean isCurrent() {
        return partition.role().followerState() == this && !isPaused;
    }

    /// The leader is dormant with the same log, so all records here are committed, and there is nothing to fetch.
    void pause() {
        isPaused = true;
        leaderHighWatermark = log.endOffset();
        truncationGuard.forget(partition);
    }

    boolean isPaused() {
        return isPaused;
    }

    @Override
    public int nodeId() {
        return leadership.nodeId();
    }

    @Override
    public int leader() {
        return leadership.state().leader();
    }

    int epoch() {
        return leadership.epoch();
    }

    @Override
    public boolean isInSyncOrEligible() {
        return partition.leadership().isInSyncOrEligible();
    }

    private boolean isVerified() {
        return partition.state().isVerified(nodeId());
    }

    private boolean isInSync() {
        return partition.state().inSync().contains(nodeId());
    }

    @Override
    public FetchPosition fetchPosition(int maxBytes) {
        int fetchBytes = Math.max(maxBytes, incompleteBatchBytes);
        return new FetchPosition(
                id(), log.endOffset(), log.checkpointedStartOffset(), epoch(), lastEpoch(), fetchBytes);
    }

    @Override
    public long logStart() {
        return log.checkpointedStartOffset();
    }

    @Override
    public Action onFetched(FetchedPartition fetched, int maxBytes) {
        return isCurrent()
                ? partition.role().onFetched(fetched, maxBytes)
                : new Action.Backoff("this node does not follow the leader any more");
    }

    /// Appends what the leader sent to the log's buffer; [ReplicaRole] writes it afterwards.
    Action applyFetched(FetchedPartition fetched, int maxBytes) throws IOException {
        if (fetched.code() == Errors.OFFSET_OUT_OF_RANGE) return onOutOfRange(fetched);
        if (fetched.code() == Errors.UNKNOWN_LEADER_EPOCH && isOfReplacedQuorum()) return truncateLaterEpochs(fetched);
        if (fetched.code() != Errors.NONE) return new Action.Backoff("the leader returned " + fetched.code());
        boolean diverges = fetched.divergingEpoch() >= 0 || fetched.divergingEnd() >= 0;
        // the epochs of lost records are lost with them, so a difference from there on says nothing of the leader
        boolean isExplained = partition.hasCorruptRecords() && fetched.divergingEnd() >= partition.firstCorruptOffset();
        var restoration = !diverges || isExplained ? partition.role().restoration() : null;
        if (restoration != null) return restoration;
        if (diverges) return onDiverged(fetched);
        var obstacle = checkPurges(fetched.purgePoint());
        if (obstacle != null) return obstacle;
        if (!isConfirmed) truncationGuard.forget(partition);
        isConfirmed = true;
        leaderHighWatermark = Math.max(leaderHighWatermark, fetched.highWatermark());
        leaderLogStart = Math.max(leaderLogStart, fetched.logStartOffset());
        // deleting what the leader has deleted frees space here, too
        boolean needsSpace = fetched.records().hasRemaining() || !isInSync();
        if (needsSpace && !partition.takesRecords()) return new Action.Backoff(log.refusalReason());
        if (needsSpace && log.pausesFollower(isInSync())) return new Action.Backoff("the disk lags behind");
        failures = 0;
        long previousEnd = log.endOffset();
        var failure = append(fetched.records(), fetched.age());
        if (failure != null) return failure;
        int fetchedBytes = fetched.records().remaining();
        backlog.onFetched(leaderHighWatermark, log.endOffset() - previousEnd, fetchedBytes);
        boolean hasMore =
                log.endOffset() < leaderHighWatermark || fetched.records().remaining() >= maxBytes;
        return new Action.Continue(hasMore);
    }

    /// What has to be done before records of the leader are appended; null if nothing.
    private @Nullable Action checkPurges(PurgePoint leaderPoint) {
        return switch (purgeCheck.check(log, leaderPoint)) {
            case APPEND -> null;
            case WAIT -> new Action.Backoff("the purge point is being written");
            case START_ANEW -> {
                // the leader purges only what is committed, so this node has not heard yet that it is out of sync
                if (isVerified()) yield new Action.Backoff("the leader has purged what is missing here");
                LOG.info(
                        "{}: copying the partition anew, because this replica ends at offset {}, and tombstones or"
                                + " transaction markers up to offset {} have expired",
                        this,
                        log.endOffset(),
                        leaderPoint.end());
                yield new Action.StartAnew();
            }
        };
    }

    /// Truncates to the end of the largest epoch that both logs have, in the shorter of the two: up to there they
    /// match (KIP-101, KIP-279). If this log does not have the leader's epoch, it is truncated to the end of its
    /// own next lower one, and the leader compares again.
    private Action onDiverged(FetchedPartition fetched) {
        // after an unclean election, the leader may have new records at offsets that this log has deleted
        boolean divergesBeforeStart = fetched.divergingEnd() >= 0 && fetched.divergingEnd() < log.startOffset();
        if (divergesBeforeStart && !isVerified())
            return ifAllowed(new Action.Restart(0, null), fetched.divergingEnd(), fetched);
        var local = log.epochs().endOffsetFor(fetched.divergingEpoch(), log.endOffset());
        long common = local.epoch() == fetched.divergingEpoch() || local.endOffset() < 0
                ? fetched.divergingEnd()
                : local.endOffset();
        long end = local.endOffset() < 0 ? common : Math.min(common, local.endOffset());
        return truncate(end, fetched);
    }

    private boolean isOfReplacedQuorum() {
        return lastEpoch() > epoch() && partition.state().supersedes(lastEpoch()) && !isVerified();
    }

    /// The leader can compare the logs only without the epochs after its own.
    private Action truncateLaterEpochs(FetchedPartition fetched) {
        long end = log.epochs().endOffsetFor(epoch(), log.endOffset()).endOffset();
        return end > log.startOffset() ? truncate(end, fetched) : ifAllowed(new Action.Restart(0, null), end, fetched);
    }

    /// Truncates what the leader does not have.
    private Action truncate(long commonEnd, FetchedPartition fetched) {
        long end = Math.max(commonEnd, log.startOffset());
        if (end >= log.endOffset()) {
            return new Action.Backoff(
                    "the logs diverge at %d, and this one ends at %d".formatted(commonEnd, log.endOffset()));
        }
        // compaction has removed records before `end` because of later records, which the leader does not have
        boolean isCompacted = end < log.compactedEnd() && !isVerified();
        return ifAllowed(isCompacted ? new Action.StartAnew() : new Action.Truncate(end), end, fetched);
    }

    /// @param end from where on the leader lacks the records of this log
    private Action ifAllowed(Action truncation, long end, FetchedPartition fetched) {
        return truncationGuard.allows(partition, end, fetched.highWatermark())
                ? truncation
                : new Action.Backoff("the leader lacks records that may be committed");
    }

    private Action onOutOfRange(FetchedPartition fetched) {
        if (fetched.logStartOffset() == log.endOffset()
                && partition.highWatermark() >= log.endOffset()
                && !new Removal.Restart(partition).keepsRecords()) {
            leaderLogStart = Math.max(leaderLogStart, fetched.logStartOffset());
            return new Action.Backoff("the leader has deleted everything that is in this log");
        }
        if (fetched.logStartOffset() >= log.endOffset()) return restart(fetched);
        // in this response the high watermark field holds the leader's log end offset
        if (fetched.highWatermark() >= 0 && fetched.highWatermark() < log.endOffset()) {
            boolean isRestLost = partition.role().logPosition().readableEnd() <= fetched.highWatermark();
            var restoration = isRestLost ? partition.role().restoration() : null;
            if (restoration != null) return restoration;
            return fetched.highWatermark() < log.startOffset()
                    ? ifAllowed(restart(fetched), fetched.highWatermark(), fetched)
                    : truncate(fetched.highWatermark(), fetched);
        }
        return new Action.Backoff("the leader does not have offset " + log.endOffset());
    }

    private static Action restart(FetchedPartition fetched) {
        return new Action.Restart(fetched.logStartOffset(), fetched.producerSnapshot());
    }

    /// Appends every complete batch that the log does not have yet. The last one may be incomplete, and is fetched
    /// again.
    ///
    /// @return what has to be done before the rest can be appended; null when everything has been
    private @Nullable Action append(ByteBuffer bytes, @Nullable SegmentAge age) throws IOException {
        int position = bytes.position();
        incompleteBatchBytes = 0;
        while (bytes.limit() - position >= RecordBatch.HEADER_BYTES) {
            var batch = new RecordBatch(bytes, position);
            int size = batch.sizeBytes();
            if (size < RecordBatch.HEADER_BYTES) return invalidBatch("it has %d bytes".formatted(size));
            if (bytes.limit() - position < size) {
                incompleteBatchBytes = size;
                break;
            }
            var reason = invalidReason(batch);
            if (!reason.isEmpty()) return invalidBatch(reason);
            if (batch.endOffset() > log.endOffset()) {
                if (batch.baseOffset() < log.endOffset()) return onBatchAcrossEnd(batch);
                if (!hasValidEpoch(batch)) return invalidBatch("after epoch %d comes %s".formatted(lastEpoch(), batch));
                log.appendAsFollower(batch, age);
            }
            position += size;
        }
        return null;
    }

    private static Action invalidBatch(String reason) {
        return new Action.Backoff("the leader sent an invalid batch: " + reason);
    }

    /// Why a batch must not be appended; empty when it is valid.
    private static String invalidReason(RecordBatch batch) {
        return BatchParser.validateStored(batch);
    }

    /// An empty log may start in the middle of a batch, after DeleteRecords. A follower stores whole batches, so
    /// it restarts at the first offset of this one. The files may still hold some of the deleted records.
    private Action onBatchAcrossEnd(RecordBatch batch) {
        return log.startOffset() == log.endOffset()
                ? new Action.Restart(batch.baseOffset(), null)
                : invalidBatch("%s overlaps the log end offset %d".formatted(batch, log.endOffset()));
    }

    /// Checks the batch's leader epoch, which no checksum covers because leaders write it.
    private boolean hasValidEpoch(RecordBatch batch) {
        int leaderEpoch = batch.partitionLeaderEpoch();
        return leaderEpoch >= lastEpoch() && leaderEpoch <= epoch();
    }

    private int lastEpoch() {
        return partition.role().lastEpoch();
    }

    /// Up to which offset consumers may read from this follower.
    long visibleEnd() {
        return log.startOffset() < leaderLogStart ? 0 : Math.min(leaderHighWatermark, log.durableEnd());
    }

    /// Deletes what the leader has deleted.
    void advanceLogStart() throws IOException {
        long start = Math.min(leaderLogStart, log.durableEnd());
        if (start > log.startOffset()) log.advanceStartOffset(start);
    }

    @Override
    public @Nullable DurableOffset pollDurableOffset() {
        long end = log.durableEnd();
        if (!isConfirmed || end == reportedEnd) return null;
        reportedEnd = end;
        return new DurableOffset(id(), epoch(), end);
    }

    @Override
    public int countFailure() {
        backlog.reset();
        return failures++;
    }

    @Override
    public int lastBacklogBytes() {
        return backlog.lastBytes();
    }

    @Override
    public void onConnectionLost() {
        backlog.reset();
        resetReported();
    }

    @Override
    public void resetReported() {
        isConfirmed = false;
        reportedEnd = -1;
    }

    @Override
    public String toString() {
        return "%s follows node %d in epoch %d".formatted(partition, leader(), epoch());
    }
}
