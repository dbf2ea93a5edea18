package io.millrace.replica.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimerTableTest {

    private final ManualLoop loop = new ManualLoop();
    private final List<String> expired = new ArrayList<>();
    private final TimerTable<String> timers =
            new TimerTable<>(loop, loop, (key, command) -> expired.add(key + ":" + command));

    @Test
    void aTimerFiresOnceAtItsDeadline() {
        timers.set("a", 10, "wake");
        loop.advanceTime(9);
        assertEquals(List.of(), expired);
        loop.advanceTime(1);
        loop.advanceTime(100);
        assertEquals(List.of("a:wake"), expired);
        assertEquals(0, timers.size());
    }

    @Test
    void aTimerThatIsResetOftenNeedsOneLoopTimerPerPeriod() {
        timers.set("a", 1_000, "first");
        for (int i = 0; i < 10_000; i++) {
            loop.advanceTime(1);
            timers.set("a", 1_000, "last");
        }
        assertEquals(List.of(), expired);
        assertEquals(11, loop.timersSet);
        loop.advanceTime(999);
        assertEquals(List.of(), expired);
        loop.advanceTime(1);
        assertEquals(List.of("a:last"), expired);
    }

    @Test
    void aTimerMayBeSetToAnEarlierTime() {
        timers.set("a", 1_000, "late");
        timers.set("a", 10, "soon");
        loop.advanceTime(10);
        assertEquals(List.of("a:soon"), expired);
        loop.advanceTime(2_000);
        assertEquals(1, expired.size());
    }

    @Test
    void aCancelledTimerDoesNotFire() {
        timers.set("a", 10, "no");
        timers.set("b", 10, "yes");
        timers.cancel("a");
        timers.cancel("unknown");
        loop.advanceTime(10);
        assertEquals(List.of("b:yes"), expired);
        timers.set("c", 10, "no");
        timers.clear();
        loop.advanceTime(10);
        assertEquals(1, expired.size());
    }
}
