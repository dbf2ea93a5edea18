package io.millrace.disk;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PageCacheResidencyTest {

    private static final long SECOND_NS = 1_000_000_000;

    private final PageCacheResidency residency = new PageCacheResidency();

    @Test
    void nothingIsAssumedAtFirst() {
        assertFalse(residency.isResident(0, 0));
        assertFalse(residency.isResident(Long.MAX_VALUE - 1, -SECOND_NS));
    }

    @Test
    void onlyReadsAtTheSpeedOfMemoryCount() {
        residency.onRead(1000, 1 << 20, 400_000, 0);
        assertFalse(residency.isResident(1000, 0), "2.6 GB/s");
        residency.onRead(1000, 1 << 20, 100_000, 0);
        assertTrue(residency.isResident(1000, 0), "10 GB/s");
        assertTrue(residency.isResident(5000, 4 * SECOND_NS));
        assertFalse(residency.isResident(999, 0));
        assertFalse(residency.isResident(1000, 5 * SECOND_NS));
    }
}
