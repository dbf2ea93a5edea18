package io.millrace.log.index;

import io.millrace.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Supplier;

/// Kafka's `.timeindex` file: maps timestamps to offsets in a segment. An entry holds the largest timestamp so
/// far: `timestamp i64, (last offset of its batch - base offset) i32`. Both are ascending.
public final class TimeIndex extends SparseIndex {

    public static final int ENTRY_BYTES = 12;

    private final long baseOffset;

    /// The number of entries when the last entry was added or read. The next two fields are that entry.
    private int loadedEntries;

    private long lastTimestampMs;
    private int lastRelativeOffset;

    public TimeIndex(Disk disk, Supplier<Path> path, long baseOffset, int writtenEntries) {
        super(disk, path, ENTRY_BYTES, writtenEntries);
        this.baseOffset = baseOffset;
    }

    @Override
    long key(ByteBuffer entries, int position) {
        return entries.getLong(position);
    }

    /// Fewer entries than the offset index has, since a busy log adds at most one for each millisecond.
    @Override
    int maxTailBytes() {
        return 32 * ENTRY_BYTES;
    }

    /// Does nothing when `timestampMs` is not larger than the last one.
    public void add(long timestampMs, long offset) throws IOException {
        if (timestampMs <= lastTimestampMs()) return;
        int relativeOffset = (int) (offset - baseOffset);
        tailWithSpace().putLong(timestampMs).putInt(relativeOffset);
        lastTimestampMs = timestampMs;
        lastRelativeOffset = relativeOffset;
        loadedEntries = count();
    }

    /// A checksum of the last entry, from memory. An existing file needs [#loadLastEntry] first.
    public long lastEntryChecksum() {
        if (count() == 0 || loadedEntries != count()) return RunningChecksum.EMPTY;
        return RunningChecksum.add(RunningChecksum.EMPTY, lastTimestampMs, lastRelativeOffset);
    }

    /// Reads the last entry without its page, unless it is in memory.
    public void loadLastEntry() throws IOException {
        if (count() == 0 || loadedEntries == count()) return;
        var entry = readEntry(count() - 1);
        lastTimestampMs = entry.getLong(0);
        lastRelativeOffset = entry.getInt(Long.BYTES);
        loadedEntries = count();
    }

    /// What [#lastEntryChecksum] was when the index had so many entries.
    public long readChecksum(int entries) throws IOException {
        if (entries == 0) return RunningChecksum.EMPTY;
        var entry = readEntry(entries - 1);
        return RunningChecksum.add(RunningChecksum.EMPTY, entry.getLong(0), entry.getInt(Long.BYTES));
    }

    /// The offset of the last entry, without loading the others; -1 when there is none.
    public long readLastOffset() throws IOException {
        loadLastEntry();
        return count() == 0 ? -1 : baseOffset + lastRelativeOffset;
    }

    /// The timestamp of the last entry; -1 when there is none.
    public long lastTimestampMs() throws IOException {
        loadLastEntry();
        return count() == 0 ? -1 : lastTimestampMs;
    }

    public long timestampMs(int index) throws IOException {
        return bufferOf(index).getLong(positionIn(index));
    }

    public long offset(int index) throws IOException {
        return baseOffset + bufferOf(index).getInt(positionIn(index) + 8);
    }

    /// Removes the entries of batches that end at `endOffset` or later.
    public void truncateTo(long endOffset) throws IOException {
        int keep = count();
        while (keep > 0 && offset(keep - 1) >= endOffset) keep--;
        truncate(keep);
        loadLastEntry();
    }

    /// A copy for another thread.
    public TimeIndex copy() {
        var current = path();
        return copyAt(() -> current);
    }

    /// A copy whose file has been renamed to `newPath`. It has not loaded its last entry.
    public TimeIndex copyAt(Supplier<Path> newPath) {
        var copy = new TimeIndex(disk, newPath, baseOffset, count() - tailCount());
        copyTailTo(copy);
        return copy;
    }
}
