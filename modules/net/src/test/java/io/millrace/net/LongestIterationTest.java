package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LongestIterationTest {

    private final LongestIteration longest = new LongestIteration(0);

    private static long seconds(int seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    private void add(long durationNs, long nowNs) {
        if (longest.isExceededBy(durationNs, nowNs))
            longest.set(new MeasuredIteration(durationNs, durationNs, 0, "a task", durationNs), nowNs);
    }

    private void assertLongest(long expectedNs, long nowNs) {
        assertEquals(expectedNs, longest.at(nowNs).durationNs());
    }

    @Test
    void itIsKnownForAMinuteOrTwo() {
        add(7, seconds(10));
        add(5, seconds(20));
        assertLongest(7, seconds(59));
        add(3, seconds(61));
        assertLongest(7, seconds(62)); // it was less than a minute ago
        add(4, seconds(122));
        assertLongest(4, seconds(123));
    }

    @Test
    void anIdleThreadForgetsIt() {
        add(7, seconds(10));
        assertLongest(7, seconds(119));
        assertLongest(0, seconds(120));
        add(2, seconds(300));
        assertLongest(2, seconds(301));
    }
}
