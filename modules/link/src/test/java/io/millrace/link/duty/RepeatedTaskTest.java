package io.millrace.link.duty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Promise;
import io.millrace.request.ManualClock;
import io.millrace.request.ManualLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepeatedTaskTest {

    private final ManualClock clock = new ManualClock();
    private final ManualLoop loop = new ManualLoop(0, clock);
    private final List<Promise<Duration>> runs = new ArrayList<>();
    private final RepeatedTask task = new RepeatedTask(loop, () -> {
        runs.add(new Promise<>());
        return runs.getLast();
    });

    private int runsAfter(long ms) {
        clock.advance(ms);
        loop.runTurn();
        return runs.size();
    }

    @Test
    void aWakeUpDuringARunSkipsOnlyTheNextPause() {
        assertEquals(1, runsAfter(0));
        task.wakeUp();
        assertEquals(1, runsAfter(0));

        runs.getLast().complete(Duration.ofMillis(100));
        assertEquals(2, runsAfter(0));

        runs.getLast().complete(Duration.ofMillis(100));
        assertEquals(2, runsAfter(99));
        assertEquals(3, runsAfter(1));
    }

    @Test
    void aTaskThatIsStoppedDuringARunDoesNotRunAgain() {
        assertEquals(1, runsAfter(0));
        task.stop();
        runs.getLast().complete(Duration.ZERO);
        task.wakeUp();

        assertEquals(1, runsAfter(1));
    }
}
