package io.millrace.log.recovery;

import io.millrace.log.LogComponents;
import io.millrace.log.RecoveredLog;
import io.millrace.log.SegmentCheckpoint;
import io.millrace.log.Segments;
import io.millrace.log.config.LogConfig;
import io.millrace.log.producer.ProducerSnapshots;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.quarantine.OfflineSegmentRepair;
import io.millrace.log.quarantine.Quarantine;
import io.millrace.log.segment.AppendTimes;
import io.millrace.log.segment.BatchCursor;
import io.millrace.log.segment.BatchHeaderReplay;
import io.millrace.log.segment.CorruptSegmentException;
import io.millrace.log.segment.DeferredFileDeletion;
import io.millrace.log.segment.FirstBatch;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentReindex;
import io.millrace.logdir.Durability;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recovers a log from its partition directory, after a clean shutdown or a crash, or creates a new one.
///
/// Batches before the recovery point are read only if the files have changed ([SegmentVerification]).
///
/// Between the recovery point and the durable
/// point, batch headers are read to rebuild indexes, epochs and producer state. After the durable point every
/// batch is verified, checksum included, and the log is truncated at the first invalid one. So after a clean
/// shutdown only the last few headers are read. Corruption before the durable point is not a torn write but
/// data loss: the corrupt batches are quarantined ([OfflineSegmentRepair]), and the log is used without them.
public final class LogRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    private final PartitionDir partitionDir;
    private final LogConfig config;
    private final boolean isPageCacheSuspect;
    private List<String> files;
    private final Quarantine quarantine;
    private final ProducerStateTable producerStates;
    private final AppendTimes appendTimes;
    private final List<Segment> segments = new ArrayList<>();
    private final ProducerSnapshots snapshots;
    private final EpochRecovery epochs;
    private final SegmentCheckpoint segmentCheckpoint;
    private boolean isDone;
    private boolean areIndexesKept;
    private long startOffset;
    private long recoveryPoint;
    private long durablePoint;

    private LogRecovery(PartitionDir partitionDir, LogConfig config, boolean isPageCacheSuspect, List<String> files)
            throws IOException {
        this.partitionDir = partitionDir;
        this.config = config;
        this.isPageCacheSuspect = isPageCacheSuspect;
        this.files = files;
        this.quarantine = Quarantine.read(partitionDir);
        this.producerStates = new ProducerStateTable(
                partitionDir.clock(), partitionDir.logDir().producerBudget());
        this.appendTimes = new AppendTimes(partitionDir, files);
        this.snapshots = new ProducerSnapshots(partitionDir, files);
        this.epochs = new EpochRecovery(partitionDir);
        this.segmentCheckpoint = new SegmentCheckpoint(partitionDir, files);
    }

    /// Recovers the log in `partitionDir`, or creates it if there is none.
    ///
    /// @param isPageCacheSuspect see `RebootDetector.isPageCacheSuspect`
    /// @param listed             the names of the files in the directory
    public static RecoveredLog run(
            PartitionDir partitionDir, LogConfig config, boolean isPageCacheSuspect, List<String> listed)
            throws IOException {
        var files = FirstBatch.setAsideIfForeign(partitionDir, listed);
        var small = SmallLogs.open(partitionDir, config, files);
        if (small != null) return small;
        files = StaleFiles.remove(partitionDir, config, files);
        while (true) {
            var recovery = new LogRecovery(partitionDir, config, isPageCacheSuspect, files);
            try {
                return recovery.run();
            } catch (CorruptSegmentException e) {
                if (!recovery.repair(e.baseOffset())) throw e;
            } finally {
                recovery.closeFilesUnlessDone();
            }
            files = partitionDir.disk().list(partitionDir.path());
        }
    }

    private void closeFilesUnlessDone() {
        if (isDone) return;
        segments.forEach(segment -> segment.files().close());
        producerStates.releaseBudget();
    }

    /// Quarantines the corrupt batches of a segment, so that the rest of the log can be used.
    private boolean repair(long baseOffset) throws IOException {
        long next = segments.stream()
                .mapToLong(Segment::baseOffset)
                .filter(base -> base > baseOffset)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        return new OfflineSegmentRepair(partitionDir, quarantine, baseOffset, next, durablePoint).run();
    }

    private RecoveredLog run() throws IOException {
        var recovered = recover();
        isDone = true;
        return recovered;
    }

    private RecoveredLog recover() throws IOException {
        LeftoverFiles.deleteFrom(partitionDir, files);
        startOffset = partitionDir.checkpoints().startOffset(partitionDir.name());
        recoveryPoint = partitionDir.checkpoints().recoveryPoint(partitionDir.name());
        // quarantined records were acknowledged
        durablePoint = quarantine.endOfRangeAt(partitionDir.checkpoints().durablePoint(partitionDir.name()));
        replaceLostFirstSegment();
        loadSegments();
        if (partitionDir.checkpoints().areDurablePointsUncertain() && !segments.isEmpty())
            durablePoint = Math.max(durablePoint, segments.getLast().baseOffset());
        if (isFirstSegmentMissing()) deleteAfter(-1);
        if (segments.isEmpty()) return createEmpty();
        scan();
        if (endOffset() < recoveryPoint) {
            LOG.warn(
                    "log {} ends at offset {}, before its recovery point {}: scanning the whole log",
                    partitionDir.path(),
                    endOffset(),
                    recoveryPoint);
            recoveryPoint = 0;
            segments.forEach(segment -> segment.files().close());
            segments.clear();
            files = partitionDir.disk().list(partitionDir.path());
            loadSegments();
            scan();
        }
        if (endOffset() < durablePoint) continueAfterMissing();
        long start = Math.max(startOffset, segments.getFirst().baseOffset());
        if (start > endOffset()) {
            LOG.warn(
                    "log {} ends at offset {}, before its start offset {}: continuing at the start offset",
                    partitionDir.path(),
                    endOffset(),
                    start);
            // the disk may have been full when the log was last opened; without this checkpoint, segments after
            // a gap are dropped
            if (partitionDir.checkpoints().writtenStartOffset(partitionDir.name()) < start)
                partitionDir.checkpoints().write();
            segments.getLast().closeRecovered();
            segments.add(createSegment(start));
            restoreProducersAfterGap(segments.size() - 1);
            snapshots.rebuildIfMissing(producerStates, start);
        } else if (recoveryPoint < start && start == endOffset() && snapshots.hasSnapshotAt(start)) {
            restoreProducersAtEnd();
        }
        if (start > startOffset) partitionDir.checkpoints().setStartOffset(partitionDir.name(), start);
        for (var quarantineFile : quarantine.truncateFromStart(start))
            partitionDir.disk().delete(quarantineFile);
        for (var quarantineFile : quarantine.truncateFromEnd(endOffset()))
            partitionDir.disk().delete(quarantineFile);
        epochs.history().truncateFromEnd(endOffset() + 1);
        snapshots.deleteUnneeded(segments, start == endOffset() ? start : recoveryPoint);
        // what comes before the start need not be on the disk
        durablePoint = Math.min(Math.max(start, Math.max(durablePoint, recoveryPoint)), endOffset());
        if (config.durability() == Durability.FSYNC || isPageCacheSuspect) rewriteTail();
        appendTimes.onRecovered(segments);
        // their checksums were not verified
        segments.getLast().forgetRecentBatches();
        segmentCheckpoint.captureAll(segments, epochs.history());
        if (isCheckpointDue()) segmentCheckpoint.write();
        return new RecoveredLog(components(), start, recoveryPoint, durablePoint);
    }

    /// Whether no flush will write the checkpoint, so that the next start would read the same batches again.
    private boolean isCheckpointDue() {
        if (segmentCheckpoint.isUnneeded(segments)) return false;
        boolean isOutOfDate = !areIndexesKept || !segmentCheckpoint.isWritten();
        return isOutOfDate
                && recoveryPoint == endOffset()
                && endOffset() > segments.getFirst().baseOffset();
    }

    private LogComponents components() {
        return new LogComponents(
                partitionDir,
                new Segments(segments),
                producerStates,
                epochs.history(),
                quarantine,
                appendTimes,
                segmentCheckpoint);
    }

    /// Puts an empty file in the place of a lost first segment, so that its offsets are quarantined like any gap.
    /// Otherwise the log would start later, and the other replicas would delete these records too once it leads.
    private void replaceLostFirstSegment() throws IOException {
        var bases = baseOffsets();
        long firstStored = bases.isEmpty() ? durablePoint : bases.getFirst();
        if (firstStored <= startOffset || firstStored > durablePoint) return;
        var lost = segmentCheckpoint.entries().stream()
                .filter(entry -> entry.endOffset() > startOffset && entry.baseOffset() < firstStored)
                .map(SegmentCheckpoint.Entry::baseOffset)
                .findFirst();
        // a full disk deletes segments before it can write the start offset
        if (lost.isEmpty() && !bases.isEmpty()) return;
        createSegment(lost.orElse(startOffset)).files().close();
        files = partitionDir.disk().list(partitionDir.path());
    }

    /// Whether a power failure has lost the first segment and left later ones, of which nothing was
    /// acknowledged yet. The log start offset is synced before older segments are deleted. If it is unknown,
    /// they may have been deleted, but not if nothing of the log was ever synced: then there is no epoch file
    /// either.
    private boolean isFirstSegmentMissing() {
        if (segments.isEmpty() || segments.getFirst().baseOffset() <= Math.max(startOffset, durablePoint)) return false;
        return startOffset > 0 || !files.contains(LogFileNames.LEADER_EPOCH_CHECKPOINT);
    }

    /// Creates the first segment of a log that has none: it is new, or all its acknowledged records are lost.
    private RecoveredLog createEmpty() throws IOException {
        long firstOffset = Math.max(startOffset, durablePoint);
        if (firstOffset > startOffset) quarantineMissing(startOffset, firstOffset);
        snapshots.deleteAfter(firstOffset);
        segments.add(createSegment(firstOffset));
        // there is one if a crash interrupted [Log#truncateFullyAndStartAt]
        snapshots.restore(producerStates, segments, firstOffset);
        segments.getFirst().files().close();
        appendTimes.onRecovered(segments);
        return new RecoveredLog(components(), startOffset, firstOffset, firstOffset);
    }

    /// Offsets are never reused: the next segment begins after the lost records that were acknowledged.
    private void continueAfterMissing() throws IOException {
        quarantineMissing(endOffset(), durablePoint);
        // retention would take an empty segment for one before the start offset
        segments.getLast().extendTo(durablePoint);
        segments.getLast().closeRecovered();
        segments.add(createSegment(durablePoint));
        snapshots.rebuildIfMissing(producerStates, durablePoint);
    }

    private void quarantineMissing(long first, long end) throws IOException {
        LOG.error(
                "log {}: the records from offset {} to {} (exclusive) were acknowledged and are missing. The"
                        + " offsets are quarantined, and new records get later ones",
                partitionDir.path(),
                first,
                end);
        quarantine.add(new OffsetRange(first, end));
    }

    /// After a failed sync the kernel marks pages as clean although they never reached the disk, and the next
    /// sync succeeds without writing them. So everything after the durable point is written again before it can
    /// be acknowledged. With `durability=page-cache` that may be all of the active segment, so it is done only
    /// when the page cache is suspect.
    private void rewriteTail() throws IOException {
        for (var segment : segments) {
            if (segment.endOffset() > durablePoint) segment.rewriteFrom(Math.max(durablePoint, segment.baseOffset()));
        }
    }

    private long endOffset() {
        return segments.getLast().endOffset();
    }

    private List<Long> baseOffsets() {
        return List.copyOf(LogFileNames.offsetsOf(files, LogFileNames.LOG_SUFFIX));
    }

    private void loadSegments() throws IOException {
        var bases = baseOffsets();
        long nowNs = partitionDir.clock().monotonicNs();
        for (int i = 0; i < bases.size(); i++) {
            long base = bases.get(i);
            long end = i + 1 < bases.size() ? bases.get(i + 1) : base;
            var segment = Segment.openExisting(
                    partitionDir.disk(), partitionDir.path(), base, end, config.indexIntervalBytes(), nowNs);
            segments.add(segment);
        }
        appendTimes.restore(segments);
    }

    private void scan() throws IOException {
        recoveryPoint = Math.max(recoveryPoint, segments.getFirst().baseOffset());
        epochs.read(files);
        rebuildUpToRecoveryPoint();
        var transactions = new TransactionRecovery(partitionDir, segments, snapshots, quarantine, recoveryPoint);
        transactions.restoreUncommitted(producerStates);
        transactions.findIndexes(files, producerStates);

        int first = segments.size() - 1;
        while (first > 0 && segments.get(first).baseOffset() > recoveryPoint) first--;
        verifyUpTo(first, new SegmentVerification(segmentCheckpoint, transactions, epochs));
        epochs.rebuildEarlier(segments, recoveryPoint);
        epochs.continueFrom(recoveryPoint);
        // there are no producers before offset 0, and a full disk would have no space to say so
        if (recoveryPoint > 0 && segments.get(first).baseOffset() == recoveryPoint)
            snapshots.rebuildIfMissing(producerStates, recoveryPoint);
        for (int i = first; i < segments.size(); i++) {
            boolean isWhole = scanSegment(
                    segments.get(i),
                    i == first ? recoveryPoint : segments.get(i).baseOffset());
            boolean isLast = i + 1 == segments.size();
            if (isLast) continue;
            long next = segments.get(i + 1).baseOffset();
            if (isWhole && mayEndEarly(next)) segments.get(i).extendTo(next);
            boolean isGap = !isWhole || !canContinueAfterGap(segments.get(i).endOffset(), next);
            if (isGap && next > startOffset) {
                deleteAfter(i);
            } else {
                segments.get(i).closeRecovered();
                segments.get(i).files().close();
                if (!isGap) segments.get(i).extendTo(next);
                if (isGap) restoreProducersAfterGap(i + 1);
                else snapshots.rebuild(producerStates, segments.get(i).endOffset());
            }
        }
        segments.getLast().openForAppends();
        segments.getLast().transactionIndex().truncateTo(Long.MAX_VALUE);
    }

    /// Verifies what comes before the recovery point, which is in the segment at index `last`.
    private void verifyUpTo(int last, SegmentVerification verification) throws IOException {
        for (var segment : segments.subList(0, last)) {
            long next = segment.endOffset();
            if (next <= startOffset) continue;
            long end = quarantine.endOfRangeAt(verification.verifyClosed(segment));
            if (end < next && !mayEndEarly(next)) quarantineMissing(end, next);
        }
        areIndexesKept = verification.verifyUpTo(segments.get(last), recoveryPoint);
    }

    /// Whether the segment before `next` may lack its last batches: the compaction of Apache Kafka removes them too.
    /// The compaction of this program, which writes the segment checkpoint, does not.
    private boolean mayEndEarly(long next) {
        return segmentCheckpoint.entries().isEmpty()
                && next <= partitionDir.checkpoints().firstDirtyOffset(partitionDir.name());
    }

    /// Whether the log can be used beyond the gap, if any, between a segment that ends at `end` and the next one,
    /// which begins at `next`. If the missing records were acknowledged and not deleted, quarantines them first.
    private boolean canContinueAfterGap(long end, long next) throws IOException {
        boolean isNeeded = next > startOffset && next <= durablePoint;
        if (end < next && isNeeded && !quarantine.contains(end)) quarantineMissing(end, next);
        return end == next || quarantine.contains(end);
    }

    /// Restores the producer state at the start of the segment at `index`. The batches before it are lost, but
    /// there is a snapshot if the gap is due to a crash during `Log.truncateFullyAndStartAt`.
    private void restoreProducersAfterGap(int index) throws IOException {
        var later = segments.subList(index, segments.size());
        snapshots.restore(producerStates, later, later.getFirst().baseOffset());
    }

    /// The same if the old segments, which end where the log was to continue, were not deleted yet.
    private void restoreProducersAtEnd() throws IOException {
        long from = snapshots.restore(producerStates, segments, endOffset());
        BatchHeaderReplay.replay(
                segments,
                from,
                endOffset(),
                (segment, batch) -> producerStates.onAppended(batch, segment.lastAppendNs()));
    }

    /// Restores the producer state at the recovery point.
    private void rebuildUpToRecoveryPoint() throws IOException {
        snapshots.deleteAfter(recoveryPoint, startOffset); // see restoreProducersAfterGap
        // any other snapshot may be from before a truncation, if the directory was copied over an earlier copy
        snapshots.deleteUnneeded(segments, recoveryPoint, startOffset);
        long from = snapshots.restore(producerStates, segments, recoveryPoint);

        if (from >= recoveryPoint) return;
        BatchHeaderReplay.replay(segments, from, recoveryPoint, (segment, batch) -> {
            if (batch.baseOffset() < from) return;
            if (batch.baseOffset() == segment.baseOffset() && segment.baseOffset() > 0)
                snapshots.rebuildIfMissing(producerStates, segment.baseOffset());
            producerStates.onAppended(batch, segment.lastAppendNs());
        });
    }

    /// Scans a segment from `trustedEnd` on, and truncates it at the first invalid batch. False if it did.
    private boolean scanSegment(Segment segment, long trustedEnd) throws IOException {
        segment.rewindTo(trustedEnd);
        boolean isReindexed = segment.sizeBytes() == 0;
        var problem = SegmentReindex.run(segment, durablePoint, Long.MAX_VALUE, batch -> {
            if (batch.baseOffset() < recoveryPoint) return;
            var aborted = producerStates.onAppended(batch, segment.lastAppendNs());
            if (aborted != null) segment.transactionIndex().add(aborted);
            epochs.add(segment, batch);
        });
        segment.transactionIndex().removeLaterEntries();
        if (problem.isEmpty()) {
            if (segment.endOffset() > recoveryPoint || (isReindexed && segment.offsetIndexBytes() > 0))
                segment.finishRebuiltIndexes();
            return true;
        }
        if (segment.endOffset() < durablePoint || !isLastBatchValid(segment)) {
            throw new CorruptSegmentException(
                    segment.baseOffset(),
                    "%s is corrupt at position %d, and records up to offset %d were acknowledged: %s"
                            .formatted(segment, segment.sizeBytes(), durablePoint, problem));
        }
        long bytes = segment.files().truncateTo(segment.sizeBytes());
        segment.finishRebuiltIndexes();
        partitionDir.metrics().truncatedBytes().add(bytes);
        LOG.warn("segment {}: removed {} bytes after the last valid batch: {}", segment, bytes, problem);
        return false;
    }

    /// Whether the last batch before the invalid bytes is valid. A wrong batch length would make the bytes
    /// after it look invalid.
    private static boolean isLastBatchValid(Segment segment) throws IOException {
        if (segment.sizeBytes() == 0) return true;
        var last = segment.find(segment.endOffset() - 1);
        var cursor = BatchCursor.contents(
                segment.files().openFile().file(), last.positionBytes(), segment.sizeBytes(), segment.baseOffset());
        return cursor.next() && cursor.crcMatches();
    }

    /// Deletes the segments after the one at `index`, because records before them are missing; all segments if
    /// it is -1.
    private void deleteAfter(int index) throws IOException {
        long end = index < 0 ? startOffset : segments.get(index).endOffset();
        var deletedFiles = new ArrayList<Path>();
        while (segments.size() > index + 1) {
            var segment = segments.removeLast();
            LOG.warn(
                    "segment {} is deleted: the log before it ends at offset {}, and the records in between are"
                            + " missing",
                    segment,
                    end);
            deletedFiles.addAll(segment.files().renameForDeletion());
        }
        // before anything is appended: segments that reappear after a power failure would seem to continue it
        partitionDir.disk().syncDirectory(partitionDir.path());
        DeferredFileDeletion.deleteLater(deletedFiles, partitionDir, config);
    }

    private Segment createSegment(long baseOffset) throws IOException {
        return Segment.create(
                partitionDir.disk(),
                partitionDir.path(),
                baseOffset,
                config.indexIntervalBytes(),
                partitionDir.clock().monotonicNs());
    }
}
