package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("stops all threads for garbage collections")
final class IterationMeterTest {

    private final LongestActivity activity = new LongestActivity();

    /// Measures one iteration that does this.
    private MeasuredIteration measure(String name, Runnable work) {
        long startNs = System.nanoTime();
        var meter = new IterationMeter(0, startNs);
        var times = new ThreadTimes();
        times.onIterationStart(startNs);
        activity.start(name, startNs);
        work.run();
        long endNs = System.nanoTime();
        meter.onEnd(startNs, endNs, activity, times);
        return meter.longest(endNs);
    }

    @Test
    void garbageCollectionsAreNotCountedAsWork() {
        var measured = measure("garbage", () -> {
            for (int i = 0; i < 2; i++) System.gc();
        });
        assertTrue(measured.collectionMs() > 0, measured::toString);
        assertTrue(measured.cpuNs() <= measured.durationNs(), measured::toString);
        assertTrue(measured.collectionMs() <= TimeUnit.NANOSECONDS.toMillis(measured.durationNs()) + 1);
        assertEquals("garbage", measured.activity());
    }

    @Test
    void anIterationKeepsNoReferenceToItsTasks() {
        measure("task", () -> {});
        assertEquals("nothing", activity.name());
    }
}
