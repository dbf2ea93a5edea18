package io.millrace.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.http.rest.metrics.SampledMetrics.Sample;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SampleRingTest {

    private final SampleRing ring = new SampleRing(3);

    private static Sample sample(long timeMs, float... values) {
        return new Sample(timeMs, FloatBuffer.wrap(values));
    }

    private List<Long> timesSince(long timeMs) {
        var times = new ArrayList<Long>();
        ring.forEachSince(timeMs, sample -> times.add(sample.timeMs()));
        return times;
    }

    @Test
    void aNewSampleReplacesTheOldest() {
        for (int i = 1; i <= 5; i++) ring.add(sample(i, i));
        assertEquals(List.of(3L, 4L, 5L), timesSince(0));
        assertEquals(List.of(5L), timesSince(5));
    }

    @Test
    void theMeanLeavesOutWhatIsNotKnown() {
        ring.add(sample(1, 100, 1, Float.NaN));
        ring.add(sample(2, 2, Float.NaN, Float.NaN));
        ring.add(sample(3, 4, 5, Float.NaN));
        var mean = ring.mean(2);
        assertEquals(3, mean.timeMs());
        assertArrayEquals(new float[] {3, 5, Float.NaN}, mean.values().array());
    }
}
