package io.millrace.log.read;

import io.millrace.disk.OpenFileCache;
import io.millrace.disk.PinnedFile;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.log.index.BatchPosition;
import io.millrace.log.segment.BatchHeaders;
import io.millrace.log.segment.Segment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Consecutive batches of one segment that a file thread has located and loaded into the page cache, so that a
/// consumer can read them without another lookup for some seconds. Pins the segment's file, and is useless once
/// that is released.
///
/// The positions of some batches are kept as marks, at the distance that the reader requests. Reads end at a
/// mark, so that the next one starts at a known position.
public final class PrefetchedRange implements OpenFileCache.Entry {

    /// A batch with a known position.
    ///
    /// @param fromOffset the first offset for which a read starts with this batch: the end of the previous
    ///                   batch
    record Mark(long fromOffset, BatchPosition batch) {}

    /// The end of the range.
    ///
    /// @param offset          one past the last offset
    /// @param positionBytes   where the next batch begins
    /// @param lookupEndOffset the end offset of the lookup: batches that go beyond it were left out
    record End(long offset, int positionBytes, long lookupEndOffset) {}

    /// The batches of the range.
    ///
    /// @param marks               the first batch, and some of the following ones, in order
    /// @param abortedTransactions the aborted transactions with records in the range; null if they were not looked
    ///     up
    /// @param headers             the headers of the batches; null if the reader does not need them
    record Content(
            List<Mark> marks,
            End end,
            @Nullable List<AbortedTransaction> abortedTransactions,
            @Nullable BatchHeaders headers) {}

    private final Segment segment;
    private final PinnedFile file;
    private final List<Mark> marks;
    private final End end;
    private final @Nullable List<AbortedTransaction> abortedTransactions;
    private final @Nullable BatchHeaders headers;
    private final long cachedUntilNs;
    private final boolean wasCached;
    private boolean isReleased;

    /// @param file          pinned by the caller; this object unpins it
    /// @param cachedUntilNs until when the bytes are assumed to be in the page cache
    /// @param wasCached     whether they were in the page cache before the lookup
    PrefetchedRange(Segment segment, PinnedFile file, Content content, long cachedUntilNs, boolean wasCached) {
        this.segment = segment;
        this.file = file;
        this.marks = List.copyOf(content.marks());
        this.end = content.end();
        this.abortedTransactions = content.abortedTransactions();
        this.headers = content.headers();
        this.cachedUntilNs = cachedUntilNs;
        this.wasCached = wasCached;
    }

    /// The marked batch with which a read of `offset` starts; null if that batch has no mark.
    public @Nullable BatchPosition findMarked(long offset) {
        int low = 0;
        int high = marks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (marks.get(middle).fromOffset() <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        var mark = marks.get(low);
        return mark.fromOffset() <= offset && offset < mark.batch().endOffset() ? mark.batch() : null;
    }

    /// Whether it can serve a read from `offset` that may go up to `endOffset`.
    public boolean canServe(long offset, long endOffset) {
        var first = findMarked(offset);
        if (first == null) return false;
        boolean hasBytes = first.positionBytes() < end.positionBytes();
        return hasBytes ? end.offset() <= endOffset : end.lookupEndOffset() == endOffset;
    }

    /// Whether a read from `offset` on gets `lengthBytes`, or everything up to `endOffset`.
    public boolean hasAll(long offset, int lengthBytes, long endOffset) {
        var first = findMarked(offset);
        return first != null
                && (end.offset() >= endOffset || end.positionBytes() - first.positionBytes() >= lengthBytes);
    }

    /// Whether it was looked up for a `read_committed` consumer.
    public boolean hasAbortedTransactions() {
        return abortedTransactions != null;
    }

    /// The aborted transactions with records from `offset` on, if they were looked up.
    public List<AbortedTransaction> abortedTransactions(long offset) {
        if (abortedTransactions == null || abortedTransactions.isEmpty()) return List.of();
        return abortedTransactions.stream()
                .filter(transaction -> transaction.lastOffset() >= offset)
                .toList();
    }

    /// The headers of the batches, if they were looked up for a reader that needs them.
    public @Nullable BatchHeaders headers() {
        return headers;
    }

    /// The length of a read of at most `maxBytes` that starts with `first`: up to the last mark within that
    /// limit, or the end of the range. If there is no such mark it is `maxBytes`, but at least all of `first`.
    public int readLength(BatchPosition first, int maxBytes) {
        int from = first.positionBytes();
        if (end.positionBytes() - from <= maxBytes) return end.positionBytes() - from;
        for (int i = marks.size() - 1; i >= 0; i--) {
            int length = marks.get(i).batch().positionBytes() - from;
            if (length <= 0) break;
            if (length <= maxBytes) return length;
        }
        return Math.min(end.positionBytes() - from, Math.max(first.sizeBytes(), maxBytes));
    }

    public boolean isInSegment(Segment other) {
        return segment == other;
    }

    /// Whether it has everything that `other` has, and was loaded later.
    public boolean replaces(PrefetchedRange other) {
        return segment == other.segment
                && marks.getFirst().fromOffset() <= other.marks.getFirst().fromOffset()
                && end.positionBytes() >= other.end.positionBytes()
                && (hasAbortedTransactions() || !other.hasAbortedTransactions())
                && (headers != null || other.headers == null);
    }

    public boolean isCachedAt(long nowNs) {
        return nowNs - cachedUntilNs < 0;
    }

    /// Whether its bytes were in the page cache before the lookup.
    public boolean wasCached() {
        return wasCached;
    }

    public Segment segment() {
        return segment;
    }

    public PinnedFile file() {
        return file;
    }

    public long endOffset() {
        return end.offset();
    }

    /// The position of the next batch.
    public int endPositionBytes() {
        return end.positionBytes();
    }

    @Override
    public String toString() {
        return "PrefetchedRange[%s, %s to %s]".formatted(segment, marks.getFirst(), end);
    }

    /// Whether the file was released, which makes the range unusable.
    public boolean isReleased() {
        return isReleased;
    }

    @Override
    public void closeFile() {
        if (!isReleased) file.unpin();
        isReleased = true;
    }
}
