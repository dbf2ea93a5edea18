package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ChunkPoolTest {

    private static final int SHARED = ChunkPool.SHARED_CHUNK_BYTES;

    private final AtomicInteger notifications = new AtomicInteger();
    private final ByteBudget small = new ByteBudget(SHARED);
    private final ByteBudget large = new ByteBudget(4 << 20);
    private final ReceiveBudget budget = new ReceiveBudget(small, large, new ByteBudget(2 << 20));
    private final EventLoop loop = new EventLoop(0, () -> 0, new Quiet(), failure -> {
        throw new AssertionError(failure);
    });
    private final ChunkPool pool = new ChunkPool(loop, budget, notifications::incrementAndGet);

    @Test
    void theChunkSizeIsLimitedByTheReceivedBytes() {
        long seed = System.nanoTime();
        System.out.println("seed " + seed);
        var random = new Random(seed);
        for (int i = 0; i < 100_000; i++) {
            int total = 2 + random.nextInt(1 << (1 + random.nextInt(27)));
            int received = 1 + random.nextInt(total - 1);
            int fitting = ChunkPool.chunkSizeFor(received, total);
            assertTrue(fitting > received, () -> received + " of " + total + " -> " + fitting);
            assertTrue(fitting <= 2L * received + (64 << 10), () -> received + " of " + total + " -> " + fitting);
            assertTrue(
                    fitting <= Math.max(total * 1.25 + 1, 16 << 10),
                    () -> received + " of " + total + " -> " + fitting);
        }
    }

    /// A limit for each loop would exceed the JVM's direct memory on a machine with many cores.
    @Test
    void allLoopsShareOneLimitOnIdleMemory() {
        var other = budget.createPool(loop, () -> {});
        assertEquals(2 << 20, idleBytesAfterALargeFrame(pool));
        assertEquals(2 << 20, idleBytesAfterALargeFrame(pool));
        assertEquals(0, idleBytesAfterALargeFrame(other));
        pool.trim();
        assertEquals(2 << 20, idleBytesAfterALargeFrame(other));
    }

    private static long idleBytesAfterALargeFrame(ChunkPool pool) {
        Objects.requireNonNull(pool.frameChunk(2 << 20, null)).release();
        pool.trim();
        return pool.idleBytes();
    }

    @Test
    void theSharedChunkIsReusedWhenItIsReleased() {
        var chunk = shared();
        pool.advanceTo(SHARED);
        assertSame(chunk, shared());
        assertEquals(0, pool.position());
        assertEquals(0, small.reservedBytes());
    }

    @Test
    void aFullSharedChunkIsChargedWhileItIsReferenced() {
        var first = shared();
        first.retain();
        pool.advanceTo(SHARED);
        var second = shared();
        assertNotSame(first, second);
        assertEquals(SHARED, small.reservedBytes());

        second.retain();
        pool.advanceTo(SHARED);
        assertNull(pool.sharedChunk(ChunkPool.MIN_READ_BYTES), "the budget has one");
        assertEquals(0, notifications.get());
        second.release();
        assertEquals(1, notifications.get());
        assertSame(second, shared());

        first.release();
        assertEquals(0, small.reservedBytes());
    }

    @Test
    void oneFrameMayExceedTheBudget() {
        var all = pool.frameChunk(4 << 20, null);
        var over = pool.frameChunk(1 << 20, null);
        assertNotNull(over);
        assertNull(pool.frameChunk(16 << 10, null));
        var grown = Objects.requireNonNull(pool.frameChunk(3 << 20, over));
        over.release();
        assertNull(pool.frameChunk(16 << 10, null), "the right went to the larger one");
        grown.release();
        assertNotNull(pool.frameChunk(16 << 10, null));
        Objects.requireNonNull(all).release();
        assertEquals(16 << 10, large.reservedBytes());
    }

    @Test
    void aFailedRequestIsNotifiedWhenMemoryIsReleased() {
        large.addReleaseListener(notifications::incrementAndGet);
        assertTrue(large.tryReserve(4 << 20));
        large.release(1);
        assertEquals(0, notifications.get(), "no request was refused");
        assertFalse(large.tryReserve(2));
        large.release(1);
        large.release(1);
        assertEquals(1, notifications.get());
    }

    @Test
    void memoryReleasedByAnotherThreadIsReused() throws InterruptedException {
        var chunk = Objects.requireNonNull(pool.frameChunk(80 << 10, null));
        var bytes = chunk.bytes();
        var other = Thread.ofPlatform().start(chunk::release);
        other.join();
        assertSame(
                bytes, Objects.requireNonNull(pool.frameChunk(80 << 10, null)).bytes());
    }

    @Test
    void recentlyUsedMemoryIsPooledAndTheRestIsFreed() {
        var one = Objects.requireNonNull(pool.frameChunk(1 << 20, null));
        var two = Objects.requireNonNull(pool.frameChunk(1 << 20, null));
        one.release();
        two.release();
        pool.trim();
        assertEquals(2 << 20, pool.idleBytes(), "both were in use since the last time");

        var again = Objects.requireNonNull(pool.frameChunk(1 << 20, null));
        again.release();
        pool.trim();
        assertEquals(1 << 20, pool.idleBytes(), "one of them was not");
        pool.trim();
        assertEquals(0, pool.idleBytes());
    }

    private Chunk shared() {
        return Objects.requireNonNull(pool.sharedChunk(ChunkPool.MIN_READ_BYTES));
    }

    private static final class Quiet implements EventLoop.IoDriver {
        @Override
        public int poll(long nowNs, int budget) {
            return 0;
        }

        @Override
        public void flush() {}

        @Override
        public boolean hasPendingWork() {
            return false;
        }

        @Override
        public void await(long maxNs) {}

        @Override
        public void wakeup() {}
    }
}
