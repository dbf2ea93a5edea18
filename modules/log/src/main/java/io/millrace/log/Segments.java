package io.millrace.log;

import io.millrace.disk.Disk;
import io.millrace.log.config.LogConfig;
import io.millrace.log.producer.ProducerSnapshot;
import io.millrace.log.read.AbortedTransactionLookup;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentSearch;
import io.millrace.log.segment.SegmentView;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// The segments of one log, oldest first.
///
/// What holds after every method:
/// 1. Each segment begins where the previous one ends. The last one is the active segment; it always exists.
/// 2. At most one file is open, that of the active segment. Files of closed segments are open only while they
///    are read ([LogReader]).
public final class Segments {

    private final List<Segment> all;
    private final ArrayDeque<Segment> removedSegments = new ArrayDeque<>(0);
    private Segment active;

    /// The size of all segments but the active segment.
    private long closedBytes;

    private int rewrites;

    /// @param all in order, at least one; the last is ready to be appended to
    public Segments(List<Segment> all) {
        this.all = all;
        this.active = all.getLast();
        onRewritten();
    }

    /// How often closed segments have changed other than by a roll, or by the removal of the oldest segment.
    int rewrites() {
        return rewrites;
    }

    /// Closed segments, or their indexes, were replaced or truncated.
    void onRewritten() {
        rewrites++;
        closedBytes = 0;
        for (var segment : closed()) closedBytes += segment.sizeBytes();
    }

    /// Oldest first; read-only.
    List<Segment> all() {
        return all;
    }

    /// All but the active one; read-only.
    List<Segment> closed() {
        return all.subList(0, all.size() - 1);
    }

    /// The segment that is appended to.
    public Segment active() {
        return active;
    }

    Segment oldest() {
        return all.getFirst();
    }

    /// The segment that contains `offset`; the active one when `offset` is after the end.
    Segment segmentFor(long offset) {
        return offset >= active.baseOffset() ? active : all.get(indexOf(offset));
    }

    /// The segments that may have records in a range; read-only.
    List<Segment> within(OffsetRange offsets) {
        if (offsets.first() == offsets.end()) return List.of();
        return all.subList(indexOf(offsets.first()), indexOf(offsets.end() - 1) + 1);
    }

    /// The segments that may have records from `offset` on, and the active segment; read-only.
    private List<Segment> from(long offset) {
        return all.subList(indexOf(offset), all.size());
    }

    private int indexOf(long offset) {
        int low = 0;
        int high = all.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (all.get(middle).baseOffset() <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /// A lookup of the aborted transactions that have records, or their marker, between `offset` and
    /// `endOffset`.
    AbortedTransactionLookup abortedTransactionLookup(Disk disk, long offset, long endOffset) {
        var indexFiles = new ArrayList<AbortedTransactionLookup.IndexFile>();
        for (int i = indexOf(offset); i < all.size(); i++) {
            var segment = all.get(i);
            var last = segment.transactionIndex().last();
            if (last == null || last.lastOffset() < offset) continue;
            indexFiles.add(new AbortedTransactionLookup.IndexFile(
                    segment,
                    segment.transactionIndex().path(),
                    segment.baseOffset(),
                    segment.endOffset(),
                    segment.transactionIndex().count()));
            if (last.lastStableOffset() >= endOffset) break;
        }
        return new AbortedTransactionLookup(disk, indexFiles);
    }

    /// Whether the segments of a lookup are unchanged since it was created.
    boolean isLookupValid(AbortedTransactionLookup lookup) {
        return lookup.indexFiles().stream().allMatch(index -> segmentFor(index.baseOffset()) == index.segment());
    }

    /// Makes `newActive` the active segment. The previous one must have been closed for appends.
    void addActive(Segment newActive) {
        active.files().close();
        closedBytes += active.sizeBytes();
        all.add(newActive);
        active = newActive;
    }

    /// Removes the oldest segment, which must not be the active one. Its files remain until [#takeRemovedFiles].
    Segment removeOldest() {
        var oldest = all.removeFirst();
        closedBytes -= oldest.sizeBytes();
        oldest.files().close();
        removedSegments.add(oldest);
        return oldest;
    }

    /// The files of removed segments before `startOffset`, which can be deleted.
    List<Path> takeRemovedFiles(long startOffset) throws IOException {
        var files = new ArrayList<Path>();
        while (!removedSegments.isEmpty() && removedSegments.peek().endOffset() <= startOffset) {
            files.addAll(takeOldestRemovedFiles());
        }
        return files;
    }

    boolean hasRemovedSegments() {
        return !removedSegments.isEmpty();
    }

    /// The files of the oldest removed segment, regardless of the log start offset.
    List<Path> takeOldestRemovedFiles() throws IOException {
        return removedSegments.remove().files().renameForDeletion();
    }

    /// Whether these segments are still consecutive and unchanged.
    boolean areUnchanged(List<ClosedSegment> old) {
        int first = indexOf(old.getFirst().baseOffset());
        if (first + old.size() >= all.size()) return false;
        for (int i = 0; i < old.size(); i++) {
            if (!all.get(first + i).toClosedSegment().equals(old.get(i))) return false;
        }
        return true;
    }

    /// Replaces consecutive closed segments by one that covers the same offsets.
    void replace(List<ClosedSegment> old, Segment replacement) {
        int first = indexOf(old.getFirst().baseOffset());
        var replaced = all.subList(first, first + old.size());
        replaced.clear();
        all.add(first, replacement);
        onRewritten();
    }

    /// Truncates the log to `newEndOffset`; returns files that can be deleted.
    List<Path> truncate(SegmentTruncation truncation, long newEndOffset) throws IOException {
        var removed = truncation.truncateTo(all, newEndOffset);
        active = all.getLast();
        onRewritten();
        return removed;
    }

    /// Replaces all segments by an empty one at `newStartOffset`; returns files that can be deleted.
    List<Path> truncateFullyAndStartAt(
            SegmentTruncation truncation, long newStartOffset, List<ProducerSnapshot.Entry> producers, LogConfig config)
            throws IOException {
        var removed = takeRemovedFiles(Long.MAX_VALUE);
        removed.addAll(truncation.removeAll(all, newStartOffset));
        truncation.replaceProducers(producers, newStartOffset);
        active = truncation.createSegment(newStartOffset, config);
        all.add(active);
        onRewritten();
        return removed;
    }

    /// All files of the segments with records from `offset` on, and of the active one.
    List<Path> filesSince(long offset) {
        var files = new ArrayList<Path>();
        for (var segment : from(offset)) {
            if (segment.endOffset() > offset || segment == active) files.addAll(segment.allPaths());
        }
        return files;
    }

    /// The record files of the segments with records from `offset` on.
    List<Path> recordFilesSince(long offset) {
        return from(offset).stream()
                .filter(segment -> segment.endOffset() > offset)
                .map(segment -> segment.files().recordFile())
                .toList();
    }

    /// The same, and the transaction indexes with entries from `offset` on.
    List<Path> recordAndTransactionFilesSince(long offset) {
        var files = new ArrayList<>(recordFilesSince(offset));
        for (var segment : from(offset)) {
            var last = segment.transactionIndex().last();
            if (last != null && last.lastOffset() >= offset)
                files.add(segment.transactionIndex().path());
        }
        return files;
    }

    /// A snapshot of a segment, for a lookup on another thread.
    ///
    /// @param unwrittenBytes the bytes of the active segment that are not in its file yet
    SegmentView view(Segment segment, int unwrittenBytes) {
        return segment.view(writtenBytes(segment, unwrittenBytes));
    }

    /// A search in one segment.
    SegmentSearch search(Segment segment, int unwrittenBytes) {
        return segment.search(writtenBytes(segment, unwrittenBytes));
    }

    private int writtenBytes(Segment segment, int unwrittenBytes) {
        return segment.sizeBytes() - (segment == active ? unwrittenBytes : 0);
    }

    long sizeBytes() {
        return closedBytes + active.sizeBytes();
    }

    public void closeFiles() {
        all.forEach(segment -> segment.files().close());
    }
}
