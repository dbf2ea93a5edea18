package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.log.config.LogConfig;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.producer.ProducerView;
import io.millrace.logdir.BrokenInvariantException;
import io.millrace.model.Promise;
import io.millrace.model.link.MirrorState;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a link does with the log of a partition. Belongs to the partition's loop.
///
/// Invariant: copied batches keep the leader epochs of the source, which are below the partition's own leader
/// epoch. That epoch enters the log's history only when the mirror is detached. So followers and consumers compare
/// logs by epoch as they always do.
public final class MirrorLog {

    /// Sends the batches of producers to the source.
    @FunctionalInterface
    public interface Forwarder {

        /// Like [Partition#append], for a batch with a valid checksum.
        Promise<AppendResult> forward(RecordBatch batch, AppendOptions options, Runnable release);
    }

    private final Partition partition;
    private final Log log;
    private final ShardReplication replication;
    private @Nullable Forwarder forwarder;

    MirrorLog(Partition partition, Log log, ShardReplication replication) {
        this.partition = partition;
        this.log = log;
        this.replication = replication;
    }

    /// Appends valid batches of the source as they are. Their bytes are not needed any more when this returns. A
    /// failure takes the partition offline.
    public void append(List<RecordBatch> batches) {
        long bytes = 0;
        try {
            if (!partition.isLeader() || !hasEpochsOfSource())
                throw new BrokenInvariantException(partition + " gets batches of a source that it does not copy");
            for (var batch : batches) {
                if (batch.partitionLeaderEpoch() >= partition.leadership().epoch())
                    throw new BrokenInvariantException("%s is not older than %s".formatted(batch, partition.state()));
                log.appendAsFollower(batch, null);
                onAccepted(batch);
                partition.metrics().countAppend(batch);
                bytes += batch.sizeBytes();
            }
            log.write();
        } catch (IOException e) {
            partition.goOffline(e);
            return;
        }
        partition.onWritten(bytes);
    }

    /// Why this leader cannot take batches now; empty if it can.
    public String obstacle() {
        var refusal = partition.appendRefusal((short) -1);
        if (refusal != null) return refusal.reason();
        return partition.takesRecords() ? "" : log.refusalReason();
    }

    /// The leader epoch of the last batch; -1 if it is unknown.
    public int lastEpoch() {
        return log.epochs().latest();
    }

    /// The settings for retention and compaction.
    public LogConfig config() {
        return partition.config().log();
    }

    /// Deletes what the source has deleted, as far as it is committed here.
    public void advanceStart(long offset) {
        long start = Math.min(offset, partition.highWatermark());
        if (start <= partition.logStartOffset() || !partition.isLeader()) return;
        try {
            partition.deletions().deleteBefore(start);
        } catch (IOException e) {
            partition.goOffline(e);
        }
    }

    /// Whether this node leads, and every replica that could succeed it has exactly this log.
    public boolean isSettled() {
        return isConfirmed() && partition.hasAllCommittedRecords() && partition.highWatermark() == log.endOffset();
    }

    /// Whether this node leads, and all in-sync replicas have compared their logs with its log in this leader
    /// epoch.
    public boolean isConfirmed() {
        var leader = partition.role().leaderState();
        var leadership = partition.leadership();
        return leader != null
                && leadership.hasEnoughInSync()
                && !leadership.isUnconfirmed()
                && leader.committedEnd(0) >= 0;
    }

    /// The producers with an open transaction, the oldest transaction first.
    public List<ProducerView> openTransactions() {
        if (!log.producers().hasOpenTransactions()) return List.of();
        return partition.producers().stream()
                .filter(producer -> producer.txnFirstOffset() >= 0)
                .sorted(Comparator.comparingLong(ProducerView::txnFirstOffset))
                .toList();
    }

    /// Null if the log does not know the producer.
    public @Nullable ProducerView producer(long producerId) {
        return log.producers().find(producerId);
    }

    /// Whether the log has this batch of an idempotent producer, committed or not.
    public boolean contains(RecordBatch batch) {
        var check = log.producers().check(batch);
        return check instanceof ProducerStateTable.Check.Duplicate
                || check instanceof ProducerStateTable.Check.ForgottenDuplicate;
    }

    /// @param newForwarder null while no link copies the partition
    public void setForwarder(@Nullable Forwarder newForwarder) {
        forwarder = newForwarder;
    }

    @Nullable
    Forwarder forwarder() {
        return forwarder;
    }

    /// See [PartitionExtension.Host#expectRetry].
    public void expectRetry(RecordBatch batch) {
        partition.appender().expectRetry(batch);
    }

    /// The source has this batch, so later batches of its producer may follow.
    public void onAccepted(RecordBatch batch) {
        if (batch.hasProducerId()) partition.appender().lowestSequences().remove(batch.producerId());
    }

    /// Whether the leader adds no epoch of its own to the log.
    boolean hasEpochsOfSource() {
        var state = state();
        return state != null
                && (state.isCopying() || state == MirrorState.TRUNCATING || state == MirrorState.RECEIVING);
    }

    /// Whether retention and compaction wait, because records are about to be saved.
    boolean isFrozen() {
        var state = state();
        return state != null && state.isRewinding();
    }

    /// The offset to which this replica still has to truncate; -1 if there is none.
    public long pendingTruncation() {
        if (state() != MirrorState.TRUNCATING) return -1;
        var fork = replication.image().links().partition(partition.id()).fork();
        if (fork == null) return -1;
        long end = Math.max(log.endOffset(), partition.tiers().remote().endOffset());
        return fork.offset() < end ? fork.offset() : -1;
    }

    /// False if records after `offset` may have left traces before it, or in the object store. How far a log is
    /// compacted is unknown after a crash, and to a replica that has copied a compacted log.
    public boolean canTruncateTo(long offset) {
        return offset >= partition.tiers().localStartOffset()
                && (offset == 0 || !partition.config().isCompacted())
                && offset >= log.compactedEnd()
                && offset >= partition.tiers().remote().endOffset();
    }

    /// The offset from which `retention.consumers` must keep the records: for mirrors in other clusters, or
    /// because only the source of this mirror decides what is deleted.
    long firstNeededOffset() {
        var links = replication.image().links();
        if (links.isReadOnly(partition.topicId())) return 0;
        return links.exports(partition.topicId()).stream()
                .mapToLong(export -> export.firstNeededOffset(partition.id().index()))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private @Nullable MirrorState state() {
        var mirror = replication.image().links().mirror(partition.topicId());
        return mirror == null ? null : mirror.state();
    }
}
