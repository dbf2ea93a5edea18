package io.millrace.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/// The order in which the simulated file threads run their tasks.
class SimFileIoExecutorTest {

    private final SimClock clock = new SimClock();

    @Test
    void eachThreadKeepsItsOrderAndTheSeedInterleavesThem() {
        var orders = new HashSet<String>();
        for (int seed = 0; seed < 200; seed++) {
            var done = new ArrayList<String>();
            var executor = new SimFileIoExecutor(clock, new SplittableRandom(seed));
            for (var name : List.of("a", "b")) {
                executor.runOnCommitThread(() -> done.add("commit " + name));
                executor.runOnSyncThread(() -> done.add("sync " + name));
            }
            executor.runAllDue();
            assertTrue(done.indexOf("commit a") < done.indexOf("commit b"));
            assertTrue(done.indexOf("sync a") < done.indexOf("sync b"));
            orders.add(done.toString());
        }
        assertEquals(6, orders.size());
    }

    @Test
    void delayedTasksWaitForTheClock() {
        var done = new ArrayList<String>();
        var executor = new SimFileIoExecutor(clock, new SplittableRandom(1));
        executor.runLater(100, () -> done.add("later"));
        executor.runAllDue();
        assertEquals(List.of(), done);
        clock.advance(100);
        executor.runAllDue();
        assertEquals(List.of("later"), done);
    }

    @Test
    void exceptionsAreCollectedAndCrashesAreThrown() {
        var executor = new SimFileIoExecutor(clock, new SplittableRandom(1));
        executor.run(() -> {
            throw new IllegalStateException("a defect");
        });
        assertTrue(executor.step());
        assertEquals(1, executor.failures().size());
        executor.run(() -> {
            throw new SimCrash("here");
        });
        assertThrows(SimCrash.class, executor::step);
        assertFalse(executor.isRunning());
    }

    @Test
    void closeRunsSubmittedTasksAndRejectsNewOnes() {
        var done = new ArrayList<String>();
        var executor = new SimFileIoExecutor(clock, new SplittableRandom(1));
        executor.run(() -> executor.runOnCommitThread(() -> executor.runOnSyncThread(() -> done.add("all three"))));
        executor.runOnSyncThreadLater(10, () -> done.add("too late"));
        executor.close();
        clock.advance(100);
        assertFalse(executor.step());
        assertEquals(List.of("all three"), done);
        assertThrows(RejectedExecutionException.class, () -> executor.run(() -> {}));
        assertThrows(RejectedExecutionException.class, () -> executor.runOnCommitThread(() -> {}));
        assertThrows(RejectedExecutionException.class, () -> executor.runOnSyncThread(() -> {}));
    }
}
