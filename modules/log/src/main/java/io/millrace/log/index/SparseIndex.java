package io.millrace.log.index;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Base of the offset and time index: fixed-size entries in ascending order of a key. Older entries are in a
/// file, the newest in memory.
///
/// What holds after every method:
/// 1. The index consists of the first `writtenEntries` entries of the file, then the tail in memory. Further bytes
///    in the file are ignored.
/// 2. No entry is lost while the process runs. A crash loses at most the tail, and recovery rebuilds it.
/// 3. Memory is bounded: a tail of at most [#maxTailBytes], and one page of the file. Only a full disk makes the
///    tail [larger][#enlargeTailIfFull].
///
/// The file is opened for each access and then closed. A lookup works on a copy of the index, so its page is freed
/// when the lookup ends. The only cache of pages is the page cache of the operating system.
public abstract class SparseIndex {

    /// A multiple of both entry sizes, so that no entry crosses a page boundary.
    static final int PAGE_BYTES = 24 * 682;

    private static final int FIRST_TAIL_BYTES = 24 * 4;

    /// Without a capacity it has no state, so all threads can share it.
    private static final ByteBuffer NO_TAIL = ByteBuffer.allocate(0);

    final Disk disk;
    private final Supplier<Path> path;
    private final int entryBytes;
    private int writtenEntries;
    private ByteBuffer tail = NO_TAIL;
    private @Nullable ByteBuffer page;
    private int pageFirst;
    private int pageCount;

    /// @param path           the current name of the file; a stored path would take more heap than the rest
    /// @param writtenEntries the number of valid entries in the file
    SparseIndex(Disk disk, Supplier<Path> path, int entryBytes, int writtenEntries) {
        this.disk = disk;
        this.path = path;
        this.entryBytes = entryBytes;
        this.writtenEntries = writtenEntries;
    }

    /// The key of the entry that begins at `position` in `entries`.
    abstract long key(ByteBuffer entries, int position);

    /// A full tail is appended to the file. Every open log has two tails, so they count for `PartitionMemory`.
    abstract int maxTailBytes();

    public final int count() {
        return writtenEntries + tailCount();
    }

    /// The number of entries that are in memory only.
    final int tailCount() {
        return tail.position() / entryBytes;
    }

    public final long sizeBytes() {
        return (long) count() * entryBytes;
    }

    public final Path path() {
        return path.get();
    }

    public final boolean isTailFull() {
        return tail.position() + entryBytes > Math.max(maxTailBytes(), tail.capacity());
    }

    /// Doubles the tail, for entries that the disk has no space for. The next write returns it to its usual size.
    public final void enlargeTailIfFull() {
        if (isTailFull()) tail = ByteBuffer.allocate(2 * tail.capacity()).put(tail.flip());
    }

    /// The tail, with capacity for another entry.
    final ByteBuffer tailWithSpace() throws IOException {
        if (isTailFull()) write();
        if (tail.remaining() < entryBytes) {
            int larger = Math.min(maxTailBytes(), Math.max(FIRST_TAIL_BYTES, tail.capacity() * 2));
            tail = ByteBuffer.allocate(larger).put(tail.flip());
        }
        return tail;
    }

    /// Appends the tail to the file. After a failure the tail is unchanged.
    public final void write() throws IOException {
        if (tail.position() == 0) return;
        try (var file = disk.openToAppend(path())) {
            long end = (long) writtenEntries * entryBytes;
            if (file.sizeBytes() < end) throw new DamagedIndexException(path());
            // Flushes have written a part of the tail already. Freeing their blocks would wait for the disk.
            if (file.sizeBytes() > end + tail.position()) file.truncate(end);
            int added = tailCount();
            file.write(tail.duplicate().flip(), end);
            writtenEntries += added;
            tail = tail.capacity() > maxTailBytes() ? NO_TAIL : tail.clear();
        }
    }

    /// A copy of the entries that are in memory only, with their position in the file; empty when there are
    /// none.
    public final Optional<DerivedState.IndexTail> tail() {
        if (tail.position() == 0) return Optional.empty();
        var copy = ByteBuffer.allocate(tail.position())
                .put(tail.duplicate().flip())
                .flip();
        return Optional.of(new DerivedState.IndexTail(path(), (long) writtenEntries * entryBytes, copy));
    }

    /// Writes the tail, truncates the file to the valid entries, and frees the buffers. Creates the file if it is
    /// missing.
    public final void finish() throws IOException {
        write();
        tail = NO_TAIL;
        truncateFile();
    }

    /// Truncates the file to the valid entries, and frees the page. Creates an empty file if it is missing.
    public final void truncateFile() throws IOException {
        releasePage();
        try (var file = disk.openToAppend(path())) {
            long end = (long) writtenEntries * entryBytes;
            if (file.sizeBytes() != end) file.truncate(end);
        }
    }

    /// Frees the page that was read last. An index that outlives a search must call this afterwards.
    public final void releasePage() {
        page = null;
    }

    /// Removes all but the first `entries`.
    public final void truncate(int entries) {
        if (entries >= count()) return;
        if (entries >= writtenEntries) {
            tail.position((entries - writtenEntries) * entryBytes);
        } else {
            tail.clear();
            writtenEntries = entries;
            page = null;
        }
    }

    /// Copies the tail to an index over the same file, for another thread.
    final void copyTailTo(SparseIndex other) {
        if (tail.position() == 0) return;
        other.tail = ByteBuffer.allocate(tail.position()).put(tail.duplicate().flip());
    }

    /// The last entry whose key is `key` or smaller; -1 when there is none.
    public final int floor(long key) throws IOException {
        int inTail = tailCount();
        if (inTail > 0 && key(tail, 0) <= key) return writtenEntries + floorIn(tail, inTail, key);
        if (writtenEntries == 0) return -1;
        var current = page;
        if (current == null || !isInPage(current, key)) current = loadPageOf(key);
        return pageFirst + floorIn(current, pageCount, key);
    }

    /// The buffer that contains entry `index`, at position `positionIn(index)`. Valid until the next call of any
    /// method.
    final ByteBuffer bufferOf(int index) throws IOException {
        if (index >= writtenEntries) return tail;
        var current = page;
        if (current == null || index < pageFirst || index >= pageFirst + pageCount)
            current = loadPage(index / pageEntries());
        return current;
    }

    /// Reads one entry, without its page.
    final ByteBuffer readEntry(int index) throws IOException {
        if (index >= writtenEntries) return tail.slice(positionIn(index), entryBytes);
        var entry = ByteBuffer.allocate(entryBytes);
        try (var file = disk.openToRead(path())) {
            readEntries(file, entry, index);
        }
        return entry;
    }

    final int positionIn(int index) {
        return (index >= writtenEntries ? index - writtenEntries : index - pageFirst) * entryBytes;
    }

    /// Whether the keys are strictly ascending. Index files are not synced while a segment is appended to, so a
    /// power failure may leave a hole in one.
    public final boolean isAscending() throws IOException {
        long before = Long.MIN_VALUE;
        for (int i = 0; i < count(); i++) {
            long key = key(bufferOf(i), positionIn(i));
            if (key <= before) return false;
            before = key;
        }
        return true;
    }

    private int pageEntries() {
        return PAGE_BYTES / entryBytes;
    }

    private boolean isInPage(ByteBuffer current, long key) {
        boolean isLast = pageFirst + pageCount == writtenEntries;
        boolean isFirst = pageFirst == 0;
        return (isFirst || key(current, 0) <= key) && (isLast || key < key(current, (pageCount - 1) * entryBytes));
    }

    private int floorIn(ByteBuffer entries, int count, long key) {
        int low = -1;
        int high = count - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (key(entries, middle * entryBytes) <= key) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /// Finds the page with a binary search over the first entry of each, then reads it.
    private ByteBuffer loadPageOf(long key) throws IOException {
        int low = 0;
        int high = (writtenEntries - 1) / pageEntries();
        try (var file = disk.openToRead(path())) {
            var entry = ByteBuffer.allocate(entryBytes);
            while (low < high) {
                int middle = (low + high + 1) >>> 1;
                readEntries(file, entry.clear(), middle * pageEntries());
                if (key(entry, 0) <= key) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            return readPage(file, low);
        }
    }

    private ByteBuffer loadPage(int number) throws IOException {
        try (var file = disk.openToRead(path())) {
            return readPage(file, number);
        }
    }

    private ByteBuffer readPage(DiskFile file, int number) throws IOException {
        int first = number * pageEntries();
        int count = Math.min(pageEntries(), writtenEntries - first);
        var read = ByteBuffer.allocate(count * entryBytes);
        readEntries(file, read, first);
        page = read;
        pageFirst = first;
        pageCount = count;
        return read;
    }

    private void readEntries(DiskFile file, ByteBuffer into, int first) throws IOException {
        file.readFully(into, (long) first * entryBytes);
        if (into.hasRemaining()) throw new DamagedIndexException(path());
    }
}
