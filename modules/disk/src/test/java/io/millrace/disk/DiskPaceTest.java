package io.millrace.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Comparator;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each step takes a millisecond.
class DiskPaceTest {
    private record Timer(long dueMs, Runnable task) {}

    private final TestClock clock = new TestClock();
    private final long startMs = clock.wallMs();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueMs));
    private final ManualFileIoExecutor executor = new ManualFileIoExecutor() {
        @Override
        public void runOnSyncThreadLater(long delayMs, Runnable task) {
            timers.add(new Timer(clock.wallMs() + delayMs, task));
        }
    };
    private boolean hasCommits = true;
    private final DiskPace pace = new DiskPace(clock, executor, () -> hasCommits);

    private void start(int steps, double urgency) {
        pace.start("test", new DiskPace.Work() {
            private int done;

            @Override
            public boolean step() {
                clock.advance(1);
                return ++done < steps;
            }

            @Override
            public double urgency() {
                return urgency;
            }
        });
    }

    private double runAllMs() {
        executor.runCommitsAndSyncs();
        for (var timer = timers.poll(); timer != null; timer = timers.poll()) {
            clock.advance(Math.max(0, timer.dueMs() - clock.wallMs()));
            timer.task().run();
            executor.runCommitsAndSyncs();
        }
        return (double) (clock.wallMs() - startMs);
    }

    @ParameterizedTest
    @CsvSource({"true, 0, 400", "true, 0.5, 250", "true, 1, 100", "false, 0, 100"})
    void pausesDependOnCommitsAndUrgency(boolean isCommitting, double urgency, int expectedMs) {
        hasCommits = isCommitting;
        start(100, urgency);
        assertEquals(expectedMs, runAllMs(), 5);
    }

    @Test
    void allWorkSharesOnePace() {
        for (int i = 0; i < 3; i++) start(100, 0);
        assertEquals(1_200, runAllMs(), 15);
    }

    @Test
    void flushesThatHaveWaitedLongFollowWithoutPauses() {
        for (int i = 0; i < 100; i++) pace.flush(() -> clock.advance(1));
        clock.advance(10_000);
        assertEquals(10_100, runAllMs());
    }

    @Test
    void aFlushThatThrowsDoesNotEndTheOthers() {
        pace.flush(() -> {
            throw new IllegalStateException("a bug");
        });
        pace.flush(() -> clock.advance(1));
        assertThrows(IllegalStateException.class, this::runAllMs);
        assertEquals(1, runAllMs());
    }
}
