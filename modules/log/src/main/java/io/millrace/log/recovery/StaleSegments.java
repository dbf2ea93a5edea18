package io.millrace.log.recovery;

import io.millrace.disk.BadSectorException;
import io.millrace.log.SegmentCheckpoint;
import io.millrace.log.config.LogConfig;
import io.millrace.log.producer.ProducerSnapshots;
import io.millrace.log.segment.Segment;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes segments that the log had deleted, and that are back because its directory was copied over an earlier
/// copy.
///
/// The [SegmentCheckpoint] alone cannot tell: it is written some time after a roll, a compaction or a truncation.
/// So a segment goes only if the batches of its predecessor contradict it, or if it is before the start offset.
/// Segments after a gap at the end are left to [LogRecovery].
final class StaleSegments {

    private static final Logger LOG = LoggerFactory.getLogger(StaleSegments.class);

    private final PartitionDir dir;
    private final NavigableMap<Long, Segment> segments = new TreeMap<>();
    private final Map<Long, SegmentCheckpoint.Entry> listed = new HashMap<>();
    private final boolean hasEarlierTopic;
    private final boolean isCompacted;
    private final long startOffset;
    private final long recoveryPoint;
    private final long durablePoint;

    /// @param hasEarlierTopic whether there are files of an earlier topic of the same name
    StaleSegments(PartitionDir dir, LogConfig config, List<String> files, boolean hasEarlierTopic) throws IOException {
        var points = dir.checkpoints();
        this.dir = dir;
        this.hasEarlierTopic = hasEarlierTopic;
        this.isCompacted = config.compaction().isEnabled() || points.firstDirtyOffset(dir.name()) > 0;
        this.startOffset = points.writtenStartOffset(dir.name());
        this.recoveryPoint = points.recoveryPoint(dir.name());
        this.durablePoint = points.areDurablePointsUncertain() ? Long.MAX_VALUE : points.durablePoint(dir.name());
        for (long base : LogFileNames.offsetsOf(files, LogFileNames.LOG_SUFFIX))
            segments.put(
                    base, Segment.openExisting(dir.disk(), dir.path(), base, base, config.indexIntervalBytes(), 0));
        for (var entry : new SegmentCheckpoint(dir, files).entries()) listed.put(entry.baseOffset(), entry);
        if (hasEarlierTopic && isCheckpointOfEarlierTopic()) listed.clear();
    }

    /// A log that has only had its first segment may have no checkpoint that would have replaced the earlier file.
    private boolean isCheckpointOfEarlierTopic() throws IOException {
        var first = segments.get(0L);
        boolean mayHaveRolled = dir.checkpoints().firstDirtyOffset(dir.name()) > 0 || startOffset > 0;
        return first != null && !mayHaveRolled && listedEnd(first) < 0;
    }

    /// Renames the stale segments for deletion. Returns whether there were any.
    boolean remove() throws IOException {
        int count = segments.size();
        for (var segment : List.copyOf(segments.values())) {
            var next = segments.higherEntry(segment.baseOffset());
            if (next != null && segments.containsKey(segment.baseOffset())) check(segment, next.getKey());
        }
        if (segments.size() < count) dir.disk().syncDirectory(dir.path());
        return segments.size() < count;
    }

    private void check(Segment segment, long nextBase) throws IOException {
        if (isKnownToEndAt(segment, nextBase)) return;
        long base = segment.baseOffset();
        var end = SegmentEnd.read(dir.disk(), segment, nextBase, offset -> mayEndAfterGap(segment, offset));
        if (isBeforeStart(segment, end.offset())) {
            // recovery rebuilds the producers from this segment if a power failure has lost their snapshot
            if (end.offset() == nextBase && !ProducerSnapshots.syncIfValid(dir, nextBase)) return;
            delete(segments.headMap(base, true), "the log starts at offset " + startOffset);
            return;
        }
        // without a checkpoint, either of two segments that overlap may be the earlier topic's
        boolean isOwnerUnknown = hasEarlierTopic && listed.isEmpty();
        if (isOwnerUnknown && base < startOffset && segments.containsKey(startOffset)) {
            setAside(segments.headMap(base, true));
            return;
        }
        var overlapped = segments.subMap(base, false, end.offset(), false);
        if (end.mayBeFlipped() || isOwnerUnknown) setAside(overlapped);
        else delete(overlapped, "its offsets belong to the segment at offset " + base);
        var next = segments.higherEntry(base);
        if (next == null || end.offset() < durablePoint) return;
        boolean isAdjacent = next.getKey() == end.offset();
        boolean isOfEarlierTopic =
                hasEarlierTopic && !listed.containsKey(next.getKey()) && (isAdjacent || next.getKey() > startOffset);
        if (isOfEarlierTopic || (isAdjacent && end.hasLaterEpochThan(dir.disk(), next.getValue())))
            setAside(segments.tailMap(next.getKey(), true));
    }

    /// Whether the batches need not be read. Without a checkpoint, that could be all batches of the node.
    private boolean isKnownToEndAt(Segment segment, long nextBase) throws IOException {
        if (!listed.isEmpty() || hasEarlierTopic)
            return listedEnd(segment) == nextBase && listed.containsKey(nextBase) && !mayBeMerged(segment, nextBase);
        // the index of a compacted segment may be from before a merge
        return !isCompacted
                && nextBase < recoveryPoint
                && segment.timeIndex().count() > 0
                && segment.timeIndex().readLastOffset() < nextBase;
    }

    /// A merge can leave the size of a segment as it was, and its earlier time index may be back. So this reads the
    /// headers after the last entry of the offset index.
    private boolean mayBeMerged(Segment segment, long nextBase) throws IOException {
        try {
            return isCompacted && segment.boundaryAtOrBefore(nextBase).positionBytes() < segment.sizeBytes();
        } catch (BadSectorException _) {
            return true;
        } finally {
            segment.files().close();
        }
    }

    /// Where a segment ends according to the checkpoint; -1 if its files have changed since.
    private long listedEnd(Segment segment) throws IOException {
        var entry = listed.get(segment.baseOffset());
        return entry != null && entry.describes(segment) ? entry.endOffset() : -1;
    }

    private boolean mayEndAfterGap(Segment segment, long offset) {
        var entry = listed.get(segment.baseOffset());
        return (entry != null && entry.endOffset() == offset)
                || (isCompacted && (segments.containsKey(offset) || offset == durablePoint));
    }

    /// Whether the log begins with a later segment, and has flushed all before that segment. A compaction may have
    /// merged that segment into this segment instead.
    private boolean isBeforeStart(Segment segment, long end) {
        long base = segment.baseOffset();
        boolean isMerged = isCompacted && listed.containsKey(base) && segments.containsKey(end);
        return segments
                .subMap(base, false, Math.max(base, Math.min(startOffset, recoveryPoint)), true)
                .keySet()
                .stream()
                .anyMatch(later -> listed.containsKey(later) && (later >= end || !isMerged));
    }

    private void delete(Map<Long, Segment> stale, String reason) throws IOException {
        for (var segment : stale.values()) {
            LOG.warn(
                    "segment {} is out of date, and is deleted: {}",
                    segment.files().recordFile(),
                    reason);
            segment.files().renameForDeletion();
        }
        stale.clear();
    }

    /// Keeps the records, since they may be in no other segment.
    private void setAside(NavigableMap<Long, Segment> stale) throws IOException {
        for (var segment : stale.descendingMap().values()) {
            var kept = LogFileNames.of(dir.path(), segment.baseOffset(), LogFileNames.TRUNCATED_SUFFIX);
            LOG.warn(
                    "a segment from before a truncation or compaction, or of an earlier topic, is set aside as {}",
                    kept);
            dir.disk().rename(segment.files().recordFile(), kept);
        }
        stale.clear();
    }
}
