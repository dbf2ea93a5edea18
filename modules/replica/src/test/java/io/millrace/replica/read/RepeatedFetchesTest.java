package io.millrace.replica.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RepeatedFetchesTest {

    private static final long STUCK_OFFSET = 144;

    private final RepeatedFetches fetches = new RepeatedFetches();

    private static long ns(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /// Other consumers read what is written meanwhile, a new offset every 20 ms.
    @Test
    void aStuckReaderIsNoticedWhileOthersReadOn() {
        boolean isNoticed = false;
        for (int ms = 0; ms < 5_000; ms += 20) {
            assertFalse(fetches.isStuck(1_000 + ms / 20, ns(ms)));
            if (ms % 200 == 0) isNoticed |= fetches.isStuck(STUCK_OFFSET, ns(ms));
        }
        assertTrue(isNoticed);
    }

    /// Several groups read the end of the log: each new offset is fetched by all of them.
    @Test
    void aStuckReaderIsNoticedWhileSeveralGroupsReadOn() {
        boolean isNoticed = false;
        for (int ms = 0; ms < 5_000; ms += 20) {
            for (int group = 0; group < 4; group++) assertFalse(fetches.isStuck(1_000 + ms / 20, ns(ms)));
            if (ms % 200 == 0) isNoticed |= fetches.isStuck(STUCK_OFFSET, ns(ms));
        }
        assertTrue(isNoticed);
    }

    @Test
    void readersThatFetchTheSameOffsetNowAndThenAreNotStuck() {
        for (int i = 0; i < 100; i++) assertFalse(fetches.isStuck(STUCK_OFFSET, ns(10_000L * i)));
    }

    @Test
    void anOffsetIsReportedAgainOnlyAfterTenSeconds() {
        var reportedMs = new ArrayList<Integer>();
        for (int ms = 0; ms < 25_000; ms += 100) if (fetches.isStuck(STUCK_OFFSET, ns(ms))) reportedMs.add(ms);
        assertEquals(List.of(1_000, 12_000, 23_000), reportedMs);
    }
}
