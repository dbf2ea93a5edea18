package io.millrace.log.index;

import io.millrace.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// Kafka's `.timeindex` file: maps timestamps to offsets in a segment. An entry holds the largest timestamp so
/// far: `timestamp i64, (last offset of its batch - base offset) i32`. Both are ascending.
public final class TimeIndex extends SparseIndex {

    public static final int ENTRY_BYTES = 12;

    private final Disk disk;
    private final long baseOffset;
    private long lastEntryChecksum;

    public TimeIndex(Disk disk, Path path, long baseOffset, int writtenEntries) {
        super(disk, path, ENTRY_BYTES, writtenEntries);
        this.disk = disk;
        this.baseOffset = baseOffset;
    }

    @Override
    long key(ByteBuffer entries, int position) {
        return entries.getLong(position);
    }

    /// Does nothing when `timestampMs` is not larger than the last one.
    public void add(long timestampMs, long offset) throws IOException {
        if (timestampMs <= lastTimestampMs()) return;
        tailWithSpace().putLong(timestampMs).putInt((int) (offset - baseOffset));
        lastEntryChecksum = RunningChecksum.add(RunningChecksum.EMPTY, timestampMs, offset - baseOffset);
    }

    /// A checksum of the last entry, from memory. An existing file needs [#loadLastEntry] first.
    public long lastEntryChecksum() {
        return count() == 0 ? RunningChecksum.EMPTY : lastEntryChecksum;
    }

    /// Reads what [#lastEntryChecksum] returns.
    public void loadLastEntry() throws IOException {
        lastEntryChecksum = readChecksum(count());
    }

    /// What [#lastEntryChecksum] was when the index had so many entries.
    public long readChecksum(int entries) throws IOException {
        if (entries == 0) return RunningChecksum.EMPTY;
        var entry = readEntry(entries - 1);
        return RunningChecksum.add(RunningChecksum.EMPTY, entry.getLong(0), entry.getInt(Long.BYTES));
    }

    /// The offset of the last entry, without loading the others; -1 when there is none.
    public long readLastOffset() throws IOException {
        return count() == 0 ? -1 : baseOffset + readEntry(count() - 1).getInt(Long.BYTES);
    }

    /// The timestamp of the last entry; -1 when there is none.
    public long lastTimestampMs() throws IOException {
        return count() == 0 ? -1 : timestampMs(count() - 1);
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
        var copy = new TimeIndex(disk, path(), baseOffset, count() - tailCount());
        copyTailTo(copy);
        return copy;
    }
}
