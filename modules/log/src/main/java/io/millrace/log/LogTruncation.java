package io.millrace.log;

import io.millrace.log.producer.ProducerSnapshot;
import io.millrace.log.quarantine.QuarantineFiles;
import io.millrace.logdir.LogFileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Truncates a log to an offset, or deletes all its records, and keeps every component of the log consistent
/// before and after. Waits for the disk.
final class LogTruncation {

    private static final Logger LOG = LoggerFactory.getLogger(LogTruncation.class);

    private final Log log;
    private final LogComponents components;
    private final LogStart logStart;
    private final LogTail tail;
    private final FlushScheduler flushScheduler;
    private final SegmentReplacement segmentReplacement;

    LogTruncation(
            Log log,
            LogComponents components,
            LogStart logStart,
            LogTail tail,
            FlushScheduler flushScheduler,
            SegmentReplacement segmentReplacement) {
        this.log = log;
        this.components = components;
        this.logStart = logStart;
        this.tail = tail;
        this.flushScheduler = flushScheduler;
        this.segmentReplacement = segmentReplacement;
    }

    /// See [Log#truncateTo].
    void truncateTo(long newEndOffset) throws IOException {
        if (newEndOffset >= log.endOffset()) return;
        if (newEndOffset < logStart.offset()) {
            throw new IllegalArgumentException(
                    "log %s cannot be truncated to offset %d, which is before its start offset %d"
                            .formatted(log.name(), newEndOffset, logStart.offset()));
        }
        long before = log.endOffset();
        run(() -> log.deleteLater(removeFrom(newEndOffset)));
        LOG.info("truncated {} from end offset {} to {}", log.name(), before, log.endOffset());
    }

    /// See [Log#saveFrom]. The name has the end offset too, so an interrupted truncation overwrites no longer copy.
    Path saveFrom(long offset) throws IOException {
        log.write();
        var disk = components.partitionDir().disk();
        var path = LogFileNames.of(log.dir(), offset, "-" + log.endOffset() + LogFileNames.TRUNCATED_SUFFIX);
        try (var copy = disk.openToAppend(path)) {
            copy.truncate(0);
            for (var segment : components.segments().all()) {
                if (segment.endOffset() <= offset) continue;
                int fromBytes = segment.baseOffset() < offset
                        ? segment.boundaryAtOrBefore(offset).positionBytes()
                        : 0;
                try (var records = disk.openToRead(segment.files().recordFile())) {
                    QuarantineFiles.copy(records, fromBytes, segment.sizeBytes(), copy);
                }
            }
            copy.sync();
        }
        disk.syncDirectory(log.dir());
        return path;
    }

    /// See [Log#truncateFullyAndStartAt].
    void truncateFullyAndStartAt(long newStartOffset, @Nullable ByteBuffer producerSnapshot) throws IOException {
        if (logStart.offset() <= newStartOffset && newStartOffset < log.endOffset()) {
            throw new IllegalArgumentException("log %s cannot restart at offset %d, which is within its range %d..%d"
                    .formatted(log.name(), newStartOffset, logStart.offset(), log.endOffset()));
        }
        boolean hadRecords = logStart.offset() < log.endOffset();
        long before = log.endOffset();
        var producers = ProducerSnapshot.decodeIfValid(producerSnapshot);
        run(() -> log.deleteLater(removeAll(newStartOffset, producers)));
        if (hadRecords)
            LOG.info("deleted all records of {} up to offset {}; it starts at {}", log.name(), before, newStartOffset);
        else LOG.info("the local log of {} starts at offset {}", log.name(), newStartOffset);
    }

    /// See [Log#startAnew]. The truncation restores the state of the producers at the first offset.
    void startAnew() throws IOException {
        long first = log.firstStoredOffset();
        if (first < log.endOffset()) run(() -> log.deleteLater(removeFrom(first)));
        var producers = components.producers().toSnapshot().stream()
                .map(ProducerSnapshot.Entry::withoutTransaction)
                .toList();
        run(() -> log.deleteLater(removeAll(first, producers)));
    }

    private void run(IoTask truncation) throws IOException {
        log.lifecycle().ensureUsable();
        log.write();
        log.reader().invalidate();
        log.erasure().onTruncated();
        log.lifecycle().runOrFail(truncation);
        log.purges().lowerTo(log.endOffset());
        log.purges().nextVersion();
        tail.commitUnsynced(log.recoveryPoint());
    }

    /// Removes the records from `newEndOffset` on, and the batch that contains it.
    ///
    /// @return files that can be deleted
    private List<Path> removeFrom(long newEndOffset) throws IOException {
        var segments = components.segments();
        // records before the first segment are lost, and their offsets are never reused
        long newEnd = Math.max(newEndOffset, segments.oldest().baseOffset());
        var segment = segments.segmentFor(newEnd);
        var boundary = segment.boundaryAtOrBefore(newEnd);
        long end = boundary.offset();
        var quarantineFiles = logStart.offset() > end ? logStart.moveTo(end) : List.<Path>of();
        segmentReplacement.cancel();
        segmentReplacement.onTruncated(end);
        components.epochs().truncateFromEnd(end);
        tail.beforeTruncation(segment.baseOffset(), boundary.positionBytes(), end);
        flushScheduler.beforeTruncation(end);
        components.appendTimes().deleteFile();
        var removed = segments.truncate(new SegmentTruncation(components.partitionDir(), components.producers()), end);
        removed.addAll(quarantineFiles);
        tail.afterTruncation(segments.active().endOffset());
        removed.addAll(components.quarantine().truncateFromEnd(tail.writtenEnd()));
        flushScheduler.afterTruncation();
        return removed;
    }

    /// Deletes all records; the log continues at `newStartOffset`.
    ///
    /// @param producers the state of the producers at `newStartOffset`, as far as it is known
    /// @return files that can be deleted
    private List<Path> removeAll(long newStartOffset, List<ProducerSnapshot.Entry> producers) throws IOException {
        segmentReplacement.cancel();
        segmentReplacement.onTruncated(newStartOffset);
        if (newStartOffset < logStart.offset()) {
            flushScheduler.beforeTruncation(log.endOffset());
            components.segmentCheckpoint().delete();
            components.partitionDir().disk().syncDirectory(log.dir());
        }
        var truncation = new SegmentTruncation(components.partitionDir(), components.producers());
        // before the start offset: once the log starts there, it does not ask for the producers again
        truncation.writeProducers(producers, newStartOffset);
        // a leader that lost records may start before this log
        long from = Math.min(components.segments().oldest().baseOffset(), newStartOffset);
        components.epochs().truncateFromEnd(0);
        var quarantineFiles = components.quarantine().truncateFromStart(Long.MAX_VALUE);
        logStart.moveTo(newStartOffset);
        components.partitionDir().checkpoints().write(log.name()); // after a crash the log must not start earlier
        tail.assumeInWal(); // so that the truncation is recorded: after a crash, old records must not be replayed
        tail.beforeTruncation(from, 0, from);
        flushScheduler.beforeTruncation(from);
        components.appendTimes().deleteFile();
        var removed =
                components.segments().truncateFullyAndStartAt(truncation, newStartOffset, producers, log.config());
        removed.addAll(quarantineFiles);
        tail.afterFullTruncation(newStartOffset);
        flushScheduler.afterTruncation();
        flushScheduler.flushClosedSegments();
        return removed;
    }
}
