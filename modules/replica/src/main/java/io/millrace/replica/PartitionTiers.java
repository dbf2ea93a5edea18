package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.log.SegmentSpan;
import io.millrace.log.TierableLog;
import io.millrace.log.config.LogConfig;
import io.millrace.log.producer.ProducerView;
import io.millrace.metadata.command.StoreCommand.RemoteLogChange;
import io.millrace.metadata.command.StoreCommand.Replacement;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.fetch.Follower;
import io.millrace.replica.read.TimeResult;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Where the records of a partition are: in the object store from [#startOffset] to the remote end, and in the
/// local log from [#localStartOffset] on. Decides when local segments go. Belongs to the partition's loop.
///
/// Invariants of a tiered partition:
/// 1. Its start offset is that of the [RemoteLog], and advances only through the controller. The start offset of
///    the [Log] is the local start.
/// 2. The local start never passes the remote end of a committed [RemoteLog].
/// 3. A leader has the same records as the store, or its log begins where the store ends.
public final class PartitionTiers extends ReplicaTiers {

    /// A segment that is closed within this time counts as closed in a preview of retention.
    private static final long SOON_MS = 3_600_000;

    /// Segments that have been uploaded go at once, because their space may be needed.
    private static final long MAX_FILE_DELETE_DELAY_MS = 1_000;

    /// A follower that misses more than this many segments of uploaded records does not copy them.
    private static final int MAX_COPIED_SEGMENTS = 8;

    private final Partition partition;
    private final Log log;
    private final ShardReplication replication;

    private long settledEnd;

    PartitionTiers(Partition partition, Log log, ShardReplication replication) {
        super(partition, replication);
        this.partition = partition;
        this.log = log;
        this.replication = replication;
    }

    @Override
    TopicConfig config() {
        return partition.config();
    }

    @Override
    long logStart() {
        return log.startOffset();
    }

    /// The settings of the local log.
    LogConfig localConfig() {
        return isEnabled() ? logConfig().withMaxFileDeleteDelay(MAX_FILE_DELETE_DELAY_MS) : logConfig();
    }

    public TierableLog local() {
        return log.tierableLog();
    }

    @Override
    public BackupState backupState() {
        var producers = log.producers();
        var position = producers.position(partition.highWatermark(), partition.lastStableOffset());
        var transactional = position.hasTransactions()
                ? producers.activeProducers().stream()
                        .filter(producer -> producer.coordinatorEpoch() >= 0)
                        .map(ProducerView::producerId)
                        .toList()
                : List.<Long>of();
        return new BackupState(
                Math.min(producers.firstTransactionOffset(), partition.highWatermark()),
                position,
                transactional,
                partition.config().hadDelays() ? producers.lastDelivery() : null);
    }

    /// No restore from the newest backup, or a later backup, gives up transactions before this offset.
    public void onSettled(long offset) {
        settledEnd = offset;
    }

    /// The store is compacted only before this offset. Otherwise a value that a restore gives up could replace a
    /// value that it keeps, or a later job an unfinished job.
    public long compactionLimit() {
        boolean mayBeRolledBack =
                log.producers().hasMarkers() && replication.image().level().includes(ClusterLevel.CONSISTENT_BACKUPS);
        return Math.min(
                mayBeRolledBack ? settledEnd : Long.MAX_VALUE,
                partition.deletions().jobs().limit());
    }

    /// Deletes the records before `offset`; those of a tiered partition once the controller has committed that.
    /// A followed partition starts where its source does.
    void advanceStart(long offset) throws IOException {
        if (offset <= startOffset()
                || replication
                        .image()
                        .remoteLogs()
                        .followed()
                        .contains(partition.id().topicId())) return;
        if (isTiered())
            replication
                    .remoteLogs()
                    .submit(new RemoteLogChange(
                            partition.id(), partition.leadership().epoch(), offset, null));
        else log.advanceStartOffset(offset);
    }

    /// Replaces the objects of the partition, if they still have `expectedVersion`. One replacement at a time.
    ///
    /// @param leaderEpoch the epoch in which the objects were written
    /// @param start       the start offset advances to it in the same step
    /// @return true when the image has the objects; false when that leader epoch is over, whatever became of them
    public Promise<Boolean> commit(int leaderEpoch, long start, Replacement replacement) {
        if (replication.remoteLogs().isReplacing(partition.id(), leaderEpoch)) {
            partition.onBrokenInvariant("two replacements of objects at once: " + replacement);
            return Promise.completed(false);
        }
        return replication
                .remoteLogs()
                .submit(new RemoteLogChange(partition.id(), leaderEpoch, Math.max(start, startOffset()), replacement));
    }

    /// The first offset that all in-sync replicas have on their disks, as far as this leader knows.
    public long firstOffsetOnAllReplicas() {
        var leader = partition.role().leaderState();
        return leader == null ? localStartOffset() : leader.highestLogStart(localStartOffset());
    }

    /// The image has another [RemoteLog].
    void onRemoteLogChanged() {
        if (!partition.isLeader()) return;
        if (remote().endOffset() > log.endOffset()) {
            restartAtRemoteEnd();
            return;
        }
        applyRetention();
        partition.deletions().onLogStartAdvanced();
    }

    /// Whether this log lacks records that an earlier leader has uploaded, or has others in their place. That
    /// happens after an unclean election or a restore. Logs that agree in the epoch of one offset agree before it.
    boolean differsFromStore() {
        var remote = remote();
        if (remote.endOffset() > log.endOffset()) return true;
        var objects = remote.objects();
        if (objects == null || objects.offsets().end() <= log.startOffset()) return false;
        int localEpoch = log.epochs().epochOf(objects.offsets().end() - 1);
        return localEpoch >= 0 && objects.lastEpoch() >= 0 && localEpoch != objects.lastEpoch();
    }

    /// Whether a leader with an older disk may have uploaded other records in place of those of this follower.
    boolean mayHaveOtherRecordsThanStore() {
        return remote().hasRecords()
                && (TruncationGuard.hasMissedComparison(partition)
                        || History.of(replication.image())
                                .isRestoredBetween(
                                        partition.role().lastEpoch(),
                                        partition.state().leaderEpoch()));
    }

    /// Closes the partition, and opens it again with an empty log that begins where the store ends.
    void restartAtRemoteEnd() {
        replication.restart(partition, new Follower.Action.SkipTo(remote().endOffset()));
    }

    @Override
    public int epochOf(long offset) {
        return log.epochs().epochOf(offset);
    }

    /// Where a follower continues that asks for `offset`: there, or at the segment in which the store ends. A
    /// replica in the ISR has all uploaded records, so it never skips any.
    ///
    /// @param isEmpty whether the follower has no records
    long firstOffsetToCopy(long offset, boolean isEmpty) {
        long first = log.firstStoredOffset();
        var remote = remote();
        if (offset >= remote.endOffset() || !remote.hasRecords()) return first;
        long tail =
                Math.max(first, local().segmentAt(remote.endOffset()).offsets().first());
        if (offset >= tail) return first;
        boolean isFarBehind = offset < first
                || isEmpty
                || local().bytesFrom(offset) - local().bytesFrom(tail)
                        > (long) MAX_COPIED_SEGMENTS * logConfig().segmentBytes();
        return isFarBehind ? tail : first;
    }

    /// Applies the retention of the topic to the local segments, and the local retention to those that have been
    /// uploaded. Only a leader does that; followers delete what it has deleted.
    public void applyRetention() {
        if (!partition.isLeader()) return;
        var remote = remote();
        long committed = partition.highWatermark();
        try {
            long start = remote.firstLocalOffset();
            if (isTiered()) {
                expireLocalSegments(committed);
                start = Math.max(
                        start,
                        local().firstRetainedOffset(
                                        settings().localRetentionMs(),
                                        settings().localRetentionBytes(),
                                        endOfUploaded()));
                if (logConfig().compaction().isEnabled()) local().rollIfOverdue();
            }
            advanceLocalStart(Math.min(start, committed));
        } catch (IOException e) {
            partition.goOffline(e);
        }
    }

    /// The start offset that the partition would get now with another retention. Objects expire one by one, and
    /// only their manifest tells how many; so if the oldest object would expire, the result is an upper bound.
    ///
    /// @param retentionMs    -1 for no limit
    /// @param retentionBytes -1 for no limit
    /// @param storeTimeMs    the time of the store's clock
    public long startOffsetWith(long retentionMs, long retentionBytes, long storeTimeMs) {
        long retained = local().firstRetainedOffset(retentionMs, retentionBytes, partition.highWatermark());
        long start = retained > log.startOffset() ? retained : partition.logStartOffset();
        var objects = remote().objects();
        if (objects == null) return start;
        long newerBytes = objects.bytes()
                - objects.oldest().bytes()
                + local().bytesFrom(Math.max(objects.offsets().end(), log.startOffset()));
        boolean isOldestExpired =
                (retentionMs >= 0 && storeTimeMs - objects.oldest().appendedMs() > retentionMs)
                        || (retentionBytes >= 0 && newerBytes >= retentionBytes);
        if (!isOldestExpired) return start;
        // whatever follows the first segment that stays is within both limits
        return Math.max(
                start,
                Math.min(
                        objects.offsets().end(),
                        local().segmentAt(retained).offsets().end()));
    }

    /// The end of the segment that reaches beyond a size limit, if further writes would soon push it out; otherwise
    /// 0. An active segment stays until it is closed. But objects are cut at every upload, so with a store the
    /// result is an upper bound.
    ///
    /// @param rollsSoon whether a change of the settings closes the active segment
    public long endOfExcess(long retentionBytes, boolean rollsSoon) {
        long retained = local().firstRetainedOffset(-1, retentionBytes, partition.highWatermark());
        var segment = local().segmentAt(retained);
        long bytes = local().bytesFrom(retained);
        var objects = remote().objects();
        if (objects != null)
            bytes = objects.bytes()
                    + local().bytesFrom(Math.max(objects.offsets().end(), log.startOffset()));
        boolean isCutSoon =
                segment.isClosed() || isTiered() || rollsSoon || logConfig().segmentMs() < SOON_MS;
        return isCutSoon && bytes > retentionBytes ? segment.offsets().end() : 0;
    }

    /// The store has a copy of the local records before this offset.
    private long endOfUploaded() {
        var reader = replication.remoteReader();
        return reader != null && reader.mayLackRecords(partition.id())
                ? log.startOffset()
                : Math.min(remote().endOffset(), partition.highWatermark());
    }

    /// If a local segment has expired, so has everything before it.
    private void expireLocalSegments(long committed) throws IOException {
        var config = logConfig();
        if (!config.deletesOldSegments()) return;
        long safeEnd = Math.min(committed, partition.deletions().jobs().limit());
        long first = local().firstRetainedOffset(config.retentionMs(), config.retentionBytes(), safeEnd);
        if (first > log.startOffset())
            advanceStart(partition.deletions().input().limitRetention(first));
    }

    private void advanceLocalStart(long offset) throws IOException {
        if (offset <= log.startOffset()) return;
        log.advanceStartOffset(offset);
        partition.fetchWaiters().notifyFollowers();
    }

    /// The oldest local segment, if it is closed and has been uploaded.
    public Optional<SegmentSpan> oldestUploadedSegment() {
        var oldest = local().segmentAt(log.startOffset());

        boolean mayGo = !partition.isOffline()
                && oldest.isClosed()
                && oldest.offsets().end() <= endOfUploaded()
                && oldest.offsets().end() > log.startOffset();
        return mayGo ? Optional.of(oldest) : Optional.empty();
    }

    /// Deletes the [#oldestUploadedSegment], whatever the local retention is, on a leader or on a follower.
    public void dropOldestUploadedSegment() {
        try {
            advanceLocalStart(oldestUploadedSegment()
                    .map(segment -> segment.offsets().end())
                    .orElse(0L));
        } catch (IOException e) {
            partition.goOffline(e);
        }
    }

    /// Frees the space of some segments before the local start.
    public void deleteSegments() {
        partition.deletions().consumed().deleteSegments();
    }

    /// An upload has found a corrupt batch: has the log verified, and repaired if it has other replicas.
    public void onCorruptBatch(long offset, IOException cause) {
        partition.reader().onCorruptBatch(offset, cause);
    }

    /// Searches the store; see [RemoteReader#findByTime].
    public Promise<TimeResult> findByTime(long timestampMs, OffsetRange offsets) {
        var reader = replication.remoteReader();
        return reader == null
                ? Promise.completed(TimeResult.UNAVAILABLE)
                : reader.findByTime(partition, timestampMs, offsets);
    }

    /// Null if this node has no object store.
    @Nullable
    RemoteReader remoteReader() {
        return replication.remoteReader();
    }
}
