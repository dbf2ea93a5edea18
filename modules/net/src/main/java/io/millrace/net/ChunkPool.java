package io.millrace.net;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Allocates and recycles the receive memory of one loop, for one kind of [Traffic].
///
/// All its connections are read into one shared chunk, one after the other. It is charged to the budget
/// only when it is full and still referenced. A large incomplete frame gets a chunk of its own.
///
/// Chunks of up to 2 MiB are pooled, because allocating memory costs more than processing what is received into
/// it. The pool keeps as much as was in use recently. Larger chunks are freed at once.
///
/// Loop thread only, except for the methods that [Chunk] calls when it is released.
final class ChunkPool {

    /// Size of the shared chunk, in bytes.
    static final int SHARED_CHUNK_BYTES = 512 << 10;

    /// The minimum space for a read into the shared chunk, in bytes.
    static final int MIN_READ_BYTES = 256 << 10;

    private static final int MIN_SIZE_SHIFT = 14;
    private static final int MAX_POOLED_BYTES = 2 << 20;
    private static final long MAX_IDLE_BYTES = 64 << 20;

    private final Loop loop;
    private final ByteBudget smallBudget;
    private final ByteBudget largeBudget;
    private final ByteBudget idleBudget;
    private final Runnable onMemoryFreed;
    private final List<ArrayDeque<DirectMemory>> idleBySizeClass = new ArrayList<>();
    private final ConcurrentLinkedQueue<DirectMemory> released = new ConcurrentLinkedQueue<>();
    private long idleBytes;

    /// The minimum of `idleBytes` since the last [#trim].
    private long minIdleBytes;

    private @Nullable Chunk sharedChunk;
    private int position;
    private volatile boolean sharedChunkWanted;

    /// @param budget        shared with the pools of the other loops
    /// @param onMemoryFreed called, on any thread, when a request for memory that failed may succeed
    ChunkPool(Loop loop, ReceiveBudget budget, Runnable onMemoryFreed) {
        this.loop = loop;
        this.smallBudget = budget.small();
        this.largeBudget = budget.large();
        this.idleBudget = budget.idle();
        this.onMemoryFreed = onMemoryFreed;
        for (int i = 0; i <= sizeClassAbove(MAX_POOLED_BYTES); i++) idleBySizeClass.add(new ArrayDeque<>());
    }

    /// The shared chunk, with space for `bytes` after [#position]; null if memory has to be released first.
    @Nullable
    Chunk sharedChunk(int bytes) {
        var chunk = sharedChunk;
        if (chunk != null && !chunk.hasSingleReference()) {
            if (chunk.capacity() - position >= bytes) return chunk;
            if (smallBudget.tryReserve(SHARED_CHUNK_BYTES)) {
                sharedChunk = null;
                chunk.chargeTo(smallBudget, false);
                chunk.release();
                chunk = null;
            } else {
                sharedChunkWanted = true;
                if (!chunk.hasSingleReference()) return null; // else it was released before `sharedWanted` was set
            }
        }
        if (chunk == null) chunk = sharedChunk = new Chunk(this, allocate(SHARED_CHUNK_BYTES));
        position = 0;
        return chunk;
    }

    /// The write position in the shared chunk.
    int position() {
        return position;
    }

    /// Moves the write position of the shared chunk to `end`.
    void advanceTo(int end) {
        position = end;
    }

    /// A chunk for one frame; null if memory has to be released first.
    ///
    /// @param replaced the chunk whose bytes will be moved to the new one; null if there is none
    @Nullable
    Chunk frameChunk(int bytes, @Nullable Chunk replaced) {
        boolean isOverdraft = replaced != null && replaced.handOverOverdraft();
        if (isOverdraft) {
            largeBudget.reserveAlways(bytes);
        } else if (!largeBudget.tryReserve(bytes)) {
            isOverdraft = largeBudget.tryOverdraw(bytes);
            if (!isOverdraft) return null;
        }
        boolean isCreated = false;
        try {
            var chunk = new Chunk(this, bytes <= MAX_POOLED_BYTES ? allocate(bytes) : DirectMemory.allocate(bytes));
            chunk.chargeTo(largeBudget, isOverdraft);
            isCreated = true;
            return chunk;
        } finally {
            if (!isCreated) {
                largeBudget.release(bytes);
                if (isOverdraft) largeBudget.endOverdraft();
            }
        }
    }

    /// Charges bytes that a connection keeps on the heap to the budget; a negative number releases them.
    void chargeHeapBytes(int bytes) {
        if (bytes > 0) smallBudget.reserveAlways(bytes);
        if (bytes < 0) smallBudget.release(-bytes);
    }

    /// Whether the memory for large frames is nearly used up. Then reads are kept small, so that no further large
    /// frame begins.
    boolean isLowOnMemory() {
        return largeBudget.hasLessThan(SHARED_CHUNK_BYTES);
    }

    /// The chunk size for a frame of `total` bytes of which `received` have arrived: the whole frame, but at most
    /// 64 KiB + twice the received bytes.
    static int chunkSizeFor(int received, int total) {
        long max = (64L << 10) + 2L * received;
        if (total > MAX_POOLED_BYTES) {
            if (max >= total) return total;
            return max > MAX_POOLED_BYTES ? (int) max : sizeClassBytes(sizeClassBelow((int) max));
        }
        int whole = sizeClassBytes(sizeClassAbove(total));
        return whole <= max ? whole : sizeClassBytes(sizeClassBelow((int) max));
    }

    /// A chunk has only one reference left. If that is the loop's, its shared chunk can be filled again.
    void onSingleReference() {
        if (!sharedChunkWanted) return;
        sharedChunkWanted = false;
        onMemoryFreed.run();
    }

    /// Returns memory to the pool, or frees it if it is too large or the pools are full. Any thread.
    void recycle(DirectMemory memory) {
        int bytes = memory.bytes().capacity();
        if (bytes > MAX_POOLED_BYTES || !idleBudget.tryReserve(bytes)) {
            memory.free();
        } else if (loop.inEventLoop()) {
            store(memory);
        } else {
            released.add(memory);
        }
    }

    /// Frees pooled memory that was not used since the last call.
    void trim() {
        storeReleased();
        long spare = minIdleBytes;
        for (int sizeClass = idleBySizeClass.size() - 1; sizeClass >= 0; sizeClass--) {
            var pooled = idleBySizeClass.get(sizeClass);
            while (!pooled.isEmpty() && sizeClassBytes(sizeClass) <= spare) {
                spare -= sizeClassBytes(sizeClass);
                idleBytes -= sizeClassBytes(sizeClass);
                idleBudget.release(sizeClassBytes(sizeClass));
                pooled.removeFirst().free();
            }
        }
        minIdleBytes = idleBytes;
    }

    /// The size of the pooled, unused memory.
    long idleBytes() {
        return idleBytes;
    }

    private DirectMemory allocate(int bytes) {
        storeReleased();
        int sizeClass = sizeClassAbove(bytes);
        var memory = idleBySizeClass.get(sizeClass).pollLast();
        if (memory == null) return DirectMemory.allocate(sizeClassBytes(sizeClass));
        idleBytes -= sizeClassBytes(sizeClass);
        idleBudget.release(sizeClassBytes(sizeClass));
        minIdleBytes = Math.min(minIdleBytes, idleBytes);
        memory.bytes().clear();
        return memory;
    }

    private void storeReleased() {
        for (var memory = released.poll(); memory != null; memory = released.poll()) store(memory);
    }

    private void store(DirectMemory memory) {
        int bytes = memory.bytes().capacity();
        if (idleBytes + bytes > MAX_IDLE_BYTES) {
            idleBudget.release(bytes);
            memory.free();
            return;
        }
        idleBytes += bytes;
        idleBySizeClass.get(sizeClassAbove(bytes)).addLast(memory);
    }

    /// The smallest size class that holds `bytes`. Size classes start at 16 KiB, four for each doubling.
    private static int sizeClassAbove(int bytes) {
        int below = Integer.highestOneBit(Math.max(bytes, 1 << MIN_SIZE_SHIFT) - 1);
        int step = below / 4;
        int quarters = (Math.max(bytes, 1 << MIN_SIZE_SHIFT) - below + step - 1) / step;
        return (Integer.numberOfTrailingZeros(below) - MIN_SIZE_SHIFT) * 4 + quarters;
    }

    /// The largest size class that is not above `bytes`.
    private static int sizeClassBelow(int bytes) {
        int below = Integer.highestOneBit(Math.min(bytes, MAX_POOLED_BYTES));
        int quarters = (Math.min(bytes, MAX_POOLED_BYTES) - below) / (below / 4);
        return (Integer.numberOfTrailingZeros(below) - MIN_SIZE_SHIFT) * 4 + quarters;
    }

    /// The size in bytes of a size class.
    private static int sizeClassBytes(int sizeClass) {
        int below = 1 << (MIN_SIZE_SHIFT + sizeClass / 4);
        return below + sizeClass % 4 * (below / 4);
    }
}
