package io.millrace.log.segment;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.DiskFile;
import io.millrace.disk.ForwardingDisk;
import io.millrace.disk.MemoryDisk;
import io.millrace.disk.TestClock;
import io.millrace.log.segment.UnevictedBytes.Verified;
import io.millrace.model.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Which bytes a lookup need not verify again.
class UnevictedBytesTest {

    private static final long INTERVAL_NS = UnevictedBytes.INTERVAL_NS;
    private static final int PAGE = 4096;
    private static final int BLOCK = UnevictedBytes.BLOCK_BYTES;

    private final UnevictedBytes bytes = new UnevictedBytes();

    /// A file of which everything is in the page cache, except for the pages with these positions.
    private static DiskFile fileWithout(int... evicted) throws IOException {
        var disk = new MemoryDisk(new TestClock());
        disk.createDirectories(Path.of("/data"));
        return new ForwardingDisk.ForwardingFile(disk.openToAppend(Path.of("/data/some.log"))) {
            @Override
            public boolean isInPageCache(long positionBytes, long lengthBytes) {
                return IntStream.of(evicted)
                        .map(at -> at / PAGE * PAGE)
                        .noneMatch(page -> page + PAGE > positionBytes && page < positionBytes + lengthBytes);
            }
        };
    }

    private void append(int from, int to, long nowNs) {
        bytes.onAppend(from, nowNs);
        bytes.onLookup(to, nowNs);
    }

    @Test
    void appendedBytesAreKnownForAMinuteAfterTheNextLookup() {
        bytes.onAppend(1000, 0);
        bytes.onLookup(5000, INTERVAL_NS);
        assertTrue(bytes.contains(1000, 5000));
        assertFalse(bytes.contains(999, 5000), "from before the first append");
        bytes.onLookup(5000, 2 * INTERVAL_NS);
        assertFalse(bytes.contains(1000, 1001));
    }

    @Test
    void appendedBytesAreNotKnownIfTheNextLookupComesLate() {
        bytes.onAppend(1000, 0);
        bytes.onLookup(5000, 3 * INTERVAL_NS);
        assertFalse(bytes.contains(1000, 1001));
    }

    @Test
    void verifiedRangesThatTouchAreOne() {
        bytes.onVerified(new Verified(0, 100, 0, 0));
        bytes.onVerified(new Verified(200, 300, 0, 1));
        assertFalse(bytes.contains(50, 250));
        bytes.onVerified(new Verified(100, 200, 0, 2));
        assertTrue(bytes.contains(50, 250));
        assertFalse(bytes.contains(50, 301));
        bytes.onLookup(300, INTERVAL_NS);
        assertFalse(bytes.contains(200, 250), "as old as its oldest part");
    }

    @Test
    void newBytesDoNotExpireWithMuchOlderOnes() {
        append(0, 100, 0);
        append(100, 200, INTERVAL_NS / 2);
        assertTrue(bytes.contains(0, 200));
        bytes.onLookup(200, INTERVAL_NS);
        assertFalse(bytes.contains(99, 200));
        assertTrue(bytes.contains(100, 200));
    }

    @Test
    void onlyTheBlocksWithEvictedBytesAreForgotten() throws IOException {
        append(0, 16 * BLOCK, 0);
        bytes.forgetEvicted(fileWithout());
        assertTrue(bytes.contains(0, 16 * BLOCK));

        bytes.forgetEvicted(fileWithout(2 * BLOCK + 5));
        append(16 * BLOCK, 17 * BLOCK, 1);
        assertTrue(bytes.contains(0, 2 * BLOCK));
        assertFalse(bytes.contains(2 * BLOCK, 2 * BLOCK + 10));
        assertTrue(bytes.contains(3 * BLOCK, 17 * BLOCK));
    }

    /// However many there are, and whichever of them came back with the readahead of an earlier read.
    @Test
    void noEvictedByteStaysKnown() throws IOException {
        long seed = Seeds.any();
        var random = new Random(seed);
        var evicted = new ArrayList<Integer>();
        for (int limit = 100 * BLOCK; limit < 1000 * BLOCK; limit += 100 * BLOCK) {
            append(limit - 100 * BLOCK, limit, 0);
            var missing = random.ints(random.nextInt(50), 0, limit).toArray();
            IntStream.of(missing).forEach(evicted::add);
            bytes.forgetEvicted(fileWithout(missing));
            for (int at : evicted) assertFalse(bytes.contains(at, at + 1), "position " + at + " with seed " + seed);
        }
    }

    @Test
    void aReadCanBringBackTheStartOfItsPageAndBytesBeyondItsEnd() throws IOException {
        int from = 8 * BLOCK + 1000;
        int reach = 9 * BLOCK + UnevictedBytes.MAX_READAHEAD_BYTES;
        append(0, 2 * reach, 0);
        bytes.forgetEvicted(fileWithout(from, reach - 1), from, 9 * BLOCK);
        assertFalse(bytes.contains(from - 1000, from));
        assertFalse(bytes.contains(reach - 1, reach));
        assertTrue(bytes.contains(reach, 2 * reach));
    }

    @Test
    void whatWasBeingVerifiedDuringAnInvalidationDoesNotCount() {
        for (Runnable invalidation : new Runnable[] {() -> bytes.forget(500, 600), bytes::clear}) {
            var verified = new Verified(0, 100, bytes.invalidations(), 0);
            invalidation.run();
            bytes.onVerified(verified);
            assertFalse(bytes.contains(0, 100));
            bytes.onVerified(new Verified(0, 100, bytes.invalidations(), 0));
            assertTrue(bytes.contains(0, 100));
        }
    }
}
