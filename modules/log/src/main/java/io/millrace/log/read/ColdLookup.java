package io.millrace.log.read;

import io.millrace.disk.DiskFile;
import io.millrace.disk.PinnedFile;
import io.millrace.log.segment.BatchCursor;
import io.millrace.log.segment.BatchHeaders;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentSearch;
import io.millrace.log.segment.UnevictedBytes;
import io.millrace.logdir.CommitPriority;
import io.millrace.logdir.LogDirContext;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Finds the batch that holds an offset, and reads it and the batches that follow into the page cache, so that
/// the log's loop waits neither for the index nor for the records. Verifies them: what the disk has corrupted is
/// not sent to readers. Works on the log as it was when the lookup
/// was created.
///
/// Created on the log's loop. Call [#run] once on a file thread (`LogDirectory.runOnFileThread`), since it blocks;
/// then `LogReader.onLookupDone` or [#release], once.
public final class ColdLookup {

    /// How long bytes are assumed to stay in the page cache after they were read.
    static final long CACHED_NS = TimeUnit.SECONDS.toNanos(5);

    private static final int MAX_CHUNK_BYTES = 1 << 20;

    /// A chunk of the smallest size that took at least this long came from the disk. From the page cache it
    /// takes a tenth of that.
    private static final long MIN_DISK_READ_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /// Bytes read beyond the requested length, because the last batch extends beyond it, and so does the next
    /// read from its end.
    private static final int EXTRA_BYTES = 64 << 10;

    private static final int MAX_MARKS = 128;

    /// The range to look up.
    ///
    /// @param offset                   the first offset
    /// @param endOffset                batches after this offset are not read
    /// @param lengthBytes              how much to read into the page cache; at least one batch is read
    /// @param spacingBytes             distance between marked batches: up to a batch less, but at least one batch
    /// @param abortedTransactionLookup finds the aborted transactions in the range; null when the reader does not
    ///     need them
    /// @param needsHeaders             whether the reader will look at the header of each batch
    public record Request(
            long offset,
            long endOffset,
            int lengthBytes,
            int spacingBytes,
            @Nullable AbortedTransactionLookup abortedTransactionLookup,
            boolean needsHeaders) {}

    /// Selects the batches whose positions are remembered. The first batch is marked. After each mark, the next
    /// one is the last batch that begins within `spacingBytes`, or the following batch if there is none.
    private static final class Marks {
        private final int spacingBytes;
        private final List<PrefetchedRange.Mark> all = new ArrayList<>();
        private PrefetchedRange.@Nullable Mark previous;

        Marks(int spacingBytes) {
            this.spacingBytes = spacingBytes;
        }

        void onBatch(PrefetchedRange.Mark mark) {
            if (all.isEmpty()) {
                all.add(mark);
            } else if (mark.batch().positionBytes() > nextMarkLimitBytes()) {
                all.add(previous == null || previous.equals(all.getLast()) ? mark : previous);
            }
            previous = mark;
        }

        /// The highest position at which the next marked batch may begin.
        long nextMarkLimitBytes() {
            return (long) all.getLast().batch().positionBytes() + spacingBytes;
        }

        boolean isEmpty() {
            return all.isEmpty();
        }

        boolean isFull() {
            return all.size() >= MAX_MARKS;
        }

        List<PrefetchedRange.Mark> all() {
            return all;
        }
    }

    private final Segment segment;
    private final SegmentSearch search;
    private final Request request;
    private final int generation;
    private final int positionBytes;
    private final LogDirContext logDir;
    private @Nullable PinnedFile file;
    private boolean isSuspect;
    private boolean wasReadFromDisk;
    private UnevictedBytes.@Nullable Verified verified;
    private @Nullable PrefetchedRange result;
    private @Nullable IOException failure;

    /// @param file          the segment's file, pinned for this lookup; null when it is not open
    /// @param positionBytes where the batch with the first offset begins; -1 when unknown
    /// @param generation    the log's generation when the lookup was created: see `LogReader`
    public ColdLookup(
            Segment segment,
            Request request,
            SegmentSearch search,
            @Nullable PinnedFile file,
            int positionBytes,
            int generation,
            LogDirContext logDir) {
        this.segment = segment;
        this.search = search;
        this.request = request;
        this.file = file;
        this.positionBytes = positionBytes;
        this.generation = generation;
        this.logDir = logDir;
    }

    /// Makes it verify its records even if they have stayed in the page cache. Call this before [#run].
    public void markSuspect() {
        isSuspect = true;
    }

    /// How many bytes the lookup is expected to make available.
    public int expectedBytes() {
        return request.lengthBytes();
    }

    /// Whether the lookup needs to open a file while the limit of open files is reached. The caller should retry
    /// the read a little later. Any thread.
    public boolean mustWaitForFile() {
        return file == null && logDir.openFileLimit().isLimitReached();
    }

    /// Runs the lookup. The result, also a failure, is passed on to the log by `LogReader.onLookupDone`.
    public void run() {
        try {
            if (mustWaitForFile()) return;
            var pinned = file;
            if (pinned == null) pinned = new PinnedFile(search.view().open());
            file = pinned;
            result = prefetch(pinned);
        } catch (IOException e) {
            failure = e;
        } catch (RuntimeException e) {
            failure = new IOException("unexpected failure of a lookup in %s".formatted(segment), e);
        }
    }

    private PrefetchedRange prefetch(PinnedFile pinned) throws IOException {
        int from = positionBytes >= 0 ? positionBytes : find(pinned.file());
        int readBytes = Math.min(search.view().limitBytes() - from, request.lengthBytes() + EXTRA_BYTES);
        var unevictedBytes = segment.unevictedBytes();
        if (isSuspect) unevictedBytes.forget(from, from + Math.min(readBytes, request.lengthBytes()));
        boolean isCached = pinned.file().isInPageCache(from, readBytes);
        if (!isCached) unevictedBytes.forget(from, from + readBytes);
        boolean isUnevicted = isCached && isUnevicted(pinned.file(), from, from + readBytes);
        if (!isUnevicted) unevictedBytes.forgetEvicted(pinned.file(), from, from + readBytes);
        long nowNs = isCached ? logDir.clock().monotonicNs() : readIntoCache(pinned, from, readBytes);
        int limit = isUnevicted ? from + readBytes : verify(pinned.file(), from, nowNs);
        if (limit == from) throw corruptBatch(pinned.file(), from);
        var marks = new Marks(request.spacingBytes());
        var cursor = BatchCursor.headers(pinned.file(), from, limit, segment.baseOffset());
        long end = request.offset();
        long endPosition = from;
        while (!marks.isFull() && endPosition - from < request.lengthBytes() && cursor.next()) {
            var batch = cursor.header();
            // the checksum does not cover the base offset
            boolean isBeyondSegment = batch.endOffset() > search.view().endOffset();
            if (isBeyondSegment || batch.endOffset() <= request.offset()) throw corruptBatch(cursor);
            marks.onBatch(new PrefetchedRange.Mark(Math.min(end, batch.baseOffset()), cursor.batchPosition()));
            if (batch.endOffset() > request.endOffset()) break;
            long nextMark = Math.min(marks.nextMarkLimitBytes(), (long) from + request.lengthBytes());
            var ahead = search.skipAhead(cursor, (int) Math.min(nextMark, limit), request.endOffset());
            if (ahead != null) {
                cursor = ahead;
                marks.onBatch(new PrefetchedRange.Mark(ahead.header().baseOffset(), ahead.batchPosition()));
            }
            end = cursor.header().endOffset();
            endPosition = cursor.endPositionBytes();
        }
        if (marks.isEmpty()) throw corruptBatch(cursor);
        if (endPosition - from > readBytes)
            readIntoCache(pinned, from + readBytes, (int) (endPosition - from) - readBytes);
        long first = marks.all().getFirst().fromOffset();
        var content = new PrefetchedRange.Content(
                marks.all(),
                new PrefetchedRange.End(end, (int) endPosition, request.endOffset()),
                request.abortedTransactionLookup() == null
                        ? null
                        : request.abortedTransactionLookup().find(first, end),
                request.needsHeaders() ? headers(pinned.file(), from, endPosition) : null);
        return new PrefetchedRange(segment, pinned, content, nowNs + CACHED_NS, !wasReadFromDisk);
    }

    /// The position of the first batch. The search reads headers, perhaps from the disk.
    private int find(DiskFile diskFile) throws IOException {
        segment.unevictedBytes().forgetEvicted(diskFile);
        return search.find(diskFile, request.offset()).positionBytes();
    }

    /// Whether bytes that are in the page cache are there as they were appended, and have a whole batch.
    private boolean isUnevicted(DiskFile diskFile, int from, int to) throws IOException {
        return segment.unevictedBytes().contains(from, to)
                && BatchCursor.headers(diskFile, from, to, segment.baseOffset()).next();
    }

    /// Returns where the intact batches end, of about the requested length.
    private int verify(DiskFile diskFile, int from, long nowNs) throws IOException {
        int invalidations = segment.unevictedBytes().invalidations();
        int end = IntactBatches.end(search.view(), diskFile, from, request.lengthBytes(), request.offset());
        verified = new UnevictedBytes.Verified(from, end, invalidations, nowNs);
        return end;
    }

    private BatchHeaders headers(DiskFile diskFile, int from, long to) throws IOException {
        return BatchHeaders.read(BatchCursor.headers(diskFile, from, to, segment.baseOffset()));
    }

    private IOException corruptBatch(DiskFile diskFile, int positionBytes) throws IOException {
        var cursor = BatchCursor.headers(diskFile, positionBytes, search.view().limitBytes(), segment.baseOffset());
        cursor.next();
        return corruptBatch(cursor);
    }

    private IOException corruptBatch(BatchCursor cursor) {
        var detail = cursor.problem().isEmpty() ? "" : " (" + cursor.problem() + ")";
        return new IOException(
                "%s is corrupt at position %d%s".formatted(search.view().path(), cursor.positionBytes(), detail));
    }

    /// Reads the bytes into the page cache; returns the time afterwards. In the active segment, everything after
    /// a position that was recently found in the cache is assumed to be cached too, because it was written
    /// later. In a closed segment that does not hold: another reader may have read only the beginning.
    private long readIntoCache(PinnedFile pinned, int fromBytes, int lengthBytes) throws IOException {
        long startNs = logDir.clock().monotonicNs();
        if (!search.view().isClosed() && pinned.pageCacheResidency().isResident(fromBytes, startNs)) return startNs;
        long nowNs = readInChunks(pinned.file(), fromBytes, lengthBytes, startNs);
        pinned.pageCacheResidency().onRead(fromBytes, lengthBytes, nowNs - startNs, nowNs);
        return nowNs;
    }

    /// Reads in chunks. Reads from the disk use the smallest chunk size and wait for a commit in progress before
    /// each further chunk. While the data turns out to be cached, the chunks grow.
    private long readInChunks(DiskFile diskFile, int fromBytes, int lengthBytes, long startNs) throws IOException {
        long nowNs = startNs;
        int readBytes = 0;
        int chunk = CommitPriority.CHUNK_BYTES;
        while (readBytes < lengthBytes) {
            chunk = Math.min(chunk, lengthBytes - readBytes);
            if (!mayReadAhead(fromBytes, nowNs)) diskFile.suppressReadahead(fromBytes + readBytes, chunk);
            if (diskFile.loadIntoPageCache(fromBytes + readBytes, chunk) < chunk) {
                throw new EOFException("%s ends before position %d".formatted(segment, fromBytes + lengthBytes));
            }
            readBytes += chunk;
            long tookNs = logDir.clock().monotonicNs() - nowNs;
            boolean isSlow = tookNs >= MIN_DISK_READ_NS * Math.max(1, chunk / CommitPriority.CHUNK_BYTES);
            wasReadFromDisk |= isSlow;
            chunk = isSlow ? CommitPriority.CHUNK_BYTES : Math.min(2 * chunk, MAX_CHUNK_BYTES);
            if (isSlow && readBytes < lengthBytes) logDir.commitPriority().awaitCommit();
            nowNs = logDir.clock().monotonicNs();
        }
        return nowNs;
    }

    /// Readahead is faster, but it would delay commits. It could also bring back bytes that were evicted a moment
    /// ago, and which would then not be verified.
    private boolean mayReadAhead(int fromBytes, long nowNs) {
        return logDir.commitPriority().isIdle(nowNs)
                && !segment.unevictedBytes().containsAnyFrom(fromBytes);
    }

    public Segment segment() {
        return segment;
    }

    public SegmentSearch search() {
        return search;
    }

    /// The offset at which the lookup begins.
    public long offset() {
        return request.offset();
    }

    public int generation() {
        return generation;
    }

    public @Nullable AbortedTransactionLookup abortedTransactionLookup() {
        return request.abortedTransactionLookup();
    }

    /// The batches that were verified; null when there are none.
    public UnevictedBytes.@Nullable Verified verified() {
        return verified;
    }

    /// Why the lookup failed; null when it did not.
    public @Nullable IOException failure() {
        return failure;
    }

    /// The result, together with the pin on its file, which the caller now owns; null when there is none.
    public @Nullable PrefetchedRange takeResult() {
        var prefetched = result;
        result = null;
        if (prefetched != null) file = null;
        return prefetched;
    }

    /// Releases the lookup and its pin without a result. Any thread, but not while [#run] is running.
    public void release() {
        if (file != null) file.unpin();
        file = null;
        result = null;
        search.discard();
    }
}
