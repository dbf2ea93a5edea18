package io.millrace.log.index;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The positions of the last batches of the active segment, so that consumers at the end of the log need no
/// index lookup. A ring buffer that grows up to [#MAX_BATCHES] batches and then drops the oldest.
public final class RecentBatches {

    static final int MAX_BATCHES = 256;

    /// The ring grows by small chunks. Thousands of partitions would double their arrays at about the same time,
    /// and one garbage collection would copy megabytes.
    private static final int CHUNK_BATCHES = 8;

    // The numbers of a batch. The last has the position in its upper half, and the size in the lower.
    private static final int BASE_OFFSET = 0;
    private static final int END_OFFSET = 1;
    private static final int BYTES = 2;
    private static final int BATCH_FIELDS = 3;

    private final List<long[]> chunks = new ArrayList<>();
    private int next;
    private int count;

    public void add(long baseOffset, long endOffset, int positionBytes, int sizeBytes) {
        if (next == chunks.size() * CHUNK_BATCHES) chunks.add(new long[CHUNK_BATCHES * BATCH_FIELDS]);
        var chunk = chunks.get(next / CHUNK_BATCHES);
        int start = (next % CHUNK_BATCHES) * BATCH_FIELDS;
        chunk[start + BASE_OFFSET] = baseOffset;
        chunk[start + END_OFFSET] = endOffset;
        chunk[start + BYTES] = ((long) positionBytes << Integer.SIZE) | sizeBytes;
        next = (next + 1) % MAX_BATCHES;
        if (count < MAX_BATCHES) count++;
    }

    public void clear() {
        chunks.clear();
        next = 0;
        count = 0;
    }

    /// The first batch that ends after `offset`; null when that may be older than all known batches.
    public @Nullable BatchPosition find(long offset) {
        if (count == 0 || offset < get(0, BASE_OFFSET)) return null;
        int low = 0;
        int high = count - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (get(middle, END_OFFSET) > offset) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        if (get(low, END_OFFSET) <= offset) return null;
        long bytes = get(low, BYTES);
        return new BatchPosition(
                get(low, BASE_OFFSET), get(low, END_OFFSET), (int) (bytes >> Integer.SIZE), (int) bytes);
    }

    /// A number of a batch; the oldest batch has the index 0.
    private long get(int index, int field) {
        int slot = Math.floorMod(next - count + index, MAX_BATCHES);
        return chunks.get(slot / CHUNK_BATCHES)[(slot % CHUNK_BATCHES) * BATCH_FIELDS + field];
    }
}
