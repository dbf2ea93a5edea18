package io.millrace.tiering.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.StoreClock;
import io.millrace.model.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Any node may advance the clock to its own estimate, however long ago it saw the last tick.
class StoreTimeTest {

    private static final long TICK_MS = 30_000;
    private static final long HOUR_MS = 3_600_000;

    private long elapsedMs;

    @Test
    void whatANodeStampsAfterItsRestartDoesNotAgeByAnOutageBeforeIt() {
        var running = timeAt(1_000);
        elapsedMs += HOUR_MS;
        var restarted = timeAt(1_000);

        assertTrue(running.nowMs() <= restarted.stampMs(elapsedNs()));
    }

    @Test
    void aNodeThatHasMissedTicksDoesNotStampWithItsOldClock() {
        var time = timeAt(1_000);
        elapsedMs += HOUR_MS;

        assertEquals(1_000 + HOUR_MS, time.stampMs(elapsedNs()));
    }

    @Test
    void timePassesBetweenTicks() {
        var time = timeAt(1_000);
        elapsedMs += 500;

        assertEquals(1_500, time.nowMs());
    }

    private StoreTime timeAt(long committedMs) {
        var clock = new Clock() {
            @Override
            public long monotonicNs() {
                return elapsedNs();
            }

            @Override
            public long wallMs() {
                return elapsedMs;
            }
        };
        var time = new StoreTime(clock, Duration.ofMillis(TICK_MS));
        time.onCommitted(new StoreClock(committedMs, 0, 0));
        return time;
    }

    private long elapsedNs() {
        return TimeUnit.MILLISECONDS.toNanos(elapsedMs);
    }
}
