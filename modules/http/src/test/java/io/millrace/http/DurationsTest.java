package io.millrace.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.prometheus.metrics.model.snapshots.Labels;
import org.junit.jupiter.api.Test;

class DurationsTest {

    private final DurationHistogram histogram = new DurationHistogram();

    private Durations after(int requests, long durationMs) {
        for (int i = 0; i < requests; i++) histogram.observeNs(durationMs * 1_000_000);
        return Durations.of(histogram.snapshot(Labels.EMPTY));
    }

    @Test
    void theP99ShowsTheSlowRequestsThatTheMeanHides() {
        var before = after(1_000, 20_000);
        after(98, 1);
        var now = after(2, 400);
        assertEquals(0.009, now.meanSince(before), 0.0001);
        assertEquals(0.375, now.quantileSince(before, 0.99), 1e-9, "the middle of the bucket from 250 to 500 ms");
    }

    @Test
    void withoutRequestsNothingIsKnown() {
        var now = after(5, 1);
        assertEquals(Double.NaN, now.quantileSince(now, 0.99));
        assertEquals(Double.NaN, Durations.NONE.quantileSince(Durations.NONE, 0.99));
    }

    @Test
    void theP99EndsAtTheLastBound() {
        assertEquals(30, after(1, 60_000).quantileSince(Durations.NONE, 0.99));
    }
}
