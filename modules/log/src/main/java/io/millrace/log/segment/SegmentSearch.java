package io.millrace.log.segment;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.DiskFile;
import io.millrace.log.index.BatchPosition;
import io.millrace.log.index.OffsetIndex;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds a batch by its offset in a snapshot of a segment. Checks the indexes of a closed segment before their
/// first use. If they are missing, too short or wrong it rebuilds them in new files, which the segment then
/// takes over ([Segment#adoptIndexes]). Blocks; one thread at a time.
public final class SegmentSearch {

    /// The bytes after the last index entry that are tolerated beyond the index interval before the index
    /// counts as too short. Without this, a smaller `index.interval.bytes` would cause every index to be
    /// rebuilt.
    private static final int INDEX_SLACK_BYTES = 1 << 20;

    /// A jump by the index costs a read. Shorter distances are covered with one or two reads anyway.
    private static final int MIN_JUMP_BYTES = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(SegmentSearch.class);

    /// Makes the file names of concurrent searches unique.
    private static final AtomicLong NEXT_FILE_NUMBER = new AtomicLong();

    private final SegmentView view;
    private final int indexIntervalBytes;
    private OffsetIndex offsetIndex;
    private boolean areIndexesChecked;
    private @Nullable Segment rebuiltIndexes;

    /// @param areIndexesChecked whether the indexes were checked before
    SegmentSearch(SegmentView view, int indexIntervalBytes, boolean areIndexesChecked) {
        this.view = view;
        this.indexIntervalBytes = indexIntervalBytes;
        this.offsetIndex = view.offsetIndex();
        this.areIndexesChecked = areIndexesChecked;
    }

    public SegmentView view() {
        return view;
    }

    /// The first batch that ends after `offset`, which must be before the end of the segment.
    public BatchPosition find(DiskFile file, long offset) throws IOException {
        var found = findOrNull(file, offset);
        if (found == null) throw new IOException("no batch ends after offset %d in %s".formatted(offset, view.path()));
        return found;
    }

    /// The same; null when the records from there to the end are missing.
    @Nullable
    BatchPosition findOrNull(DiskFile file, long offset) throws IOException {
        checkIndexes(file);
        var found = searchIndexIfPresent(file, offset);
        if (found != null) return found;
        if (!view.isClosed()) return scanFor(file, offset);
        rebuildIndexes(file, "the lookup of offset " + offset + " failed");
        return searchIndex(file, offset);
    }

    /// Searches the active segment from its start, without the index, which is rebuilt when the segment is
    /// closed.
    private @Nullable BatchPosition scanFor(DiskFile file, long offset) throws IOException {
        var cursor = BatchCursor.headers(file, 0, view.limitBytes(), view.baseOffset());
        while (cursor.next()) if (cursor.header().endOffset() > offset) return cursor.batchPosition();
        return null;
    }

    /// Null when the index is wrong or missing.
    private @Nullable BatchPosition searchIndexIfPresent(DiskFile file, long offset) throws IOException {
        try {
            return searchIndex(file, offset);
        } catch (NoSuchFileException e) {
            LOG.debug("an index of {} is missing", view.path(), e);
            return null;
        }
    }

    /// Null when the index is wrong.
    private @Nullable BatchPosition searchIndex(DiskFile file, long offset) throws IOException {
        int entry = offsetIndex.floorEntry(offset);
        int from = entry < 0 ? 0 : offsetIndex.positionBytes(entry);
        if (from < 0 || from >= view.limitBytes()) return null;
        var cursor = BatchCursor.headers(file, from, view.limitBytes(), view.baseOffset());
        long maxPosition = (long) from + indexIntervalBytes + INDEX_SLACK_BYTES;
        while (cursor.next()) {
            var batch = cursor.header();
            boolean wrongEntry =
                    entry >= 0 && cursor.positionBytes() == from && batch.lastOffset() != offsetIndex.offset(entry);
            if (wrongEntry || (cursor.positionBytes() > maxPosition && offsetIndex.count() == entry + 1)) return null;
            if (batch.endOffset() > offset) return cursor.batchPosition();
        }
        return null;
    }

    /// Skips batches with the help of the index. Returns a cursor at a batch after the current one of `cursor`,
    /// which begins at `upToBytes` or before and ends before `endOffset`; null when the index has no such
    /// entry, or is wrong.
    public @Nullable BatchCursor skipAhead(BatchCursor cursor, int upToBytes, long endOffset) {
        if (upToBytes - cursor.endPositionBytes() < Math.max(indexIntervalBytes, MIN_JUMP_BYTES)) return null;
        try {
            int entry = lastIndexEntry(cursor.header().lastOffset(), upToBytes, endOffset);
            if (entry < 0 || offsetIndex.positionBytes(entry) <= cursor.positionBytes()) return null;
            var ahead = cursor.restartAt(offsetIndex.positionBytes(entry), view.baseOffset());
            boolean isThere = ahead.next()
                    && ahead.header().lastOffset() == offsetIndex.offset(entry)
                    && ahead.header().baseOffset() >= cursor.header().endOffset();
            if (isThere) return ahead;
            cursor.discardBuffer();
            return null;
        } catch (IOException e) {
            LOG.debug("the index of {} cannot be used", view.path(), e);
            cursor.discardBuffer();
            return null;
        }
    }

    /// The last index entry within the limits; -1 when there is none after `offset`.
    private int lastIndexEntry(long offset, int upToBytes, long endOffset) throws IOException {
        int found = -1;
        int next = offsetIndex.floorEntry(offset) + 1;
        while (next < offsetIndex.count()
                && offsetIndex.positionBytes(next) <= upToBytes
                && offsetIndex.offset(next) < endOffset) {
            found = next++;
        }
        return found;
    }

    private void checkIndexes(DiskFile file) throws IOException {
        if (areIndexesChecked || !view.isClosed()) return;
        var problem = findIndexProblem(file);
        if (!problem.isEmpty()) rebuildIndexes(file, problem);
        areIndexesChecked = true;
    }

    /// A quick check of the index files of a closed segment: describes the problem; empty when there is none.
    private String findIndexProblem(DiskFile file) throws IOException {
        if (view.limitBytes() == 0) return "";
        var times = view.timeIndex();
        for (var index : List.of(offsetIndex.path(), times.path())) {
            if (!view.disk().exists(index)) return index.getFileName() + " is missing";
        }
        int from = 0;
        if (offsetIndex.count() > 0) {
            int last = offsetIndex.count() - 1;
            from = offsetIndex.positionBytes(last);
            boolean isInside =
                    offsetIndex.offset(last) >= view.baseOffset() && offsetIndex.offset(last) < view.endOffset();
            if (!isInside || from < 0 || from >= view.limitBytes())
                return "the last entry of the offset index is outside the segment";
        }
        boolean hasRecords = view.limitBytes() > RecordBatch.HEADER_BYTES;
        if (times.count() == 0) return hasRecords ? "the time index is empty" : "";
        long latest = times.offset(times.count() - 1);
        if (latest < view.baseOffset() || latest >= view.endOffset())
            return "the last entry of the time index is outside the segment";

        long maxPosition = (long) from + indexIntervalBytes + INDEX_SLACK_BYTES;
        var cursor = BatchCursor.headers(file, from, view.limitBytes(), view.baseOffset());
        while (maxPosition < view.limitBytes() && cursor.next()) {
            if (cursor.positionBytes() > maxPosition) return "the offset index ends at position " + from;
        }
        return "";
    }

    /// Rebuilds both indexes from the batch headers.
    private void rebuildIndexes(DiskFile file, String reason) throws IOException {
        discard();
        var suffix = ".%d%s".formatted(NEXT_FILE_NUMBER.getAndIncrement(), AtomicTextFile.TEMPORARY_SUFFIX);
        var rebuilt = Segment.createIndexes(view, indexIntervalBytes, suffix);
        rebuiltIndexes = rebuilt;
        try {
            addBatches(rebuilt, file);
        } catch (IOException e) {
            discard();
            throw e;
        }
        LOG.warn("indexes of {} were rebuilt: {}", view.path(), reason);
        offsetIndex = rebuilt.offsetIndex();
        areIndexesChecked = true;
    }

    private void addBatches(Segment rebuilt, DiskFile file) throws IOException {
        var cursor = BatchCursor.headers(file, 0, view.limitBytes(), view.baseOffset());
        while (cursor.next()) rebuilt.addBatch(cursor.header());
        if (rebuilt.sizeBytes() != view.limitBytes()) {
            throw new IOException("corrupt segment %s at position %d: %s"
                    .formatted(view.path(), cursor.positionBytes(), cursor.problem()));
        }
        rebuilt.closeForAppends();
    }

    /// Whether the indexes were checked.
    boolean areIndexesChecked() {
        return areIndexesChecked;
    }

    /// The rebuilt indexes, whose files the caller owns from here on; null when none were rebuilt.
    @Nullable
    Segment takeRebuiltIndexes() {
        var taken = rebuiltIndexes;
        rebuiltIndexes = null;
        return taken;
    }

    /// Deletes rebuilt indexes that were not taken over.
    public void discard() {
        var unused = takeRebuiltIndexes();
        if (unused == null) return;
        try {
            unused.deleteIndexes();
        } catch (IOException e) {
            LOG.warn("temporary index files could not be deleted; the next start deletes them", e);
        }
    }
}
