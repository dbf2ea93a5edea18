package io.millrace.log;

import io.millrace.disk.PinnedFile;
import io.millrace.log.read.PrefetchedRange;
import io.millrace.log.segment.Segment;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What one log remembers of recent lookups: its [PrefetchedRange]s, and the segments that know which of their bytes
/// are verified. All of it expires. Belongs to the log's loop.
final class PrefetchedRanges {

    /// Each lagging consumer needs two: the range that it reads, and the next one. If there are more consumers, they
    /// look up the same ranges again and again.
    private static final int MAX_RANGES = 32;

    /// They may be in this many segments, whose files stay open.
    private static final int MAX_SEGMENTS = 8;

    private final LogTail tail;

    /// The most recently used comes first.
    private final ArrayDeque<PrefetchedRange> ranges = new ArrayDeque<>(0);

    /// The segments whose `UnevictedBytes` have yet to expire; null if there are none.
    private @Nullable Set<Segment> readSegments;

    PrefetchedRanges(LogTail tail) {
        this.tail = tail;
    }

    void add(PrefetchedRange range) {
        // a read may have loaded the same range before the prefetch finished, or another consumer a part of it
        releaseIf(known -> known.isReleased() || range.replaces(known));
        ranges.addFirst(range);
        tail.openFiles().onClosedSegmentUsed(range);
        while (ranges.size() > MAX_RANGES || segmentCount() > MAX_SEGMENTS) release(ranges.removeLast());
    }

    private long segmentCount() {
        return ranges.stream().map(PrefetchedRange::segment).distinct().count();
    }

    /// The first that meets a condition; null if none does.
    @Nullable
    PrefetchedRange find(Predicate<PrefetchedRange> condition) {
        for (var range : ranges) if (condition.test(range)) return range;
        return null;
    }

    /// Something was read from a range.
    void onUsed(PrefetchedRange range) {
        ranges.remove(range);
        ranges.addFirst(range);
        tail.openFiles().onClosedSegmentUsed(range);
    }

    @Nullable
    PrefetchedRange lastUsed() {
        return ranges.peekFirst();
    }

    /// The range that ends where a read begins, in this segment or the one before: the reader is sequential.
    @Nullable
    PrefetchedRange endingAt(Segment segment, long offset) {
        return find(
                range -> range.endOffset() == offset && (range.isInSegment(segment) || offset == segment.baseOffset()));
    }

    @Nullable
    PinnedFile openFileOf(Segment segment) {
        var range = find(known -> !known.isReleased() && known.isInSegment(segment));
        return range == null ? null : range.file();
    }

    void onSegmentRead(Segment segment) {
        if (readSegments == null) readSegments = new HashSet<>(2);
        readSegments.add(segment);
    }

    /// Frees what is probably not in the page cache any more.
    void expire(long nowNs) {
        releaseIf(range -> !range.isCachedAt(nowNs));
        if (readSegments == null) return;
        readSegments.removeIf(segment -> segment.unevictedBytes().expire(nowNs));
        if (readSegments.isEmpty()) readSegments = null;
    }

    void releaseIf(Predicate<PrefetchedRange> condition) {
        for (var all = ranges.iterator(); all.hasNext(); ) {
            var range = all.next();
            if (!condition.test(range)) continue;
            all.remove();
            release(range);
        }
    }

    private void release(PrefetchedRange range) {
        tail.openFiles().remove(range);
        range.closeFile();
    }
}
