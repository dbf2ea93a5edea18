package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.DiskFile;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.MemoryDisk;
import io.millrace.disk.TestClock;
import io.millrace.log.UnevictedBytes.Verified;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Which bytes a lookup need not verify again.
class UnevictedBytesTest {

    private static final long INTERVAL_NS = UnevictedBytes.INTERVAL_NS;
    private static final int BLOCK = UnevictedBytes.BLOCK_BYTES;

    private final UnevictedBytes bytes = new UnevictedBytes();

    /// A file of which everything is in the page cache, except for the bytes at these positions.
    private static DiskFile fileWithout(int... evicted) throws IOException {
        var disk = new MemoryDisk(new TestClock());
        disk.createDirectories(Path.of("/data"));
        return new ForwardingDisk.ForwardingFile(disk.openToAppend(Path.of("/data/some.log"))) {
            @Override
            public boolean isInPageCache(long positionBytes, long lengthBytes) {
                return IntStream.of(evicted).noneMatch(at -> at >= positionBytes && at < positionBytes + lengthBytes);
            }
        };
    }

    private boolean contains(int from, int to, long nowNs) {
        return bytes.snapshot(nowNs).contains(from, to);
    }

    @Test
    void appendedBytesAreUnevictedForMinutes() {
        bytes.onAppend(1000, 0);
        assertTrue(contains(1000, 5000, INTERVAL_NS));
        assertFalse(contains(999, 5000, INTERVAL_NS), "from before the first append");
        assertFalse(contains(1000, 5000, 3 * INTERVAL_NS));
    }

    @Test
    void verifiedRangesThatTouchAreOne() {
        bytes.onVerified(new Verified(0, 100, 0, 0));
        bytes.onVerified(new Verified(200, 300, 0, 1));
        assertFalse(contains(50, 250, 1));
        bytes.onVerified(new Verified(100, 200, 0, 2));
        assertTrue(contains(50, 250, INTERVAL_NS - 1));
        assertFalse(contains(50, 301, 2));
        assertFalse(contains(50, 250, INTERVAL_NS), "as old as its oldest part");
    }

    @Test
    void onlyTheBlocksWithEvictedBytesAreForgotten() throws IOException {
        bytes.onVerified(new Verified(0, 8 * BLOCK, 0, 0));
        bytes.onAppend(8 * BLOCK, 0);
        var earlier = bytes.snapshot(1);
        bytes.snapshot(1).forgetEvicted(fileWithout(), 16 * BLOCK);
        assertTrue(earlier.contains(0, 16 * BLOCK));

        bytes.snapshot(1).forgetEvicted(fileWithout(2 * BLOCK + 5, 12 * BLOCK + 5), 16 * BLOCK);
        for (var snapshot : List.of(earlier, bytes.snapshot(1))) {
            assertTrue(snapshot.contains(0, 2 * BLOCK));
            assertFalse(snapshot.contains(2 * BLOCK, 2 * BLOCK + 10), "verified");
            assertTrue(snapshot.contains(3 * BLOCK, 12 * BLOCK));
            assertFalse(snapshot.contains(12 * BLOCK, 12 * BLOCK + 10), "appended");
            assertTrue(snapshot.contains(13 * BLOCK, 17 * BLOCK), "with what was appended since");
        }
    }

    /// However many there are, and whichever of them came back with the readahead of an earlier read.
    @Test
    void noEvictedByteStaysKnown() throws IOException {
        long seed = System.nanoTime();
        var random = new Random(seed);
        var evicted = new ArrayList<Integer>();
        bytes.onAppend(0, 0);
        for (int limit = 100 * BLOCK; limit < 1000 * BLOCK; limit += 100 * BLOCK) {
            var missing = random.ints(random.nextInt(50), 0, limit).toArray();
            IntStream.of(missing).forEach(evicted::add);
            bytes.snapshot(1).forgetEvicted(fileWithout(missing), limit);
            for (int at : evicted) assertFalse(contains(at, at + 1, 1), "position " + at + " with seed " + seed);
        }
    }

    @Test
    void whatRemainsAfterAnEvictionExpires() throws IOException {
        bytes.onAppend(0, 0);
        bytes.snapshot(1).forgetEvicted(fileWithout(0), 4 * BLOCK);
        assertTrue(contains(BLOCK, 4 * BLOCK, INTERVAL_NS));
        assertFalse(contains(BLOCK, 4 * BLOCK, INTERVAL_NS + 1));
    }

    @Test
    void whatWasBeingVerifiedDuringAMissDoesNotCount() throws IOException {
        var snapshot = bytes.snapshot(0);
        int before = snapshot.misses();
        assertFalse(bytes.snapshot(0).isInPageCache(fileWithout(550), 500, 600));
        bytes.onVerified(new Verified(0, 100, before, 0));
        assertFalse(contains(0, 100, 0));
        bytes.onVerified(new Verified(0, 100, snapshot.misses(), 0));
        assertTrue(contains(0, 100, 0));
    }

    @Test
    void aLookupFromBeforeEverythingWasForgottenBringsNothingBack() throws IOException {
        bytes.onAppend(0, 0);
        var earlier = bytes.snapshot(0);
        var verified = new Verified(0, 100, earlier.misses(), 0);
        bytes.clear();
        assertFalse(earlier.contains(0, 100));
        bytes.onVerified(verified);
        earlier.forgetEvicted(fileWithout(4 * BLOCK - 1), 4 * BLOCK);
        assertFalse(contains(0, 100, 0));
    }

    @Test
    void aReadCanBringBackBytesBeyondItsEnd() throws IOException {
        int reach = 2 * BLOCK + UnevictedBytes.MAX_READAHEAD_BYTES;
        bytes.onAppend(0, 0);
        bytes.snapshot(1).forgetEvicted(fileWithout(reach - 1), BLOCK, 2 * BLOCK, 2 * reach);
        assertFalse(contains(reach - 1, reach, 1));
        assertTrue(contains(reach, 2 * reach, 1));
    }
}
