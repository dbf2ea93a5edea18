package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// The pauses between the steps of a compaction.
class CleanerThrottleTest {

    private static final long MS = 1_000_000;

    @Test
    void thePauseIsAsLongAsTheStep() {
        var throttle = new CleanerThrottle(Double.MAX_VALUE);
        assertEquals(20, throttle.pauseMs(20 * MS, 1 << 20));
        assertEquals(1, throttle.pauseMs(1, 0), "at least 1 ms");
    }

    @Test
    void thePauseKeepsToTheRateLimit() {
        var throttle = new CleanerThrottle(1_000_000);
        assertEquals(980, throttle.pauseMs(20 * MS, 1_000_000), "a megabyte in a second, step and pause together");
        assertEquals(700, throttle.pauseMs(700 * MS, 1_000_000));
    }
}
