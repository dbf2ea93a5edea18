package io.millrace.log.index;

import org.jspecify.annotations.Nullable;

/// The positions of the last batches of the active segment, so that consumers at the end of the log need no
/// index lookup. A ring buffer that grows up to [#MAX_BATCHES] entries and then drops the oldest.
///
/// An entry is where a batch begins, in offsets and in bytes. The batch ends where the next entry begins. Missing
/// offsets between two batches have an entry without bytes.
public final class RecentBatches {

    static final int MAX_BATCHES = 256;

    /// The ring grows by small chunks. Thousands of partitions would double their arrays at about the same time,
    /// and one garbage collection would copy megabytes.
    private static final int CHUNK_BATCHES = 32;

    private static final long[][] NO_CHUNKS = {};

    /// An entry has the offset after `originOffset` in its upper half, and the position in its lower half.
    private long[][] chunks = NO_CHUNKS;

    private long originOffset;
    private long endOffset;
    private int endPositionBytes;
    private int next;
    private int count;

    /// Adds the batch that follows the last batch in the segment.
    public void add(long baseOffset, long newEndOffset, int positionBytes, int sizeBytes) {
        if (count == 0) originOffset = baseOffset;
        else if (baseOffset > endOffset) addEntry(endOffset, positionBytes);
        addEntry(baseOffset, positionBytes);
        endOffset = newEndOffset;
        endPositionBytes = positionBytes + sizeBytes;
    }

    private void addEntry(long offset, int positionBytes) {
        if (chunks.length == 0) chunks = new long[MAX_BATCHES / CHUNK_BATCHES][];
        if (next == count && next % CHUNK_BATCHES == 0) chunks[next / CHUNK_BATCHES] = new long[CHUNK_BATCHES];
        chunks[next / CHUNK_BATCHES][next % CHUNK_BATCHES] = ((offset - originOffset) << Integer.SIZE) | positionBytes;
        next = (next + 1) % MAX_BATCHES;
        if (count < MAX_BATCHES) count++;
    }

    /// Frees the memory of the batches before a position, but keeps a chunk of the last batches.
    public void trimBefore(int positionBytes) {
        int first = 0;
        while (count - first > CHUNK_BATCHES && positionAt(first) < positionBytes) first++;
        if (Math.ceilDiv(count - first, CHUNK_BATCHES) == Math.ceilDiv(count, CHUNK_BATCHES)) return;
        var kept = new long[count - first];
        for (int i = 0; i < kept.length; i++) kept[i] = entry(first + i);
        clear();
        for (long entry : kept) addEntry(originOffset + (entry >>> Integer.SIZE), (int) entry);
    }

    /// Forgets all batches, and frees their memory.
    public void clear() {
        chunks = NO_CHUNKS;
        next = 0;
        count = 0;
    }

    /// The first batch that ends after `offset`; null when that may be older than all known batches.
    public @Nullable BatchPosition find(long offset) {
        if (count == 0 || offset < offsetAt(0) || offset >= endOffset) return null;
        int low = 0;
        int high = count - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (offsetAt(middle) <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        int index = positionAt(low) == positionAt(low + 1) ? low + 1 : low;
        int positionBytes = positionAt(index);
        return new BatchPosition(
                offsetAt(index), offsetAt(index + 1), positionBytes, positionAt(index + 1) - positionBytes);
    }

    private long offsetAt(int index) {
        return index == count ? endOffset : originOffset + (entry(index) >>> Integer.SIZE);
    }

    private int positionAt(int index) {
        return index == count ? endPositionBytes : (int) entry(index);
    }

    /// The oldest entry has the index 0.
    private long entry(int index) {
        int slot = Math.floorMod(next - count + index, MAX_BATCHES);
        return chunks[slot / CHUNK_BATCHES][slot % CHUNK_BATCHES];
    }
}
