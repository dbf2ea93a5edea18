package io.millrace.log.index;

import io.millrace.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The aborted transactions whose markers are in one segment: a [TransactionIndexFile], and for the active
/// segment also its newest entries in memory, for consumers near the end of the log. `AbortedTransactionLookup`
/// finds the others.
///
/// What holds after every method:
/// 1. An entry is written before its marker is written to the segment. It is synced when the recovery point
///    moves past the marker; after a crash, later entries are rebuilt from the batches.
/// 2. Offsets are reused after a truncation, so truncated entries are also removed from the disk.
/// 3. The file of a closed segment may contain markers of later segments: compaction adds them before it
///    removes the segments that they came from.
public final class TransactionIndex {

    /// So many entries count for `PartitionMemory`. More are cached only while consumers need them.
    static final int MIN_CACHED = 8;

    /// The largest possible number of markers among the batches with known positions. A consumer that is behind
    /// by more needs a lookup.
    private static final int MAX_CACHED = RecentBatches.MAX_BATCHES;

    private static final Logger LOG = LoggerFactory.getLogger(TransactionIndex.class);

    private final Disk disk;
    private final Supplier<Path> path;
    private final ArrayList<AbortedTransaction> newestEntries = new ArrayList<>();
    private int cacheCapacity = MIN_CACHED;

    /// Whether a read has needed a cache of this capacity since the last [#shrinkCache].
    private boolean isCapacityNeeded;

    private int count;
    /// The [RunningChecksum] of all entries.
    private long checksum;
    /// Whether a compaction may have replaced the file. Its thread sets this, and the log's loop reads it.
    private volatile boolean mayBeReplaced;

    private @Nullable AbortedTransaction last;

    /// All markers from this offset on are in [#newestEntries].
    private long cachedFrom;

    /// Replaces the file with the next [#publishReplacement].
    private @Nullable TransactionIndexWriter pendingWriter;

    /// @param path the name of the file, for any thread
    public TransactionIndex(Disk disk, Supplier<Path> path) {
        this.disk = disk;
        this.path = path;
    }

    /// Loads the entries with markers before `endOffset`. The rest stays in the file until [#removeLaterEntries],
    /// so that adding these entries again needs no free space. False when the file is invalid and has to be
    /// rebuilt.
    public boolean load(long baseOffset, long endOffset) throws IOException {
        clear();
        if (!disk.exists(path())) return true;
        long lastOffset = baseOffset - 1;
        try (var file = TransactionIndexFile.open(disk, path())) {
            for (int i = 0; i < file.count(); i++) {
                var entry = file.entry(i);
                if (!isValid(entry, lastOffset)) {
                    LOG.warn(
                            "{} is invalid and will be rebuilt: entry {} follows offset {}", path(), entry, lastOffset);
                    clear();
                    return false;
                }
                if (entry.lastOffset() >= endOffset) break;
                addEntry(entry);
                lastOffset = entry.lastOffset();
            }
        }
        return true;
    }

    /// Removes from the file what was neither loaded nor added.
    public void removeLaterEntries() throws IOException {
        if (!disk.exists(path())) return;
        truncateFile();
        if (count == 0) disk.delete(path());
    }

    private static boolean isValid(AbortedTransaction entry, long lastOffset) {
        return entry.producerId() >= 0
                && entry.firstOffset() >= 0
                && entry.firstOffset() < entry.lastOffset()
                && entry.lastOffset() > lastOffset;
    }

    private void clear() {
        newestEntries.clear();
        count = 0;
        checksum = RunningChecksum.EMPTY;
        last = null;
        cachedFrom = 0;
    }

    private void addEntry(AbortedTransaction entry) {
        count++;
        checksum = entry.addTo(checksum);
        last = entry;
        keepNewest(cacheCapacity - 1);
        newestEntries.add(entry);
    }

    private void keepNewest(int entries) {
        while (newestEntries.size() > entries)
            cachedFrom = newestEntries.removeFirst().lastOffset() + 1;
    }

    /// A read has needed a lookup only for its aborted transactions: enlarges the cache.
    public void onCacheMiss() {
        cacheCapacity = MAX_CACHED;
        isCapacityNeeded = true;
    }

    /// Halves a cache that is larger than reads need. Called periodically.
    public void shrinkCache() {
        boolean wasNeeded = isCapacityNeeded;
        isCapacityNeeded = false;
        if (wasNeeded || cacheCapacity == MIN_CACHED) return;
        cacheCapacity /= 2;
        keepNewest(cacheCapacity);
        newestEntries.trimToSize();
    }

    /// The checksum of all entries, from memory.
    public long checksum() {
        return checksum;
    }

    /// The checksum of the entries in the file whose markers are before `endOffset`.
    public long readChecksum(long endOffset) throws IOException {
        long found = RunningChecksum.EMPTY;
        if (!disk.exists(path())) return found;
        try (var file = TransactionIndexFile.open(disk, path())) {
            for (int i = 0; i < file.count() && file.entry(i).lastOffset() < endOffset; i++)
                found = file.entry(i).addTo(found);
        }
        return found;
    }

    /// Compares the file with what was written to it. Any thread, while no entry is added.
    ///
    /// @throws DamagedIndexException if they differ
    public void verify() throws IOException {
        var newest = last;
        if (newest != null && readChecksum(newest.lastOffset() + 1) != checksum && !mayBeReplaced)
            throw new DamagedIndexException(path());
    }

    /// A cheaper check for any thread: the file must have at least so many entries.
    public void verifyCount(int entries) throws IOException {
        if (entries == 0) return;
        var file = path();
        boolean isShort = !disk.exists(file)
                || (disk.sizeBytes(file) < (long) entries * TransactionIndexFile.ENTRY_BYTES && !mayBeReplaced);
        if (isShort) throw new DamagedIndexException(file);
    }

    /// A compaction is about to replace the file. If it is cancelled afterwards, this index continues with that file.
    public void beforeReplacement() {
        mayBeReplaced = true;
    }

    public int count() {
        return count;
    }

    public boolean isEmpty() {
        return last == null;
    }

    /// The transaction with the last marker; null when there is none.
    public @Nullable AbortedTransaction last() {
        return last;
    }

    public Path path() {
        return path.get();
    }

    /// Whether all markers from `offset` on are in memory.
    public boolean isCachedFrom(long offset) {
        return offset >= cachedFrom;
    }

    /// The transactions with markers from `offset` on that began before `endOffset`. Requires [#isCachedFrom].
    public List<AbortedTransaction> cachedEntries(long offset, long endOffset) {
        if (last == null || last.lastOffset() < offset) return List.of();
        int end = newestEntries.size();
        int first = end;
        while (first > 0 && newestEntries.get(first - 1).lastOffset() >= offset) first--;
        isCapacityNeeded |= end - first > cacheCapacity / 4;
        return newestEntries.subList(first, end).stream()
                .filter(transaction -> transaction.firstOffset() < endOffset)
                .toList();
    }

    /// Adds a transaction, before its marker is written to the segment.
    public void add(AbortedTransaction aborted) throws IOException {
        verifyCount(count);
        var entry = ByteBuffer.allocate(TransactionIndexFile.ENTRY_BYTES);
        TransactionIndexFile.encode(aborted, entry);
        try (var file = disk.openToAppend(path())) {
            file.write(entry.flip(), (long) count * TransactionIndexFile.ENTRY_BYTES);
        }
        addEntry(aborted);
    }

    /// The segment is closed for appends: drops the entries in memory.
    public void close() {
        newestEntries.clear();
        newestEntries.trimToSize();
        if (last != null) cachedFrom = last.lastOffset() + 1;
    }

    /// Removes the markers from `endOffset` on; new ones may be added from there.
    public void truncateTo(long endOffset) throws IOException {
        verify();
        clear();
        if (!disk.exists(path())) return;
        try (var file = TransactionIndexFile.open(disk, path())) {
            int kept = file.firstIndexFrom(endOffset);
            for (int i = 0; i < kept; i++) addEntry(file.entry(i));
        }
        truncateFile();
    }

    private void truncateFile() throws IOException {
        long end = (long) count * TransactionIndexFile.ENTRY_BYTES;
        if (disk.sizeBytes(path()) <= end) return;
        try (var file = disk.openToAppend(path())) {
            file.truncate(end);
            file.sync();
        }
    }

    /// Takes over the entries of `replacement`; the file is replaced with the next [#publishReplacement].
    public void replaceWith(TransactionIndexWriter replacement) {
        clear();
        count = replacement.count();
        checksum = replacement.checksum();
        last = replacement.last();
        close();
        pendingWriter = replacement;
    }

    /// Replaces the file if [#replaceWith] was called; until then it keeps its old entries.
    ///
    /// @return whether the file was replaced
    public boolean publishReplacement() throws IOException {
        if (pendingWriter == null) return false;
        pendingWriter.publish();
        pendingWriter = null;
        return true;
    }

    /// A new segment is created: deletes the file that an earlier one left.
    public void deleteFile() throws IOException {
        clear();
        if (disk.exists(path())) disk.delete(path());
    }
}
