package io.millrace.tiering.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Clock;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A transfer that could do a megabyte each millisecond. Rates are megabytes a second.
class TransferPaceTest {

    private static final int MB = 1_000_000;

    private long nowMs;
    private TransferPace.Writes writes = new TransferPace.Writes(0, 0);
    private final Clock clock = new Clock() {
        @Override
        public long monotonicNs() {
            return TimeUnit.MILLISECONDS.toNanos(nowMs);
        }

        @Override
        public long wallMs() {
            return nowMs;
        }
    };
    private TransferPace pace = new TransferPace(clock, () -> writes, Long.MAX_VALUE);

    @Test
    void aNodeWithoutProducersHasNoLimit() {
        assertEquals(1_000, rateAfter(0, 0, false));
    }

    @Test
    void slowCommitsCutTheRateWithinASecondAndItRecoversWithoutThem() {
        assertEquals(1_000, rateAfter(6, 1, false));
        assertEquals(38, rateAfter(1, 1, true), 2);
        assertEquals(1_000, rateAfter(6, 1, false));
    }

    @Test
    void transfersOutrunProducersThatOverloadTheDisk() {
        assertEquals(434, rateAfter(3, 100, true), 5);
    }

    @Test
    void theLimitEndsWhenProducersStop() {
        rateAfter(1, 1, true);
        assertEquals(1_000, rateAfter(1, 0, false));
    }

    @Test
    void aSuspensionLiftsTheLimitForAMoment() {
        rateAfter(1, 1, true);
        pace.suspend();
        assertEquals(1_000, rateAfter(0, 1, true));
        assertEquals(38, rateAfter(2, 1, true), 2);
    }

    @Test
    void slowCommitsBetweenTransfersDoNotCount() {
        rateAfter(6, 1, false);
        for (int i = 0; i < 10; i++) {
            nowMs += 60_000;
            writes = new TransferPace.Writes(writes.bytes() + MB, writes.slowCommits() + 1);
            pace.delayNs(MB);
        }
        assertEquals(1_000, rateAfter(0, 1, false));
    }

    @Test
    void manyTransfersWaitForAboutASecondAtMost() {
        rateAfter(1, 1, true);
        for (int i = 0; i < 1_000; i++) pace.delayNs(MB);
        assertEquals(1e9, (double) pace.delayNs(MB), 1e8);
    }

    @Test
    void aConfiguredLimitReplacesThePace() {
        pace = new TransferPace(clock, () -> writes, 2_000L * MB);
        assertEquals(1_000, rateAfter(1, 1, true));
    }

    private int rateAfter(int seconds, long appendRate, boolean areCommitsSlow) {
        long startMs = nowMs + 1_000L * seconds;
        int rate = 0;
        while (nowMs < startMs + 1_000) {
            if (nowMs >= startMs) rate++;
            long ms = Math.max(1, TimeUnit.NANOSECONDS.toMillis(pace.delayNs(MB)));
            nowMs += ms;
            writes = new TransferPace.Writes(
                    writes.bytes() + ms * appendRate * MB / 1_000, writes.slowCommits() + (areCommitsSlow ? 1 : 0));
        }
        return rate;
    }
}
