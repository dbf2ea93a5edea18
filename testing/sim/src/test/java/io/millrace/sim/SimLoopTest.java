package io.millrace.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// The order of tasks in the simulated event loop.
class SimLoopTest {

    private final SimClock clock = new SimClock();
    private final SimLoop loop = new SimLoop(clock);
    private final List<String> done = new ArrayList<>();

    @Test
    void anIterationRunsOneTaskAndItsEndOfIterationTasks() {
        loop.execute(() -> {
            loop.atIterationEnd(() -> done.add("end of one"));
            done.add("one, here " + loop.inEventLoop());
        });
        loop.execute(() -> done.add("two"));
        assertTrue(loop.step());
        assertEquals(List.of("one, here true", "end of one"), done);
        assertFalse(loop.inEventLoop());
        assertTrue(loop.step());
        assertFalse(loop.step());
        assertEquals("two", done.getLast());
        assertThrows(IllegalStateException.class, () -> loop.atIterationEnd(() -> {}));
    }

    @Test
    void scheduledTasksWaitForTheClockUnlessCancelled() {
        loop.schedule(TimeUnit.MILLISECONDS.toNanos(10), () -> done.add("later"));
        var cancelled = loop.schedule(TimeUnit.MILLISECONDS.toNanos(10), () -> done.add("never"));
        assertFalse(loop.step());
        cancelled.cancel();
        clock.advance(10);
        while (loop.step()) {}
        assertEquals(List.of("later"), done);
    }

    @Test
    void anExceptionEndsOneTaskAndACrashEndsTheLoop() {
        loop.runIteration(() -> {
            loop.atIterationEnd(() -> done.add("end"));
            throw new IllegalStateException("a defect");
        });
        assertEquals(1, loop.failures().size());
        assertEquals(List.of("end"), done);
        loop.execute(() -> {
            throw new SimCrash("here");
        });
        assertThrows(SimCrash.class, loop::step);
        assertFalse(loop.inEventLoop());
    }

    @Test
    void closingRunsQueuedTasksAndRejectsNewOnes() {
        loop.execute(() -> done.add("last"));
        loop.schedule(0, () -> done.add("never"));
        loop.close();
        assertEquals(List.of("last"), done);
        assertThrows(RejectedExecutionException.class, () -> loop.execute(() -> {}));
    }
}
