package io.millrace.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ByteRateLimiterTest {

    private static final int BYTES = 1_000_000;

    private final ByteRateLimiter limiter = new ByteRateLimiter();

    private long delayMs(long nowMs, long bytes, long bytesPerSecond) {
        return TimeUnit.NANOSECONDS.toMillis(
                limiter.delayNs(TimeUnit.MILLISECONDS.toNanos(nowMs), bytes, bytesPerSecond));
    }

    @Test
    void theAverageRateStaysWithinTheLimit() {
        long nowMs = 5_000;
        for (int i = 0; i < 10; i++) nowMs += delayMs(nowMs, BYTES, BYTES);
        assertEquals(15_000, nowMs);
    }

    @Test
    void timeWithoutTransfersIsNotSavedUp() {
        assertEquals(1_000, delayMs(0, BYTES, BYTES));
        assertEquals(1_000, delayMs(60_000, BYTES, BYTES));
    }

    @Test
    void aHigherLimitEndsALongPause() {
        assertEquals(1_000_000, delayMs(0, BYTES, 1_000));
        assertEquals(0, delayMs(1_000, 0, 100 * BYTES));
    }

    @Test
    void withoutALimitThereIsNoPause() {
        assertEquals(0, delayMs(0, BYTES, 0));
    }
}
