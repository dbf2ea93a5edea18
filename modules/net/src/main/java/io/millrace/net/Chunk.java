package io.millrace.net;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A reference-counted piece of direct memory that frames are received into. It returns to its pool at the last
/// release. References are held by the frames in it, by the connection whose unparsed bytes it contains, and by
/// the loop that still fills it.
///
/// Only its loop adds references; any thread releases them.
final class Chunk {

    private final ChunkPool pool;
    private final DirectMemory memory;
    private final ByteBuffer bytes;
    private final AtomicInteger references = new AtomicInteger(1);

    /// The budget that its capacity is charged to; null while a loop fills it. Set by the loop while it has a
    /// reference.
    private @Nullable ByteBudget budget;

    private boolean isOverdraft;

    Chunk(ChunkPool pool, DirectMemory memory) {
        this.pool = pool;
        this.memory = memory;
        this.bytes = memory.bytes();
    }

    ByteBuffer bytes() {
        return bytes;
    }

    int capacity() {
        return bytes.capacity();
    }

    void retain() {
        references.getAndIncrement();
    }

    /// Whether the caller has the only reference. Meaningful on the loop only, since only it adds references.
    boolean hasSingleReference() {
        return references.get() == 1;
    }

    void release() {
        int remaining = references.decrementAndGet();
        assert remaining >= 0 : "released more often than retained: " + remaining;
        if (remaining == 1) pool.onSingleReference();
        if (remaining == 0) recycle();
    }

    /// Sets the budget to which the capacity is released. `isOverdraft` says whether this chunk exceeds it.
    void chargeTo(ByteBudget budget, boolean isOverdraft) {
        this.budget = budget;
        this.isOverdraft = isOverdraft;
    }

    /// Hands the right to exceed the budget over to the chunk that replaces this one; false if it has none.
    boolean handOverOverdraft() {
        boolean hadOverdraft = isOverdraft;
        isOverdraft = false;
        return hadOverdraft;
    }

    private void recycle() {
        try {
            pool.recycle(memory);
        } finally {
            if (budget != null) budget.release(bytes.capacity());
            if (budget != null && isOverdraft) budget.endOverdraft();
        }
    }
}
