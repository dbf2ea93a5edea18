package io.millrace.replica;

import io.millrace.disk.TransientDiskException;
import io.millrace.log.EpochEnd;
import io.millrace.log.Log;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.log.read.ColdLookup;
import io.millrace.log.read.LogReadResult;
import io.millrace.log.read.LogSlice;
import io.millrace.logdir.BrokenInvariantException;
import io.millrace.model.OffsetRange;
import io.millrace.model.PurgePoint;
import io.millrace.replica.read.ReadContext;
import io.millrace.replica.read.ReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the log of a partition, up to the offset that the kind of reader may see: consumers, followers, or this
/// node.
///
/// Consumers must never see a high watermark go back. But a new leader learns only gradually what its predecessor
/// committed, and followers always lag a little. So [#UNKNOWN_HIGH_WATERMARK] is reported by a leader that is not
/// certain, and by any replica whose high watermark is below the requested offset.
public final class PartitionReader {

    /// Reported instead of a high watermark that is not certain.
    static final long UNKNOWN_HIGH_WATERMARK = -1;

    /// The records cannot be read here. Clients ask for the leader again, which is soon another replica.
    private static final ReadResult.Refused RETRY_ELSEWHERE =
            new ReadResult.Refused(Errors.KAFKA_STORAGE_ERROR, -1, -1);

    static final long NEVER_CONSUMED = Long.MIN_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(PartitionReader.class);

    private final Partition partition;
    private final Log log;
    private final CorruptionDetector corruptionDetector;
    private final ShardReplication replication;

    /// When a consumer last got records. The [PartitionSlot] keeps it while the replica is dormant.
    long consumedNs = NEVER_CONSUMED;

    PartitionReader(Partition partition, Log log, ShardReplication replication) {
        this.partition = partition;
        this.log = log;
        this.corruptionDetector = new CorruptionDetector(partition, log, replication);
        this.replication = replication;
    }

    /// See [Partition#read].
    ReadResult read(ReadContext reader, long offset, int maxBytes, boolean atLeastOneBatch) {
        corruptionDetector.onFetch(reader, offset);
        if (offset != log.endOffset()) partition.usage().onUsed();
        var error = checkReader(reader);
        if (error != Errors.NONE) return new ReadResult.Refused(error, -1, -1);
        if (reader instanceof ReadContext.Follower follower) {
            partition.maintenance().onCopying(follower.node(), offset);
            long first = partition.tiers().firstOffsetToCopy(offset, follower.lastEpoch() < 0);
            var divergence = offset < first ? null : findDivergence(follower.lastEpoch(), offset);
            if (divergence != null) return divergence;
            if (offset < first || offset > log.endOffset()) {
                return new ReadResult.Refused(Errors.OFFSET_OUT_OF_RANGE, log.endOffset(), first);
            }
        } else {
            if (offset < partition.tiers().localStartOffset())
                return readRemote(reader, offset, maxBytes, atLeastOneBatch);
            var truncation = reader instanceof ReadContext.Consumer consumer
                    ? findTruncation(consumer.lastEpoch(), offset)
                    : null;
            if (truncation != null) return truncation;
            if (offset > log.endOffset()) return outOfRange(offset);
            if (isIntactOnlyInStore(offset)) return readRemote(reader, offset, maxBytes, atLeastOneBatch);
        }
        return readWithin(reader, offset, maxBytes, atLeastOneBatch);
    }

    private boolean isIntactOnlyInStore(long offset) {
        return log.isQuarantined(offset)
                && offset < partition.tiers().remote().endOffset()
                && !corruptionDetector.mayBeRestored();
    }

    /// Only leaders read the store. The image of a follower may not have the latest upload or deletion yet,
    /// so a follower that serves without a quorum reads only as far as the store goes in its image.
    private ReadResult readRemote(ReadContext reader, long offset, int maxBytes, boolean atLeastOneBatch) {
        var tiers = partition.tiers();
        boolean canStandIn =
                partition.servesWithoutQuorum() && offset < tiers.remote().endOffset();
        boolean isForLeader = !partition.isLeader() && !canStandIn;
        if (isForLeader && tiers.isTiered() && offset >= tiers.remote().startOffset())
            return new ReadResult.Refused(Errors.NOT_LEADER_OR_FOLLOWER, -1, -1);
        if (offset < partition.logStartOffset()) return outOfRange(offset);
        var store = tiers.remoteReader();
        if (store == null) return RETRY_ELSEWHERE;
        long highWatermark = reportedHighWatermark(reader, offset);
        long end = visibleEnd(reader);
        if (offset >= end) return records(reader, null, highWatermark);
        var request = new RemoteReader.Request(
                new OffsetRange(offset, end), maxBytes, atLeastOneBatch, isReadCommitted(reader));
        return switch (store.read(partition, request)) {
            case RemoteReader.Result.Batches(var slice) -> records(reader, slice, highWatermark);
            case RemoteReader.Result.Missing(var download) -> download;
            case RemoteReader.Result.Lost() -> refusedOffset(Errors.CORRUPT_MESSAGE);
            case RemoteReader.Result.End() -> {
                long next = offset < tiers.localStartOffset()
                        ? tiers.localStartOffset()
                        : tiers.remote().endOffset();
                yield readWithin(reader, Math.min(next, log.endOffset()), maxBytes, atLeastOneBatch);
            }
        };
    }

    void onCorruptBatch(long offset, IOException cause) {
        corruptionDetector.onReadFailure(offset, cause);
    }

    /// Whether the result of a consumer's read at `offset` is certain. If not, it holds only if this node
    /// [is still the leader][Partition#isStillLeader]: the consumer may have read records of a new leader that
    /// this node does not know of yet.
    public boolean isCertain(ReadResult.Done result, long offset) {
        if (!partition.isLeader() || offset < partition.logStartOffset()) return true;
        return switch (result) {
            case ReadResult.Records _ -> true;
            case ReadResult.Refused refused -> refused.code() != Errors.OFFSET_OUT_OF_RANGE;
            case ReadResult.Diverged _ -> false;
        };
    }

    /// The disk look-up that the fetch after the last read will need. Run it on a file thread in the meantime,
    /// then pass it to [#completeLookup] or release it.
    public Optional<ColdLookup> nextColdLookup() {
        return partition.isOffline() ? Optional.empty() : log.reader().nextLookup();
    }

    /// The same for a fetch that will begin at `offset`, before the end of what the last one got.
    public Optional<ColdLookup> nextColdLookup(ReadContext reader, long offset, int maxBytes) {
        return partition.isOffline()
                ? Optional.empty()
                : log.reader().lookupFor(offset, visibleEnd(reader), maxBytes, isReadCommitted(reader));
    }

    /// Takes the result of a finished disk look-up, so that the same read can continue.
    ///
    /// @return the error if nothing can be read there; empty if the caller should read again
    public Optional<ReadResult.Refused> completeLookup(ColdLookup lookup) {
        try {
            log.reader().onLookupDone(lookup);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(onReadFailure(lookup.offset(), e));
        }
    }

    /// An empty result with the current offsets, for a fetch that ran out of time before the disk was read.
    public ReadResult.Records emptyResult(ReadContext reader) {
        return new ReadResult.Records(
                null,
                partition.highWatermark(),
                partition.lastStableOffset(),
                startOffset(reader),
                isReadCommitted(reader) ? List.of() : null,
                purgePoint(),
                null);
    }

    /// A consumer gets records.
    public void markConsumed() {
        consumedNs = replication.clock().monotonicNs();
    }

    long unreadNs() {
        return unreadNs(consumedNs, replication.clock().monotonicNs());
    }

    static long unreadNs(long consumedNs, long nowNs) {
        return consumedNs == NEVER_CONSUMED ? Long.MAX_VALUE : nowNs - consumedNs;
    }

    /// The leader epoch of the record at `offset`, -1 if it is unknown.
    public int epochOf(long offset) {
        return log.epochs().epochOf(offset);
    }

    /// One past the last record that followers can read.
    public long writtenEnd() {
        return log.writtenEnd();
    }

    /// Up to where the log may lack tombstones and transaction markers.
    public PurgePoint purgePoint() {
        return log.purges().point();
    }

    /// See [Log#readProducerSnapshot]. Blocks; any thread.
    public @Nullable ByteBuffer readProducerSnapshot(long offset) {
        return log.readProducerSnapshot(offset);
    }

    /// Null when the follower's log matches this one up to `offset`, else where they diverge.
    private @Nullable ReadResult findDivergence(int lastEpoch, long offset) {
        if (lastEpoch < 0) return null;
        // a mirror that has deleted all its records has no epochs to compare
        if (log.epochs().latest() < 0
                && offset <= log.endOffset()
                && partition.mirror().hasEpochsOfSource()) return null;
        if (lastEpoch > log.epochs().latest()) {
            // the previous leader of a mirror may have copied a later epoch of the source
            if (partition.mirror().hasEpochsOfSource())
                return new ReadResult.Diverged(
                        new EpochEnd(log.epochs().latest(), log.endOffset()),
                        partition.highWatermark(),
                        log.startOffset());
            return new ReadResult.Refused(Errors.UNKNOWN_LEADER_EPOCH, -1, -1);
        }
        if (log.epochs().isBeforeFirstEpoch(lastEpoch) && offset == log.firstStoredOffset()) {
            // the records before `offset` are deleted here, so they cannot be compared with the follower's
            return new ReadResult.Refused(Errors.OFFSET_OUT_OF_RANGE, log.endOffset(), offset);
        }
        var end = log.epochs().endOffsetFor(lastEpoch, log.endOffset());
        if (end.epoch() == lastEpoch && end.endOffset() >= offset) return null;
        return new ReadResult.Diverged(end, partition.highWatermark(), log.startOffset());
    }

    /// Null if the log still has what the consumer has read before `offset`, else where it diverges (KIP-320).
    ///
    /// @param lastEpoch the epoch of the last record that the consumer has read, -1 when not given
    private @Nullable ReadResult findTruncation(int lastEpoch, long offset) {
        if (lastEpoch < 0) return null;
        var end = partition.offsetSearch().endOfEpoch(lastEpoch);
        if (end.epoch() == lastEpoch && end.endOffset() >= offset) return null;
        if (!partition.hasAllCommittedRecords()) return refusedOffset(Errors.OFFSET_NOT_AVAILABLE);
        if (end.equals(EpochEnd.UNKNOWN)) return refusedOffset(Errors.OFFSET_OUT_OF_RANGE);
        return new ReadResult.Diverged(end, partition.highWatermark(), partition.logStartOffset());
    }

    private ReadResult readWithin(ReadContext reader, long offset, int maxBytes, boolean atLeastOneBatch) {
        long highWatermark = reportedHighWatermark(reader, offset);
        if (log.isQuarantined(offset)) {
            if (offset < log.startOffset()) return deletedLocally();
            return corruptionDetector.mayBeRestored()
                    ? RETRY_ELSEWHERE
                    : new ReadResult.Refused(Errors.CORRUPT_MESSAGE, highWatermark, startOffset(reader));
        }
        long end = visibleEnd(reader);
        try {
            var read = isReadCommitted(reader)
                    ? log.reader().readStable(offset, end, maxBytes, atLeastOneBatch)
                    : log.reader().read(offset, end, maxBytes, atLeastOneBatch);
            return switch (read) {
                case LogReadResult.Bytes(var slice) -> records(reader, slice, highWatermark);
                case LogReadResult.Nothing _ -> records(reader, null, highWatermark);
                case LogReadResult.Cold(var lookup) -> new ReadResult.Cold(lookup);
            };
        } catch (IOException e) {
            return onReadFailure(offset, e);
        }
    }

    private long visibleEnd(ReadContext reader) {
        return switch (reader) {
            case ReadContext.Consumer consumer when consumer.isReadCommitted() -> partition.lastStableOffset();
            case ReadContext.Consumer _ -> partition.highWatermark();
            case ReadContext.Follower _, ReadContext.Local _ -> log.writtenEnd();
        };
    }

    private ReadResult records(ReadContext reader, @Nullable LogSlice slice, long highWatermark) {
        long lastStableOffset =
                highWatermark == UNKNOWN_HIGH_WATERMARK ? UNKNOWN_HIGH_WATERMARK : partition.lastStableOffset();
        List<AbortedTransaction> aborted = null;
        if (isReadCommitted(reader)) aborted = slice == null ? List.of() : slice.abortedTransactions();
        var age = slice != null && reader instanceof ReadContext.Follower
                ? log.ages().at(slice.firstOffset())
                : null;
        return new ReadResult.Records(
                slice, highWatermark, lastStableOffset, startOffset(reader), aborted, purgePoint(), age);
    }

    /// Followers delete what this log has deleted. For other readers the partition begins in the store.
    private long startOffset(ReadContext reader) {
        return reader instanceof ReadContext.Follower ? log.startOffset() : partition.logStartOffset();
    }

    private static boolean isReadCommitted(ReadContext reader) {
        return reader instanceof ReadContext.Consumer consumer && consumer.isReadCommitted();
    }

    private Errors checkReader(ReadContext reader) {
        if (partition.isOffline())
            return partition.failure() == null ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.KAFKA_STORAGE_ERROR;
        var leadership = partition.leadership();
        return switch (reader) {
            case ReadContext.Consumer _ when partition.isCutOff() -> Errors.NOT_LEADER_OR_FOLLOWER;
            case ReadContext.Consumer consumer
            when consumer.mayReadFromFollower()
                    && partition.role().followerState() != null
                    && leadership.isInSyncOrEligible() -> leadership.checkEpoch(consumer.leaderEpoch());
            case ReadContext.Consumer consumer -> partition.checkLeaderEpoch(consumer.leaderEpoch());
            case ReadContext.Follower follower -> leadership.checkLeaderEpoch(follower.leaderEpoch());
            case ReadContext.Local _ -> leadership.checkLeaderEpoch(-1);
        };
    }

    /// An offset beyond the end of this log may still exist: a follower does not have everything yet, and a leader
    /// without contact to the quorum may have been replaced.
    private ReadResult.Refused outOfRange(long offset) {
        boolean mayExist = offset > log.endOffset() && !partition.hasAllCommittedRecords();
        return refusedOffset(mayExist ? Errors.OFFSET_NOT_AVAILABLE : Errors.OFFSET_OUT_OF_RANGE);
    }

    private ReadResult.Refused refusedOffset(Errors code) {
        return new ReadResult.Refused(code, partition.highWatermark(), partition.logStartOffset());
    }

    /// For followers, which may read before the local start offset.
    private ReadResult.Refused deletedLocally() {
        return new ReadResult.Refused(Errors.OFFSET_OUT_OF_RANGE, partition.highWatermark(), log.startOffset());
    }

    /// The high watermark for the response, or [#UNKNOWN_HIGH_WATERMARK]. A leader that may have been replaced
    /// does not report its own: the consumer may have seen a later one from the new leader. The same holds for a
    /// follower that serves consumers in place of the leader.
    private long reportedHighWatermark(ReadContext reader, long offset) {
        long highWatermark = partition.highWatermark();
        if (!(reader instanceof ReadContext.Consumer)) return highWatermark;
        boolean isKnown = partition.hasAllCommittedRecords()
                || (partition.role().followerState() != null && !partition.servesWithoutQuorum());
        return isKnown && offset <= highWatermark ? highWatermark : UNKNOWN_HIGH_WATERMARK;
    }

    /// A read error at one offset does not affect other reads or appends. If the unreadable records are deleted
    /// anyway, the result is `OFFSET_OUT_OF_RANGE`, so that a follower continues at the log start offset.
    private ReadResult.Refused onReadFailure(long offset, IOException cause) {
        if (!log.isUsable() || cause instanceof BrokenInvariantException) {
            partition.goOffline(cause);
        } else if (cause instanceof TransientDiskException) {
            LOG.debug("partition {} cannot be read now at offset {}", partition, offset, cause);
        } else if (offset >= log.startOffset()) {
            corruptionDetector.onReadFailure(offset, cause);
        }
        boolean isDeleted = log.isUsable() && offset < log.startOffset();
        return isDeleted ? deletedLocally() : RETRY_ELSEWHERE;
    }

    /// When the last batch was appended, on the monotonic clock; see [Log#lastAppendNs].
    public long lastAppendNs() {
        return log.lastAppendNs();
    }
}
