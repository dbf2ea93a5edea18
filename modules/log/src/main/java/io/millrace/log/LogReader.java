package io.millrace.log;

import io.millrace.disk.FileSlice;
import io.millrace.disk.PinnedFile;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.log.index.BatchPosition;
import io.millrace.log.index.DamagedIndexException;
import io.millrace.log.quarantine.Quarantine;
import io.millrace.log.read.AbortedTransactionLookup;
import io.millrace.log.read.BatchTimeLookup;
import io.millrace.log.read.ColdLookup;
import io.millrace.log.read.LogReadResult;
import io.millrace.log.read.LogSlice;
import io.millrace.log.read.PrefetchedRange;
import io.millrace.log.read.TimeLookup;
import io.millrace.log.segment.BatchHeaders;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentView;
import io.millrace.logdir.BrokenInvariantException;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads record batches from a log without blocking. What needs the disk is returned as a lookup for a file
/// thread ([ColdLookup], [TimeLookup], [BatchTimeLookup]). Belongs to the log's loop.
///
/// The positions of the last batches of the active segment are in memory, and their bytes are in the page cache as
/// they were written. Older batches are looked up and loaded, some megabytes at a time for a sequential reader, and
/// remembered in a few [PrefetchedRange]s.
public final class LogReader {

    /// The most bytes that are loaded at a time for a sequential reader.
    private static final int MAX_PREFETCH_BYTES = 4 << 20;

    private static final int READS_PER_PREFETCH = 4;

    /// How much [#verification] verifies.
    private static final int VERIFIED_BYTES = 1 << 20;

    private static final int MAX_MARK_SPACING_BYTES = 256 << 10;
    private static final int MARKS_PER_READ = 4;
    private static final LogReadResult NOTHING = new LogReadResult.Nothing();

    /// A read, or the one that is expected next.
    ///
    /// @param isReadCommitted `read_committed`: aborted transactions are needed
    private record ReadRequest(long offset, long endOffset, int maxBytes, boolean isReadCommitted) {

        ReadRequest startingAt(long newOffset) {
            return new ReadRequest(newOffset, endOffset, maxBytes, isReadCommitted);
        }
    }

    private final Log log;
    private final LogTail tail;
    private final PartitionDir partitionDir;
    private final Segments segments;
    private final Quarantine quarantine;

    private final PrefetchedRanges prefetchedRanges;

    /// The expected next read, when the last one reached the end of a prefetched range.
    private @Nullable ReadRequest expectedRead;

    /// Changes whenever the log is truncated: the result of a lookup from an earlier generation is discarded.
    private int generation;

    LogReader(Log log, LogComponents components, LogTail tail) {
        this.log = log;
        this.tail = tail;
        this.prefetchedRanges = new PrefetchedRanges(tail);
        this.partitionDir = components.partitionDir();
        this.segments = components.segments();
        this.quarantine = components.quarantine();
    }

    /// Reads batches between `offset` and the smaller of `endOffset` and [Log#writtenEnd], up to `maxBytes`.
    /// The result begins with the batch that contains `offset` and ends within one segment. The last batch may
    /// be cut off, but not the first: if that is larger than `maxBytes` it is returned whole if
    /// `atLeastOneBatch`, otherwise nothing is.
    ///
    /// @param offset between [Log#firstStoredOffset] and [Log#endOffset], else an `IllegalArgumentException`
    public LogReadResult read(long offset, long endOffset, int maxBytes, boolean atLeastOneBatch) throws IOException {
        return read(new ReadRequest(offset, endOffset, maxBytes, false), atLeastOneBatch);
    }

    /// The same for `read_committed` consumers: the slice lists the aborted transactions, whose records they
    /// skip.
    ///
    /// @param endOffset at most the last stable offset
    public LogReadResult readStable(long offset, long endOffset, int maxBytes, boolean atLeastOneBatch)
            throws IOException {
        return read(new ReadRequest(offset, endOffset, maxBytes, true), atLeastOneBatch);
    }

    private LogReadResult read(ReadRequest requested, boolean atLeastOneBatch) throws IOException {
        long offset = requested.offset();
        if (offset < log.firstStoredOffset() || offset > log.endOffset()) {
            throw new IllegalArgumentException("offset %d is outside of log %s, which has the offsets %d..%d"
                    .formatted(offset, log.name(), log.firstStoredOffset(), log.endOffset()));
        }
        log.lifecycle().ensureUsable();
        expectedRead = null;
        long end = readableEnd(offset, requested.endOffset());
        if (offset >= end || quarantine.contains(offset)) return NOTHING;
        if (requested.maxBytes() < RecordBatch.HEADER_BYTES && !atLeastOneBatch) return NOTHING;

        var request = new ReadRequest(offset, end, requested.maxBytes(), requested.isReadCommitted());
        var segment = segments.segmentFor(offset);
        var recentBatch = segment.findRecent(offset);
        var file = segment.files().fileIfOpen();
        if (recentBatch != null && file != null && isInMemory(segment, recentBatch, request))
            return readActive(segment, file, recentBatch, request, atLeastOneBatch);
        var range = findPrefetched(segment, request);
        if (range != null) return readPrefetched(range, request, atLeastOneBatch);
        if (recentBatch != null && file != null && isFresh(segment, recentBatch))
            segment.transactionIndex().onCacheMiss();
        return new LogReadResult.Cold(newLookup(segment, request, recentBatch, false));
    }

    /// Whether the read needs no lookup, neither for the records nor for the aborted transactions.
    private boolean isInMemory(Segment segment, BatchPosition first, ReadRequest request) {
        return isFresh(segment, first) && knowsAbortedTransactions(segment, request);
    }

    private boolean isFresh(Segment segment, BatchPosition batch) {
        return segment.isFresh(batch, partitionDir.clock().monotonicNs());
    }

    /// Whether the aborted transactions that this read needs are known in memory. Batch positions are known for
    /// the active segment only, so no marker can be in a later one.
    private static boolean knowsAbortedTransactions(Segment segment, ReadRequest request) {
        return !request.isReadCommitted() || segment.transactionIndex().isCachedFrom(request.offset());
    }

    /// Reads from the batches whose positions are in memory, without a lookup.
    private LogReadResult readActive(
            Segment segment, PinnedFile file, BatchPosition first, ReadRequest request, boolean atLeastOneBatch) {
        long end = request.endOffset();
        boolean reachesSegmentEnd = quarantine.endOfRangeAt(end) >= segment.endOffset();
        var firstExcluded = reachesSegmentEnd ? null : segment.findRecent(end);
        int endPosition = firstExcluded == null ? segment.sizeBytes() : firstExcluded.positionBytes();
        int available = endPosition - first.positionBytes();
        int length = Math.min(available, request.maxBytes());
        var aborted = request.isReadCommitted()
                ? segment.transactionIndex().cachedEntries(request.offset(), end)
                : List.<AbortedTransaction>of();
        long endOffset = Math.min(end, segment.endOffset());
        var readable = new ReadableBytes(file, first, available, length, endOffset, aborted);
        return slice(readable, null, request, atLeastOneBatch);
    }

    private LogReadResult readPrefetched(PrefetchedRange range, ReadRequest request, boolean atLeastOneBatch)
            throws IOException {
        prefetchedRanges.onUsed(range);
        var first = range.findMarked(request.offset());
        if (first == null)
            throw new BrokenInvariantException("the prefetched range has no batch for offset " + request.offset());
        int available = range.endPositionBytes() - first.positionBytes();
        int length = range.readLength(first, request.maxBytes());
        if (length == available && range.wasCached()) expectedRead = request.startingAt(range.endOffset());
        var aborted =
                request.isReadCommitted() ? range.abortedTransactions(request.offset()) : List.<AbortedTransaction>of();
        var readable = new ReadableBytes(range.file(), first, available, length, range.endOffset(), aborted);
        return slice(readable, range.headers(), request, atLeastOneBatch);
    }

    /// The lookup that a sequential reader will need after the last [#read], so that a file thread can do it
    /// while the reader processes that result. Empty if the next read needs no lookup, or if the last range
    /// came from the disk: prefetching would then delay others that wait for the disk.
    ///
    /// @return the caller has to pass it to [#onLookupDone], or release it
    public Optional<ColdLookup> nextLookup() {
        var request = expectedRead;
        expectedRead = null;
        return request == null ? Optional.empty() : missingLookup(request, false);
    }

    /// The lookup that a read will need, for a reader that looks at the header of each batch, and does not use all that
    /// it gets. Otherwise as [#nextLookup]; the parameters are those of [#read] or [#readStable].
    ///
    /// @param isReadCommitted whether it will be a [#readStable]
    public Optional<ColdLookup> lookupFor(long offset, long endOffset, int maxBytes, boolean isReadCommitted) {
        var last = prefetchedRanges.lastUsed();
        boolean isFromDisk = last != null && !last.wasCached();
        if (isFromDisk || offset < log.firstStoredOffset() || quarantine.contains(offset)) return Optional.empty();
        var request = new ReadRequest(offset, readableEnd(offset, endOffset), maxBytes, isReadCommitted);
        return missingLookup(request, true);
    }

    private Optional<ColdLookup> missingLookup(ReadRequest request, boolean needsHeaders) {
        if (!log.isUsable() || request.offset() >= request.endOffset()) return Optional.empty();
        var segment = segments.segmentFor(request.offset());
        var recentBatch = segment.findRecent(request.offset());
        boolean isInMemory = recentBatch != null
                && segment.files().fileIfOpen() != null
                && isInMemory(segment, recentBatch, request);
        var known = isInMemory ? null : findPrefetched(segment, request);
        long end = Math.min(request.endOffset(), segment.endOffset());
        boolean isKnown = known != null && (!needsHeaders || known.hasAll(request.offset(), request.maxBytes(), end));
        return isInMemory || isKnown
                ? Optional.empty()
                : Optional.of(newLookup(segment, request, recentBatch, needsHeaders));
    }

    /// Up to where a read from `offset` on goes, if it may go up to `endOffset`.
    private long readableEnd(long offset, long endOffset) {
        return Math.min(Math.min(endOffset, log.writtenEnd()), quarantine.nextRangeAfter(offset));
    }

    /// A lookup that verifies the records at `offset`, wherever the next [#read] would take them from. Empty if
    /// there is nothing to read.
    ///
    /// @return the caller has to pass it to [#onLookupDone], or release it
    public Optional<ColdLookup> verification(long offset) {
        long end = readableEnd(offset, Long.MAX_VALUE);
        boolean isReadable = log.isUsable() && offset >= log.firstStoredOffset() && offset < end;
        if (!isReadable || quarantine.contains(offset)) return Optional.empty();
        var segment = segments.segmentFor(offset);
        var request = new ReadRequest(offset, end, VERIFIED_BYTES, false);
        var lookup = newLookup(segment, request, segment.findRecent(offset), false);
        lookup.markSuspect();
        return Optional.of(lookup);
    }

    /// The bytes that a read can return.
    ///
    /// @param availableBytes readable bytes from the first batch on
    /// @param lengthBytes    how many of them to return
    /// @param endOffset      the end of the available bytes
    private record ReadableBytes(
            PinnedFile file,
            BatchPosition first,
            int availableBytes,
            int lengthBytes,
            long endOffset,
            List<AbortedTransaction> abortedTransactions) {}

    private static LogReadResult slice(
            ReadableBytes readable, @Nullable BatchHeaders headers, ReadRequest request, boolean atLeastOneBatch) {
        var first = readable.first();
        boolean isTooLarge = first.sizeBytes() > request.maxBytes() && !atLeastOneBatch;
        if (readable.availableBytes() <= 0 || isTooLarge) return NOTHING;
        int length = Math.min(readable.availableBytes(), Math.max(first.sizeBytes(), readable.lengthBytes()));
        boolean endsEarly = length == readable.availableBytes() && readable.endOffset() < request.endOffset();
        long sliceEnd = length == readable.availableBytes() ? readable.endOffset() : -1;
        var bytes = new FileSlice(readable.file(), first.positionBytes(), length);
        return new LogReadResult.Bytes(
                new LogSlice(first.baseOffset(), sliceEnd, readable.abortedTransactions(), bytes, endsEarly, headers));
    }

    private @Nullable PrefetchedRange findPrefetched(Segment segment, ReadRequest request) {
        long nowNs = partitionDir.clock().monotonicNs();
        return prefetchedRanges.find(range -> !range.isReleased()
                && range.isInSegment(segment)
                && range.isCachedAt(nowNs)
                && range.canServe(request.offset(), request.endOffset())
                && hasAbortedTransactions(range, segment, request));
    }

    /// A range that was loaded without its aborted transactions will do if there are none.
    private boolean hasAbortedTransactions(PrefetchedRange range, Segment segment, ReadRequest request) {
        return !request.isReadCommitted()
                || range.hasAbortedTransactions()
                || abortedTransactionLookup(segment, request).isEmpty();
    }

    private AbortedTransactionLookup abortedTransactionLookup(Segment segment, ReadRequest request) {
        return segments.abortedTransactionLookup(
                partitionDir.disk(), request.offset(), Math.min(request.endOffset(), segment.endOffset()));
    }

    private ColdLookup newLookup(
            Segment segment, ReadRequest request, @Nullable BatchPosition recentBatch, boolean needsHeaders) {
        long offset = request.offset();
        var previousRange = prefetchedRanges.endingAt(segment, offset);
        int readBytes = Math.clamp(request.maxBytes(), 1, MAX_PREFETCH_BYTES);
        int spacing = Math.min(readBytes / MARKS_PER_READ, MAX_MARK_SPACING_BYTES);
        int length = readBytes;
        if (previousRange != null) {
            long prefetched = Math.min((long) readBytes * READS_PER_PREFETCH, MAX_PREFETCH_BYTES);
            // each read ends at a mark before its limit; what that leaves would need another one
            length = (int) Math.max(readBytes, prefetched - spacing);
        }
        var abortedTransactions = request.isReadCommitted() ? abortedTransactionLookup(segment, request) : null;
        var lookupRequest =
                new ColdLookup.Request(offset, request.endOffset(), length, spacing, abortedTransactions, needsHeaders);
        int position = -1;
        if (recentBatch != null) position = recentBatch.positionBytes();
        else if (previousRange != null && previousRange.isInSegment(segment))
            position = previousRange.endPositionBytes();
        else if (offset == segment.baseOffset()) position = 0;
        var file = openFileOf(segment);
        var search = segments.search(segment, tail.unwrittenBytes());
        onLookup(segment, search.view().limitBytes());
        var pinned = file == null ? null : file.pin();
        return new ColdLookup(segment, lookupRequest, search, pinned, position, generation, partitionDir.logDir());
    }

    private void onLookup(Segment segment, int limitBytes) {
        segment.unevictedBytes().onLookup(limitBytes, partitionDir.clock().monotonicNs());
        prefetchedRanges.onSegmentRead(segment);
    }

    private @Nullable PinnedFile openFileOf(Segment segment) {
        var file = segment.files().fileIfOpen();
        return file == null ? prefetchedRanges.openFileOf(segment) : file;
    }

    /// Takes over the result of a lookup, so that the same read succeeds without one. Does nothing if the log
    /// was truncated or changed at that offset since: the same read may need another lookup, or be out of
    /// range.
    ///
    /// @throws IOException when the log is unchanged, and could not be read there
    public void onLookupDone(ColdLookup lookup) throws IOException {
        try {
            if (!isStillValid(lookup)) return;
            if (lookup.segment().adoptIndexes(lookup.search())) segments.onRewritten();
            var failure = lookup.failure();
            if (failure instanceof DamagedIndexException) log.lifecycle().fail(failure);
            if (failure != null) throw failure;
            lookup.segment().unevictedBytes().onVerified(lookup.verified());
            prefetchedRanges.onSegmentRead(lookup.segment());
            var range = lookup.takeResult();
            if (range != null) prefetchedRanges.add(range);
        } finally {
            lookup.release();
        }
    }

    private boolean isStillValid(ColdLookup lookup) {
        var abortedTransactions = lookup.abortedTransactionLookup();
        return log.isUsable()
                && lookup.generation() == generation
                && (abortedTransactions == null || segments.isLookupValid(abortedTransactions))
                && lookup.offset() >= log.firstStoredOffset()
                && segments.segmentFor(lookup.offset()) == lookup.segment();
    }

    /// Discards all positions, because the log is about to be truncated or closed.
    public void invalidate() {
        generation++;
        expectedRead = null;
        prefetchedRanges.releaseIf(_ -> true);
    }

    /// Discards ranges of segments that were deleted or replaced.
    void releaseRemoved() {
        prefetchedRanges.releaseIf(range -> segments.segmentFor(range.endOffset() - 1) != range.segment());
    }

    /// Discards ranges that are probably not in the page cache any more.
    void releaseUncached() {
        prefetchedRanges.expire(partitionDir.clock().monotonicNs());
    }

    /// The same as [#read], but blocks while it runs the lookups itself. For tools and tests, never on an event
    /// loop.
    ///
    /// @return the slice, which the caller has to release; empty when there is nothing
    public Optional<LogSlice> readBlocking(long offset, long endOffset, int maxBytes, boolean atLeastOneBatch)
            throws IOException {
        return readBlocking(new ReadRequest(offset, endOffset, maxBytes, false), atLeastOneBatch);
    }

    /// The blocking variant of [#readStable].
    public Optional<LogSlice> readStableBlocking(long offset, long endOffset, int maxBytes) throws IOException {
        return readBlocking(new ReadRequest(offset, endOffset, maxBytes, true), true);
    }

    private Optional<LogSlice> readBlocking(ReadRequest request, boolean atLeastOneBatch) throws IOException {
        while (true) {
            switch (read(request, atLeastOneBatch)) {
                case LogReadResult.Bytes(var slice) -> {
                    return Optional.of(slice);
                }
                case LogReadResult.Nothing _ -> {
                    return Optional.empty();
                }
                case LogReadResult.Cold(var lookup) -> {
                    if (lookup.mustWaitForFile()) {
                        lookup.release();
                        throw new IOException(
                                "the limit of open files is reached: cannot read at offset " + request.offset());
                    }
                    lookup.run();
                    onLookupDone(lookup);
                }
            }
        }
    }

    /// A lookup of the first record between two offsets whose timestamp is `timestampMs` or later. With
    /// [TimeLookup#MAX_TIMESTAMP], of the first record with the largest timestamp.
    public TimeLookup byTime(long timestampMs, long fromOffset, long endOffset, RecordReader reader) {
        long first = Math.max(fromOffset, log.startOffset());
        var offsets = new OffsetRange(first, Math.max(first, Math.min(endOffset, log.writtenEnd())));
        return new TimeLookup(timestampMs, offsets, segments.within(offsets), this::viewForSearch, reader);
    }

    /// A lookup of the timestamp of the batch that contains `offset`, which must be in the log.
    public BatchTimeLookup batchTime(long offset) {
        var segment = segments.segmentFor(offset);
        var view = segments.view(segment, tail.unwrittenBytes());
        onLookup(segment, view.limitBytes());
        return new BatchTimeLookup(view, segment.unevictedBytes(), offset);
    }

    /// A search by time reads what the page cache may have lost, so what it has must be verified again.
    private SegmentView viewForSearch(Segment segment) {
        segment.unevictedBytes().clear();
        return segments.view(segment, tail.unwrittenBytes());
    }
}
