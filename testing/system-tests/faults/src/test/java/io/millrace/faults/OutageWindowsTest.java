package io.millrace.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.checker.Event;
import io.millrace.checker.RecordId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OutageWindowsTest {

    private static final int PROBE = 2;

    private final List<FaultRound> rounds = List.of(
            new FaultRound("kill-leader", 100, 150, 200, Set.of(0)),
            new FaultRound("pause-leader", 300, 310, 400, Set.of(1)));
    private final OutageWindows windows = new OutageWindows(PROBE, rounds);

    @Test
    void theLongestGapAroundARoundCounts() {
        acked(0, 10, 90, 170, 180, 210, 290, 310, 330, 390, 500);
        assertEquals(Map.of(0, 80L), windows.longestNs(0));
        assertEquals(Map.of(0, 110L), windows.longestNs(1));
    }

    @Test
    void anOutageWithoutRecoveryCountsUntilTheEnd() {
        acked(0, 90);
        windows.close(1000);
        assertEquals(Map.of(0, 910L), windows.longestNs(0));
    }

    @Test
    void otherProducersDoNotCount() {
        acked(0, 90, 210);
        windows.onEvent(0, new Event.Acked(150, 0, RecordId.of(PROBE + 1, 0), 5));
        assertEquals(Map.of(0, 120L), windows.longestNs(0));
    }

    @Test
    void quantilesAreMeasuredValues() {
        assertEquals(2, OutageSummary.quantile(new long[] {1, 2, 3, 4}, 0.5));
        assertEquals(4, OutageSummary.quantile(new long[] {1, 2, 3, 4}, 0.99));
        assertEquals(7, OutageSummary.quantile(new long[] {7}, 0.5));
    }

    private void acked(int partition, long... times) {
        for (long atNs : times) windows.onEvent(0, new Event.Acked(atNs, partition, RecordId.of(PROBE, 0), atNs));
    }
}
