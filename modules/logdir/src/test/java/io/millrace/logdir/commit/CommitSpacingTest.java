package io.millrace.logdir.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/// A commit takes 0.25 ms.
class CommitSpacingTest {
    private static final long COMMIT_NS = 250_000;

    private final CommitSpacing spacing = new CommitSpacing();
    private long nowNs;

    /// @param arrivals the bytes for a commit, from the time since the last
    private double spacedPercent(long idleNs, boolean overlaps, LongUnaryOperator arrivals) {
        int spaced = 0;
        for (int i = 0; i < 100_000; i++) {
            long delayNs = spacing.delayNs(nowNs + COMMIT_NS + idleNs);
            if (delayNs > 0) spaced++;
            long intervalNs = COMMIT_NS + idleNs + delayNs;
            nowNs += intervalNs;
            spacing.onCommitStart(arrivals.applyAsLong(intervalNs), nowNs);
            spacing.onCommitEnd(overlaps);
        }
        return spaced / 1_000.0;
    }

    @Test
    void aSteadyLoadIsSpacedUntilItLeavesBreaksByItself() {
        assertEquals(98, spacedPercent(0, true, ns -> ns / 200), 1);
        assertEquals(0, spacedPercent(COMMIT_NS, true, ns -> ns / 200), 4);
    }

    @Test
    void clientsThatWaitForAcknowledgementsAreHardlyEverDelayed() {
        assertEquals(3, spacedPercent(0, true, _ -> 4_000), 1);
    }

    @Test
    void aSingleWriterIsNeverDelayed() {
        assertEquals(0, spacedPercent(0, false, _ -> 1_000));
    }
}
