package io.millrace.log.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

class RecentBatchesTest {

    private final RecentBatches batches = new RecentBatches();

    @Test
    void exactlyTheLastBatchesAreFound() {
        for (int newest = 0; newest < 2 * RecentBatches.MAX_BATCHES; newest++) {
            add(newest);
            for (int i = 0; i <= newest + 1; i++) {
                boolean isKnown = i <= newest && newest - i < RecentBatches.MAX_BATCHES;
                assertEquals(
                        isKnown ? new BatchPosition(2L * i, 2L * i + 2, 100 * i, 100) : null, batches.find(2L * i + 1));
            }
        }
    }

    @Test
    void anOffsetInAGapFindsTheNextBatch() {
        batches.add(10, 12, 0, 100);
        batches.add(20, 23, 100, 70);
        batches.add(23, 24, 170, 80);

        assertEquals(new BatchPosition(10, 12, 0, 100), batches.find(11));
        assertEquals(new BatchPosition(20, 23, 100, 70), batches.find(12));
        assertEquals(new BatchPosition(20, 23, 100, 70), batches.find(22));
        assertEquals(new BatchPosition(23, 24, 170, 80), batches.find(23));
    }

    @Test
    void trimmingKeepsTheBatchesFromAPositionOnAndAtLeastAChunk() {
        for (int i = 0; i < 300; i++) add(i);
        batches.trimBefore(100 * 200);
        assertNull(batches.find(2 * 199));
        assertEquals(new BatchPosition(400, 402, 20_000, 100), batches.find(2 * 200));

        batches.trimBefore(Integer.MAX_VALUE);
        add(300);
        assertNull(batches.find(2 * 267));
        for (int i = 268; i <= 300; i++)
            assertEquals(new BatchPosition(2L * i, 2L * i + 2, 100 * i, 100), batches.find(2L * i));
    }

    @Test
    void noAppendAllocatesMuch() {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        add(0);
        for (int i = 1; i < 2 * RecentBatches.MAX_BATCHES; i++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            add(i);
            long allocated = threads.getCurrentThreadAllocatedBytes() - before;
            assertTrue(allocated < 2_000, "batch " + i + " allocated " + allocated + " bytes");
        }
    }

    private void add(int index) {
        batches.add(2L * index, 2L * index + 2, 100 * index, 100);
    }
}
