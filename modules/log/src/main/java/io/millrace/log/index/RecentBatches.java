package io.millrace.log.index;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The positions of the last batches of the active segment, so that consumers at the end of the log need no
/// index lookup. A ring buffer that grows up to [#MAX_BATCHES] batches and then drops the oldest.
public final class RecentBatches {

    static final int MAX_BATCHES = 256;
    private static final int INITIAL_CAPACITY = 8;

    private long[] baseOffsets = new long[0];
    private long[] endOffsets = new long[0];
    private int[] positions = new int[0];
    private int[] sizes = new int[0];
    private int next;
    private int count;

    public void add(long baseOffset, long endOffset, int positionBytes, int sizeBytes) {
        if (count == baseOffsets.length && count < MAX_BATCHES) grow();
        baseOffsets[next] = baseOffset;
        endOffsets[next] = endOffset;
        positions[next] = positionBytes;
        sizes[next] = sizeBytes;
        next = (next + 1) & (baseOffsets.length - 1);
        if (count < baseOffsets.length) count++;
    }

    public void clear() {
        next = 0;
        count = 0;
    }

    /// The first batch that ends after `offset`; null when that may be older than all known batches.
    public @Nullable BatchPosition find(long offset) {
        if (count == 0 || offset < baseOffsets[slot(0)]) return null;
        int low = 0;
        int high = count - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (endOffsets[slot(middle)] > offset) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        int slot = slot(low);
        if (endOffsets[slot] <= offset) return null;
        return new BatchPosition(baseOffsets[slot], endOffsets[slot], positions[slot], sizes[slot]);
    }

    private int slot(int index) {
        return (next - count + index) & (baseOffsets.length - 1);
    }

    /// Only called when the ring is full, so that the oldest entry is at `next`.
    private void grow() {
        int length = Math.max(INITIAL_CAPACITY, baseOffsets.length * 2);
        int oldest = next;
        next = count;
        baseOffsets = unrolled(baseOffsets, oldest, length);
        endOffsets = unrolled(endOffsets, oldest, length);
        positions = unrolled(positions, oldest, length);
        sizes = unrolled(sizes, oldest, length);
    }

    private static long[] unrolled(long[] ring, int oldest, int length) {
        var longer = Arrays.copyOfRange(ring, oldest, oldest + length);
        System.arraycopy(ring, 0, longer, ring.length - oldest, oldest);
        return longer;
    }

    private static int[] unrolled(int[] ring, int oldest, int length) {
        var longer = Arrays.copyOfRange(ring, oldest, oldest + length);
        System.arraycopy(ring, 0, longer, ring.length - oldest, oldest);
        return longer;
    }
}
