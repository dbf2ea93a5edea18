package io.millrace.log.index;

import io.millrace.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Supplier;

/// Kafka's `.index` file: maps offsets of some batches to their positions in the segment. An entry is `(last
/// offset of the batch - base offset) i32, position i32`.
public final class OffsetIndex extends SparseIndex {

    public static final int ENTRY_BYTES = 8;

    private final long baseOffset;

    public OffsetIndex(Disk disk, Supplier<Path> path, long baseOffset, int writtenEntries) {
        super(disk, path, ENTRY_BYTES, writtenEntries);
        this.baseOffset = baseOffset;
    }

    @Override
    long key(ByteBuffer entries, int position) {
        return entries.getInt(position);
    }

    @Override
    int maxTailBytes() {
        return 96 * ENTRY_BYTES;
    }

    public void add(long lastOffset, int positionBytes) throws IOException {
        tailWithSpace().putInt((int) (lastOffset - baseOffset)).putInt(positionBytes);
    }

    /// Last offset of the batch that entry `index` refers to.
    public long offset(int index) throws IOException {
        return baseOffset + bufferOf(index).getInt(positionIn(index));
    }

    public int positionBytes(int index) throws IOException {
        return bufferOf(index).getInt(positionIn(index) + 4);
    }

    /// The last entry at or before `offset`; -1 when there is none.
    public int floorEntry(long offset) throws IOException {
        return floor(offset - baseOffset);
    }

    /// Removes the entries of batches that end at `endOffset` or later.
    public void truncateTo(long endOffset) throws IOException {
        truncate(floorEntry(endOffset - 1) + 1);
    }

    /// A copy for another thread.
    public OffsetIndex copy() {
        var current = path();
        return copyAt(() -> current);
    }

    /// A copy whose file has been renamed to `newPath`.
    public OffsetIndex copyAt(Supplier<Path> newPath) {
        var copy = new OffsetIndex(disk, newPath, baseOffset, count() - tailCount());
        copyTailTo(copy);
        return copy;
    }
}
