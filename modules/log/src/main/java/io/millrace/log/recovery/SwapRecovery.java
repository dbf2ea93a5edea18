package io.millrace.log.recovery;

import io.millrace.disk.BadSectorException;
import io.millrace.disk.Disk;
import io.millrace.log.SegmentCheckpoint;
import io.millrace.log.segment.BatchCursor;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Completes or undoes an interrupted replacement of segments (`SegmentReplacement`) when a log is opened:
/// deletes unfinished segments, and installs complete ones. It can be interrupted at any step and repeated.
final class SwapRecovery {

    private static final List<String> INDEX_SUFFIXES =
            List.of(LogFileNames.OFFSET_INDEX_SUFFIX, LogFileNames.TIME_INDEX_SUFFIX);
    private static final Logger LOG = LoggerFactory.getLogger(SwapRecovery.class);

    /// @param end one past the last offset of a segment; -1 when it has an invalid batch
    private record Contents(long end, int lastEpoch, long recordCount) {
        static final Contents INVALID = new Contents(-1, -1, 0);
    }

    private final PartitionDir partitionDir;
    private final Disk disk;
    private final Path dir;
    private final boolean hasEarlierTopic;

    /// @param hasEarlierTopic whether there are files of an earlier topic of the same name
    SwapRecovery(PartitionDir partitionDir, boolean hasEarlierTopic) {
        this.hasEarlierTopic = hasEarlierTopic;
        this.partitionDir = partitionDir;
        this.disk = partitionDir.disk();
        this.dir = partitionDir.path();
    }

    /// Whether there is anything to do in a directory with these files.
    static boolean isNeeded(List<String> files) {
        return files.stream()
                .anyMatch(
                        name -> name.endsWith(LogFileNames.CLEANED_SUFFIX) || name.endsWith(LogFileNames.SWAP_SUFFIX));
    }

    void run() throws IOException {
        for (var name : disk.list(dir)) {
            if (name.endsWith(LogFileNames.CLEANED_SUFFIX)) disk.delete(dir.resolve(name));
        }
        for (var name : disk.list(dir)) {
            var base = LogFileNames.parseOffset(name, LogFileNames.LOG_SUFFIX + LogFileNames.SWAP_SUFFIX);
            if (base.isPresent()) install(base.getAsLong());
        }
        // indexes without their segment are useless
        for (var name : disk.list(dir)) {
            if (name.endsWith(LogFileNames.SWAP_SUFFIX)) disk.delete(dir.resolve(name));
        }
    }

    /// Installs a `.swap` segment. It got that name when it was complete, but it may be back from an earlier copy.
    ///
    /// Invariant: the segments that it covers are deleted only if it was made from them.
    private void install(long base) throws IOException {
        var swap = file(base, LogFileNames.LOG_SUFFIX + LogFileNames.SWAP_SUFFIX);
        var contents = read(swap, base);
        long end = contents.end();
        if (end < 0 && disk.exists(file(base, LogFileNames.LOG_SUFFIX))) {
            LOG.error("{} is corrupt and will be deleted: the segments that it should replace still exist", swap);
            disk.delete(swap);
            return;
        }
        var replaced =
                LogFileNames.offsetsOf(disk.list(dir), LogFileNames.LOG_SUFFIX).subSet(base, Math.max(base, end));
        var segments = replaced.stream()
                .map(other -> file(other, LogFileNames.LOG_SUFFIX))
                .toList();
        var origin = SwapOrigin.of(disk, swap, segments);
        boolean hasOtherRecords = origin == SwapOrigin.OTHER_RECORDS;
        if (end >= 0
                && isRedundant(base, end)
                && (hasOtherRecords || !isCompactedFromLog(base, contents))
                && !isSegmentStale(base, end)) {
            if (hasOtherRecords) {
                setAside(swap, base, "the log has other records at its offsets");
            } else {
                LOG.info("{} is deleted: the log is complete without it", swap);
                disk.delete(swap);
            }
            disk.syncDirectory(dir);
            return;
        }
        LOG.info("installing compacted or repaired segment {}", swap);
        for (long other : replaced) {
            if (origin != SwapOrigin.THESE_SEGMENTS)
                setAside(file(other, LogFileNames.LOG_SUFFIX), other, "its replacement may have other records");
            deleteReplaced(other, other > base);
        }
        disk.syncDirectory(dir);
        for (var suffix : INDEX_SUFFIXES) {
            disk.delete(file(base, suffix));
            rename(file(base, suffix + LogFileNames.SWAP_SUFFIX), file(base, suffix));
        }
        rename(swap, file(base, LogFileNames.LOG_SUFFIX));
        disk.syncDirectory(dir);
    }

    /// Whether intact segments have all that the log has of these offsets. Then either the replacement has not
    /// begun, or the `.swap` file is from an earlier copy of the directory, and would undo later changes.
    private boolean isRedundant(long base, long end) throws IOException {
        var points = partitionDir.checkpoints();
        var bases = LogFileNames.offsetsOf(disk.list(dir), LogFileNames.LOG_SUFFIX);
        long first = bases.contains(base) ? base : Math.max(base, points.writtenStartOffset(partitionDir.name()));
        long covered = first;
        for (long other : bases) {
            if (other > covered || covered >= end) break;
            if (Objects.requireNonNullElse(bases.higher(other), Long.MAX_VALUE) <= base) continue;
            long otherEnd = read(file(other, LogFileNames.LOG_SUFFIX), other).end();
            if (otherEnd < 0 && other == base) return false;
            covered = Math.max(covered, otherEnd);
        }
        boolean reachesLastSegment = covered > first && bases.higher(covered) == null;
        boolean isLogEnd = (bases.contains(base) || reachesLastSegment)
                && !points.areDurablePointsUncertain()
                && covered >= points.durablePoint(partitionDir.name());
        return covered >= end || isLogEnd;
    }

    /// Whether a `.swap` file has fewer of the same records than the segments. Then these are the earlier version,
    /// and the log may count as compacted already.
    private boolean isCompactedFromLog(long base, Contents swap) throws IOException {
        var log = new Contents(base, -1, 0);
        while (log.end() < swap.end() && disk.exists(file(log.end(), LogFileNames.LOG_SUFFIX))) {
            var next = read(file(log.end(), LogFileNames.LOG_SUFFIX), log.end());
            if (next.end() <= log.end()) return false;
            log = new Contents(next.end(), next.lastEpoch(), log.recordCount() + next.recordCount());
        }
        return log.end() == swap.end() && log.lastEpoch() == swap.lastEpoch() && log.recordCount() > swap.recordCount();
    }

    /// Whether the segment at `base` is the file that is back, from before a truncation or from an earlier topic.
    /// Compaction merges whole, flushed segments. So the `.swap` file ends where a segment of the last flush
    /// begins, and any version of the segment would too.
    private boolean isSegmentStale(long base, long swapEnd) throws IOException {
        var segment = file(base, LogFileNames.LOG_SUFFIX);
        var flushed = flushedSizes();
        return flushed.containsKey(base)
                && flushed.containsKey(swapEnd)
                && disk.exists(file(swapEnd, LogFileNames.LOG_SUFFIX))
                && disk.exists(segment)
                && flushed.get(base) != disk.sizeBytes(segment)
                && !flushed.containsKey(read(segment, base).end());
    }

    /// The sizes of the segments at the last flush, by base offset; empty if the checkpoint may be out of date.
    private Map<Long, Long> flushedSizes() throws IOException {
        var points = partitionDir.checkpoints();
        var entries = new SegmentCheckpoint(partitionDir, disk.list(dir)).entries();
        // a log that has never rolled may have no checkpoint of its own
        if (entries.isEmpty() || (hasEarlierTopic && points.firstDirtyOffset(partitionDir.name()) <= 0))
            return Map.of();
        long recoveryPoint = points.recoveryPoint(partitionDir.name());
        var last = entries.getLast();
        if (recoveryPoint < last.baseOffset() || recoveryPoint > last.endOffset()) return Map.of();
        return entries.stream()
                .collect(Collectors.toMap(SegmentCheckpoint.Entry::baseOffset, SegmentCheckpoint.Entry::sizeBytes));
    }

    private Contents read(Path segment, long base) throws IOException {
        try (var file = disk.openToRead(segment)) {
            var cursor = BatchCursor.contents(file, 0, disk.sizeBytes(segment), base);
            int lastEpoch = -1;
            long recordCount = 0;
            while (cursor.next()) {
                lastEpoch = cursor.header().partitionLeaderEpoch();
                recordCount += cursor.header().recordCount();
                if (!cursor.crcMatches()) return Contents.INVALID;
            }
            return cursor.problem().isEmpty()
                    ? new Contents(cursor.nextOffset(), lastEpoch, recordCount)
                    : Contents.INVALID;
        } catch (BadSectorException e) {
            if (segment.toString().endsWith(LogFileNames.SWAP_SUFFIX)) throw e;
            return Contents.INVALID;
        }
    }

    private void setAside(Path records, long base, String reason) throws IOException {
        int number = 1;
        while (disk.exists(file(base, "." + number + LogFileNames.TRUNCATED_SUFFIX))) number++;
        var kept = file(base, "." + number + LogFileNames.TRUNCATED_SUFFIX);
        LOG.warn("{} is set aside as {}: {}. `millrace log dump --records` shows it", records, kept, reason);
        disk.rename(records, kept);
    }

    /// @param withShared whether to delete the files that belong to the base offset as well, since no segment
    ///                   begins there any more
    private void deleteReplaced(long base, boolean withShared) throws IOException {
        rename(file(base, LogFileNames.LOG_SUFFIX), file(base, LogFileNames.LOG_SUFFIX + LogFileNames.DELETED_SUFFIX));
        for (var suffix : INDEX_SUFFIXES) disk.delete(file(base, suffix));
        if (!withShared) return;
        disk.delete(file(base, LogFileNames.PRODUCER_SNAPSHOT_SUFFIX));
        disk.delete(file(base, LogFileNames.TRANSACTION_INDEX_SUFFIX));
    }

    private void rename(Path from, Path to) throws IOException {
        if (disk.exists(from)) disk.rename(from, to);
    }

    private Path file(long base, String suffix) {
        return LogFileNames.of(dir, base, suffix);
    }
}
