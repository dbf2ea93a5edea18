package io.millrace.faults.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class SoakGoalsTest {

    @Test
    void oneWriteInTenThousandMayBeSlowOrFail() {
        var latency = new WriteLatency();
        for (int i = 0; i < 9_999; i++) latency.onAcknowledged(i < 9_900 ? 2_000_000 : 5_000_000_000L);
        latency.onAcknowledged(5_001_000_000L);
        assertEquals(new WriteLatency.Summary(10_000, 1, 2, 5_001), latency.endInterval());
        assertTrue(latency.total().meetsGoal());
        latency.onFailed();
        assertFalse(latency.total().meetsGoal());
        assertEquals(new WriteLatency.Summary(1, 1, 0, 0), latency.endInterval());
    }

    @Test
    void aSeparateIntervalLeavesTheTotalAsItWas() {
        var latency = new WriteLatency();
        latency.onAcknowledged(2_000_000);
        var before = latency.endInterval();
        for (long waitMs : List.of(2L, 30L, 7_000L)) latency.onAcknowledged(waitMs * 1_000_000);
        assertEquals(30, latency.intervalMedianMs());
        assertEquals(new WriteLatency.Summary(3, 1, 7_000, 7_000), latency.endSeparateInterval());
        assertEquals(before, latency.total());
    }

    @Test
    void aLeakIsGrowthButAWarmUpOrASpikeIsNot() {
        var trends = new Trends();
        for (int minute = 0; minute < 60; minute++) {
            assertEquals(List.of(), trends.changes());
            trends.add(Trends.Measure.HEAP, "node1", 100 + minute);
            trends.add(Trends.Measure.THREADS, "node1", minute == 59 ? 900 : 40);
            trends.add(Trends.Measure.DISK, "node1", Math.min(minute, 15));
        }
        assertEquals(
                List.of(true, false, false),
                trends.changes().stream().map(Trends.Change::isGrowth).toList());
    }
}
