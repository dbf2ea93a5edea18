package io.millrace.log.segment;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFullException;
import io.millrace.log.index.BatchPosition;
import io.millrace.log.index.DerivedState;
import io.millrace.log.index.OffsetIndex;
import io.millrace.log.index.RecentBatches;
import io.millrace.log.index.TimeIndex;
import io.millrace.log.index.TransactionIndex;
import io.millrace.logdir.BrokenInvariantException;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One segment of a log: a file with record batches, its offset index, time index and transaction index.
///
/// What holds after every method:
/// 1. `endOffset` is one past the last record, and `sizeBytes` counts complete batches only. In the active
///    segment both include batches that the log still buffers.
/// 2. The offset index has an entry for the first batch that begins more than `indexIntervalBytes` after the batch
///    of the previous entry. At the same batches the time index gets the largest timestamp so far; it gets a
///    last entry when the segment is closed.
/// 3. Index files are never trusted: they are checked before their first use, and rebuilt from the batches when
///    they are missing, too short or wrong.
/// 4. A closed segment has no index entries, positions or file names in memory: a node keeps 100,000 of them.
///    Only a recovery on a full disk leaves index entries there.
public final class Segment {

    /// How long appended bytes are certainly in memory as they were written. Later they may have been read from the
    /// disk again, which can return something else.
    private static final long IN_MEMORY_NS = TimeUnit.SECONDS.toNanos(1);

    private final Disk disk;
    private final SegmentFileSet files;
    private final long baseOffset;
    private OffsetIndex offsetIndex;
    private TimeIndex timeIndex;
    private final TransactionIndex transactionIndex;
    private final RecentBatches recentBatches = new RecentBatches();
    private final FreshBytes freshBytes = new FreshBytes(IN_MEMORY_NS);
    private final UnevictedBytes unevictedBytes = new UnevictedBytes();
    private FinalMaxTimestamp finalMaxTimestamp = new FinalMaxTimestamp();
    private boolean areIndexesChecked;
    private int indexIntervalBytes;
    private long endOffset;
    private int sizeBytes;
    private int bytesSinceIndexEntry;
    private long maxTimestampMs = -1;
    private long maxTimestampOffset;
    private long firstAppendNs;
    private long lastAppendNs;
    private long lastWriteNs;

    private Segment(Disk disk, Path dir, long baseOffset, int indexIntervalBytes, int offsetEntries, int timeEntries) {
        this.disk = disk;
        this.files = new SegmentFileSet(disk, dir, baseOffset);
        this.baseOffset = baseOffset;
        this.indexIntervalBytes = indexIntervalBytes;
        this.endOffset = baseOffset;
        this.offsetIndex = new OffsetIndex(disk, files::offsetIndexFile, baseOffset, Math.max(0, offsetEntries));
        this.timeIndex = new TimeIndex(disk, files::timeIndexFile, baseOffset, Math.max(0, timeEntries));
        this.transactionIndex = new TransactionIndex(disk, files::transactionIndexFile);
    }

    /// An empty segment, without access to its files.
    public static Segment empty(Disk disk, Path dir, long baseOffset, int indexIntervalBytes) {
        return new Segment(disk, dir, baseOffset, indexIntervalBytes, 0, 0);
    }

    /// Creates an empty segment and its files.
    public static Segment create(Disk disk, Path dir, long baseOffset, int indexIntervalBytes, long nowNs)
            throws IOException {
        var segment = new Segment(disk, dir, baseOffset, indexIntervalBytes, 0, 0);
        segment.onAppend(nowNs, nowNs, nowNs);
        segment.openForAppends();
        try {
            segment.files.openFile().file().truncate(0);
            segment.offsetIndex.finish();
            segment.timeIndex.finish();
            segment.transactionIndex.deleteFile();
            return segment;
        } catch (IOException e) {
            segment.files.close();
            throw e;
        }
    }

    /// Creates an empty segment for the result of a compaction. It is not part of the log, which the names of
    /// its files show.
    public static Segment createCleaned(Disk disk, Path dir, long baseOffset, int indexIntervalBytes)
            throws IOException {
        var segment = new Segment(disk, dir, baseOffset, indexIntervalBytes, 0, 0);
        segment.files.setSuffix(LogFileNames.CLEANED_SUFFIX);
        segment.openForAppends();
        segment.files.openFile().file().truncate(0);
        return segment;
    }

    /// A segment for existing files that have not been read yet.
    ///
    /// @param endOffset one past its last record, if known
    /// @param nowNs     assumed as the time of its appends, on the monotonic clock
    public static Segment openExisting(
            Disk disk, Path dir, long baseOffset, long endOffset, int indexIntervalBytes, long nowNs)
            throws IOException {
        var offsetEntries = entryCount(
                disk, LogFileNames.of(dir, baseOffset, LogFileNames.OFFSET_INDEX_SUFFIX), OffsetIndex.ENTRY_BYTES);
        var timeEntries = entryCount(
                disk, LogFileNames.of(dir, baseOffset, LogFileNames.TIME_INDEX_SUFFIX), TimeIndex.ENTRY_BYTES);
        var segment = new Segment(disk, dir, baseOffset, indexIntervalBytes, offsetEntries, timeEntries);
        segment.endOffset = endOffset;
        segment.sizeBytes = segment.files.recordBytes();
        segment.setAppendTimes(nowNs, nowNs);
        return segment;
    }

    /// The number of complete entries in an index file; -1 when the file is missing.
    private static int entryCount(Disk disk, Path index, int entryBytes) throws IOException {
        if (!disk.exists(index)) return -1;
        return (int) Math.min(Integer.MAX_VALUE / entryBytes, disk.sizeBytes(index) / entryBytes);
    }

    /// Adds the next batch of the file to the indexes and counters. Only its header is read.
    public void addBatch(RecordBatch batch) throws IOException {
        if (batch.baseOffset() < endOffset)
            throw new BrokenInvariantException(
                    "the batch at offset %d overlaps %s".formatted(batch.baseOffset(), this));

        int size = batch.sizeBytes();
        if (batch.maxTimestampMs() > maxTimestampMs) {
            maxTimestampMs = batch.maxTimestampMs();
            maxTimestampOffset = batch.lastOffset();
        }
        if (bytesSinceIndexEntry > indexIntervalBytes) addIndexEntry(batch.lastOffset());
        recentBatches.add(batch.baseOffset(), batch.endOffset(), sizeBytes, size);
        sizeBytes += size;
        bytesSinceIndexEntry += size;
        endOffset = batch.endOffset();
    }

    private void addIndexEntry(long lastOffset) throws IOException {
        if ((offsetIndex.isTailFull() || timeIndex.isTailFull()) && !writeIndexes()) {
            offsetIndex.enlargeTailIfFull();
            timeIndex.enlargeTailIfFull();
        }
        offsetIndex.add(lastOffset, sizeBytes);
        timeIndex.add(maxTimestampMs, maxTimestampOffset);
        bytesSinceIndexEntry = 0;
    }

    /// The first batch that ends after `offset`, which must be before [#endOffset]. Waits for the disk.
    public BatchPosition find(long offset) throws IOException {
        var batch = findOrNull(offset);
        if (batch == null)
            throw new IOException("no batch ends after offset %d in %s".formatted(offset, files.recordFile()));
        return batch;
    }

    /// The same; null when the records from there to the end are missing.
    @Nullable
    BatchPosition findOrNull(long offset) throws IOException {
        if (offset >= endOffset) throw new BrokenInvariantException("offset %d is not in %s".formatted(offset, this));
        var recent = findRecent(offset);
        if (recent != null) return recent;

        var search = search(sizeBytes);
        try {
            var batch = search.findOrNull(files.openFile().file(), offset);
            adoptIndexes(search);
            return batch;
        } finally {
            search.discard();
        }
    }

    /// The same from memory, without access to files; null when the position is not known there.
    public @Nullable BatchPosition findRecent(long offset) {
        return recentBatches.find(offset);
    }

    /// A search in a snapshot of the segment, for any thread.
    ///
    /// @param limitBytes how much of the file may be read
    public SegmentSearch search(int limitBytes) {
        return new SegmentSearch(view(limitBytes), indexIntervalBytes, areIndexesChecked);
    }

    /// Takes over the result of index checks in `search`, and the indexes that it rebuilt.
    ///
    /// @return whether the indexes were replaced
    public boolean adoptIndexes(SegmentSearch search) throws IOException {
        areIndexesChecked |= search.areIndexesChecked();
        var rebuilt = search.takeRebuiltIndexes();
        if (rebuilt == null) return false;
        disk.rename(rebuilt.timeIndex.path(), files.timeIndexFile());
        disk.rename(rebuilt.offsetIndex.path(), files.offsetIndexFile());
        offsetIndex = rebuilt.offsetIndex.copyAt(files::offsetIndexFile);
        timeIndex = rebuilt.timeIndex.copyAt(files::timeIndexFile);
        timeIndex.loadLastEntry();
        return true;
    }

    /// Empty indexes for an existing segment, to rebuild them in new files beside the old ones.
    ///
    /// @param suffix suffix of the new files' names
    static Segment createIndexes(SegmentView view, int indexIntervalBytes, String suffix) {
        var dir = Objects.requireNonNull(view.path().getParent());
        var segment = new Segment(view.disk(), dir, view.baseOffset(), indexIntervalBytes, 0, 0);
        segment.files.setSuffix(suffix);
        return segment;
    }

    OffsetIndex offsetIndex() {
        return offsetIndex;
    }

    public TimeIndex timeIndex() {
        return timeIndex;
    }

    void deleteIndexes() throws IOException {
        disk.delete(offsetIndex.path());
        disk.delete(timeIndex.path());
    }

    /// Empties the counters, the offset index and the time index. [SegmentReindex] has to add all batches again.
    public void reset() {
        offsetIndex.truncate(0);
        timeIndex.truncate(0);
        recentBatches.clear();
        sizeBytes = 0;
        bytesSinceIndexEntry = 0;
        endOffset = baseOffset;
        maxTimestampMs = -1;
        maxTimestampOffset = 0;
    }

    /// Resets the counters and indexes to the last reliable index entry before `offset`. After that
    /// [SegmentReindex] has to add the following batches again.
    public void rewindTo(long offset) throws IOException {
        rewindToEntryBefore(offset);
        offsetIndex.releasePage();
        timeIndex.releasePage();
    }

    private void rewindToEntryBefore(long offset) throws IOException {
        areIndexesChecked = true;
        if (!files.hasIndexes()) reset();
        offsetIndex.truncateTo(offset);
        timeIndex.truncateTo(offset);
        int last = offsetIndex.count() - 1;
        int position = last < 0 ? 0 : offsetIndex.positionBytes(last);
        boolean areIndexesComplete = timeIndex.count() > 0
                && offsetIndex.isAscending()
                && timeIndex.isAscending()
                && view(files.recordBytes()).isTimeEntryRight(files.openFile().file(), timeIndex.count() - 1);
        if (last < 0 || !areIndexesComplete || !isBatchAt(position, offsetIndex.offset(last))) {
            reset();
            return;
        }
        recentBatches.clear();
        sizeBytes = position;
        bytesSinceIndexEntry = 0;
        endOffset = baseOffset;
        maxTimestampMs = timeIndex.lastTimestampMs();
        maxTimestampOffset = timeIndex.readLastOffset();
    }

    private boolean isBatchAt(int position, long lastOffset) throws IOException {
        return view(files.recordBytes()).hasBatchAt(files.openFile().file(), position, lastOffset);
    }

    /// Closes the segment for appends: adds the last entry of the time index, and writes both indexes
    /// completely.
    public void closeForAppends() throws IOException {
        if (sizeBytes > 0) timeIndex.add(maxTimestampMs, maxTimestampOffset);
        finishIndexes();
        onClosedForAppends();
    }

    /// The same during a recovery, which a full disk must not stop: see [#finishRebuiltIndexes].
    public void closeRecovered() throws IOException {
        if (timeIndex.isTailFull() && !writeIndexes()) timeIndex.enlargeTailIfFull();
        if (sizeBytes > 0) timeIndex.add(maxTimestampMs, maxTimestampOffset);
        finishRebuiltIndexes();
        onClosedForAppends();
    }

    private void onClosedForAppends() {
        transactionIndex.close();
        recentBatches.clear();
        files.closeForAppends();
        finalMaxTimestamp.set(maxTimestampMs);
    }

    /// Writes the index entries that are in memory. The time index comes first, so that it never has fewer
    /// entries than the offset index.
    ///
    /// @return false if the disk is full
    private boolean writeIndexes() throws IOException {
        try {
            timeIndex.write();
            offsetIndex.write();
            return true;
        } catch (DiskFullException _) {
            return false;
        }
    }

    /// A copy of the index entries that are not in the files yet.
    public List<DerivedState.IndexTail> indexTails() {
        return Stream.of(timeIndex.tail(), offsetIndex.tail())
                .flatMap(Optional::stream)
                .toList();
    }

    /// Writes the batches from `offset` on again, over themselves.
    public void rewriteFrom(long offset) throws IOException {
        if (sizeBytes > 0) files.rewrite(find(offset).positionBytes(), sizeBytes);
    }

    /// A cursor positioned by the index at or before the batch of `offset`.
    BatchCursor cursorAtOrBefore(long offset) throws IOException {
        return view(files.recordBytes()).cursorAtOrBefore(files.openFile().file(), offset);
    }

    /// A place between two batches.
    ///
    /// @param offset        one past the last record before it
    /// @param positionBytes its position in the file
    public record Boundary(long offset, int positionBytes) {}

    /// Where to truncate the segment so that it ends at `offset`: after the last batch before it, even if a gap
    /// follows. Also works if the batches from `offset` on are missing or corrupt.
    public Boundary boundaryAtOrBefore(long offset) throws IOException {
        var cursor = cursorAtOrBefore(offset - 1);
        var boundary = new Boundary(baseOffset, 0);
        while (cursor.next() && cursor.nextOffset() <= offset)
            boundary = new Boundary(cursor.nextOffset(), (int) cursor.endPositionBytes());
        return boundary;
    }

    /// Frees the positions of batches that are not [fresh][#isFresh], since a read of them needs a lookup anyway.
    public void trimRecentBatches(long nowNs) {
        recentBatches.trimBefore(freshBytes.firstPositionBytes(nowNs));
    }

    /// Forgets the positions of the last batches, so that reads verify them first.
    public void forgetRecentBatches() {
        recentBatches.clear();
        unevictedBytes.clear();
    }

    /// Writes the index entries that are in memory, and truncates the index files to the valid entries.
    public void finishIndexes() throws IOException {
        timeIndex.finish();
        offsetIndex.finish();
    }

    /// As [#finishIndexes], but on a full disk the newest entries stay in memory: consumers and retention need the
    /// log now. If it is closed before they are written, the next recovery rebuilds them.
    public void finishRebuiltIndexes() throws IOException {
        if (writeIndexes()) {
            finishIndexes();
        } else {
            timeIndex.truncateFile();
            offsetIndex.truncateFile();
        }
    }

    /// Opens the segment for appends.
    public void openForAppends() {
        files.openForAppends();
        finalMaxTimestamp = new FinalMaxTimestamp();
        areIndexesChecked = true;
    }

    public SegmentFileSet files() {
        return files;
    }

    /// The largest timestamp of this segment, if it is closed.
    public FinalMaxTimestamp finalMaxTimestamp() {
        return finalMaxTimestamp;
    }

    /// The aborted transactions whose markers are in this segment.
    public TransactionIndex transactionIndex() {
        return transactionIndex;
    }

    /// All its files; some may not exist.
    public List<Path> allPaths() {
        return files.allPaths().stream()
                .filter(path -> !path.equals(transactionIndex.path()) || !transactionIndex.isEmpty())
                .toList();
    }

    /// A snapshot of the segment for lookups on another thread.
    ///
    /// @param limitBytes how much of the file may be read
    public SegmentView view(int limitBytes) {
        return new SegmentView(
                disk,
                files.recordFile(),
                baseOffset,
                endOffset,
                limitBytes,
                !files.isActive(),
                offsetIndex.copy(),
                timeIndex.copy());
    }

    /// A snapshot of this closed segment for compaction and scrubbing.
    public ClosedSegment toClosedSegment() {
        return new ClosedSegment(
                this, files.recordFile(), baseOffset, endOffset, sizeBytes, firstAppendNs, lastAppendNs);
    }

    /// A batch is about to be added that was first appended, here or to another replica, between two times.
    public void onAppend(long earliestNs, long latestNs, long nowNs) {
        if (sizeBytes == 0) firstAppendNs = earliestNs;
        if (sizeBytes == 0 || latestNs - lastAppendNs > 0) lastAppendNs = latestNs;
        lastWriteNs = nowNs;
        freshBytes.onAppend(sizeBytes, nowNs);
        unevictedBytes.onAppend(sizeBytes, nowNs);
    }

    public UnevictedBytes unevictedBytes() {
        return unevictedBytes;
    }

    /// Whether the batch was appended so recently that its bytes need not be verified.
    public boolean isFresh(BatchPosition batch, long nowNs) {
        return batch.positionBytes() >= freshBytes.firstPositionBytes(nowNs);
    }

    /// Sets the times of the first and last append, on the monotonic clock.
    public void setAppendTimes(long firstNs, long lastNs) {
        firstAppendNs = firstNs;
        lastAppendNs = lastNs;
        lastWriteNs = lastNs;
    }

    /// Its last records are missing: extends it to `end`, where the next segment begins.
    public void extendTo(long end) {
        endOffset = end;
    }

    public void setIndexIntervalBytes(int indexIntervalBytes) {
        this.indexIntervalBytes = indexIntervalBytes;
    }

    public long baseOffset() {
        return baseOffset;
    }

    public long endOffset() {
        return endOffset;
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    public long offsetIndexBytes() {
        return offsetIndex.sizeBytes();
    }

    public long firstAppendNs() {
        return firstAppendNs;
    }

    public long lastAppendNs() {
        return lastAppendNs;
    }

    /// Later than [#lastAppendNs] if old records were copied.
    public long lastWriteNs() {
        return lastWriteNs;
    }

    @Override
    public String toString() {
        return files.recordFile() + "[" + baseOffset + ".." + endOffset + ")";
    }
}
