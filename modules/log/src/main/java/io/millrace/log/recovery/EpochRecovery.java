package io.millrace.log.recovery;

import io.millrace.disk.TransientDiskException;
import io.millrace.log.EpochHistory;
import io.millrace.log.SegmentCheckpoint;
import io.millrace.log.segment.BatchHeaderReplay;
import io.millrace.log.segment.Segment;
import io.millrace.logdir.DormantEntry;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores the leader epochs of a log: from their file, and from the batches that the file does not cover.
final class EpochRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(EpochRecovery.class);

    private final PartitionDir partitionDir;
    private final @Nullable DormantEntry dormant;
    private EpochHistory epochs = new EpochHistory();
    /// What the file has.
    private EpochHistory stored = new EpochHistory();

    /// One past the last batch that was added to [#epochs].
    private long end;

    EpochRecovery(PartitionDir partitionDir) {
        this.partitionDir = partitionDir;
        this.dormant = partitionDir.checkpoints().dormantEntry(partitionDir.name());
    }

    /// What has been restored so far.
    EpochHistory history() {
        return epochs;
    }

    /// Reads the file. Begins anew if it is called again.
    ///
    /// @param files the names of all files in the partition directory
    void read(List<String> files) throws IOException {
        var file = partitionDir.file(LogFileNames.LEADER_EPOCH_CHECKPOINT);
        epochs = new EpochHistory();
        end = 0;
        stored = new EpochHistory();
        if (!files.contains(LogFileNames.LEADER_EPOCH_CHECKPOINT)) return;
        try {
            stored = EpochHistory.read(partitionDir.disk(), file);
        } catch (TransientDiskException e) {
            throw e;
        } catch (IOException e) {
            LOG.warn("{} is rebuilt from the batches: {}", file, e.getMessage());
        }
    }

    /// Restores the epochs of the next segment up to `upTo`: from the file if the checkpoint confirms it, else from the
    /// batches.
    void restore(Segment segment, long upTo, SegmentCheckpoint.@Nullable Entry checkpointed) throws IOException {
        long base = segment.baseOffset();
        if (checkpointed != null && stored.checksum(base, checkpointed.endOffset()) == checkpointed.epochChecksum())
            adopt(segment, upTo);
        else replay(segment, upTo);
    }

    /// Takes the epochs of the next segment from the file, including an epoch that begins at `upTo`. If the file
    /// was trimmed to a later offset, the last epoch so far would seem to go on, so the batches are read instead.
    void adopt(Segment segment, long upTo) throws IOException {
        long base = segment.baseOffset();
        if (stored.firstOffset() > base && epochs.latest() >= 0) replay(segment, upTo);
        else epochs.addAll(EpochHistory.of(stored.within(new OffsetRange(base, upTo + 1))));
    }

    private void replay(Segment segment, long upTo) throws IOException {
        BatchHeaderReplay.replay(List.of(segment), segment.baseOffset(), upTo, this::add);
    }

    /// Adds the epoch of the next batch. It begins where the previous one ends, since compaction may have removed its
    /// first batches.
    void add(Segment segment, RecordBatch batch) {
        long start = Math.max(end, segment.baseOffset());
        int epoch = epochOf(batch);
        if (epoch >= 0) epochs.assign(epoch, start);
        end = batch.endOffset();
    }

    /// The checksum of a batch does not cover its epoch. A small dormant log with one epoch has no epoch file, so its
    /// summary corrects a damaged value.
    private int epochOf(RecordBatch batch) {
        int epoch = batch.partitionLeaderEpoch();
        if (dormant == null) return epoch;
        var summary = dormant.summary();
        boolean isDamaged = epoch != summary.lastEpoch()
                && summary.firstEpoch() == summary.lastEpoch()
                && summary.offsets().contains(batch.baseOffset())
                && PartitionFingerprint.matches(dormant, partitionDir.disk(), partitionDir.path());
        return isDamaged ? summary.lastEpoch() : epoch;
    }

    /// The next batch to add is the first one at or after `offset`.
    void continueFrom(long offset) {
        end = offset;
        // the history of the file knows that it need not be written again
        var all = new OffsetRange(0, Long.MAX_VALUE);
        if (epochs.within(all).equals(stored.within(all))) epochs = stored;
    }

    /// Rebuilds the epochs before the first one in the file: the file may have been trimmed to a later start
    /// offset than the log has.
    void rebuildEarlier(List<Segment> segments, long recoveryPoint) throws IOException {
        long start = segments.getFirst().baseOffset();
        long known = Math.min(epochs.firstOffset(), recoveryPoint);
        if (known <= start) return;
        var later = epochs;
        end = 0;
        epochs = new EpochHistory();
        BatchHeaderReplay.replay(segments, start, known, this::add);
        epochs.addAll(later);
    }
}
