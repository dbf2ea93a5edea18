package io.millrace.tiering.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

class ChunkBuffersTest {

    private final ChunkBuffers buffers = new ChunkBuffers(1_000);

    @Test
    void aBufferIsReusedOnlyAfterItsRelease() {
        var first = buffers.acquire(1_010);
        assertNotSame(first, buffers.acquire(1_010));
        buffers.release(first);
        assertSame(first, buffers.acquire(1_200));
    }

    @Test
    void smallAndHugeChunksGetBuffersOfTheirSizeThatAreNotKept() {
        for (int sizeBytes : new int[] {10, 5_000}) {
            var buffer = buffers.acquire(sizeBytes);
            assertEquals(sizeBytes, buffer.capacity());
            buffers.release(buffer);
            assertNotSame(buffer, buffers.acquire(1_000));
        }
    }

    @Test
    void idleBuffersAreFreed() {
        var buffer = buffers.acquire(1_000);
        buffers.release(buffer);
        buffers.expire();
        buffers.expire();
        assertNotSame(buffer, buffers.acquire(1_000));
    }
}
