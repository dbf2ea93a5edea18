package io.millrace.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RateLimitTest {

    private static final long SECOND_NS = 1_000_000_000;

    /// The clock may start anywhere; here it also passes from negative to positive values.
    private static final long START_NS = -5 * SECOND_NS;

    private final RateLimit limit = new RateLimit(100, Duration.ofSeconds(10), Duration.ofHours(1));

    private long excessAfter(long usedUntilNs, double amount, long nowNs) {
        return RateLimit.excessNs(limit.use(usedUntilNs, amount, nowNs), nowNs);
    }

    @Test
    void unusedAmountsCanBeUsedAtOnce() {
        long unused = limit.unusedUntilNs(START_NS);
        assertEquals(0, excessAfter(unused, 1000, START_NS));
        assertEquals(SECOND_NS, excessAfter(unused, 1100, START_NS));
        assertEquals(0, excessAfter(unused - 100 * SECOND_NS, 1000, START_NS), "no more than 10 s accumulate");
        assertEquals(SECOND_NS, excessAfter(unused - 100 * SECOND_NS, 1100, START_NS));
    }

    /// Somebody who pauses as long as he is asked to gets exactly the rate, however much he uses at once.
    @Test
    void pausesKeepTheAverageAtTheLimit() {
        long now = START_NS;
        long usedUntil = limit.unusedUntilNs(now);
        double used = 0;
        for (int i = 0; i < 1000; i++) {
            double amount = 1 + i % 700;
            usedUntil = limit.use(usedUntil, amount, now);
            used += amount;
            now += RateLimit.excessNs(usedUntil, now);
        }
        double seconds = (now - START_NS) / (double) SECOND_NS;
        assertEquals(100, used / (seconds + 10), 0.001);
    }

    @Test
    void theExcessIsLimited() {
        long hourNs = Duration.ofHours(1).toNanos();
        long usedUntil = limit.use(limit.unusedUntilNs(START_NS), Double.MAX_VALUE, START_NS);
        assertEquals(hourNs, RateLimit.excessNs(usedUntil, START_NS));
        assertEquals(hourNs, excessAfter(usedUntil, 1, START_NS));
        assertEquals(hourNs, excessAfter(usedUntil, 1000, START_NS + 5 * SECOND_NS));
    }

    @Test
    void aRateMustBePositive() {
        for (double invalid : new double[] {0, -1, Double.NaN})
            assertThrows(IllegalArgumentException.class, () -> new RateLimit(invalid, Duration.ZERO, Duration.ZERO));
    }
}
