package io.millrace.http;

import io.millrace.http.rest.metrics.SampledMetrics.Sample;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The last samples of a fixed set of series, at a fixed interval. A new sample replaces the oldest one. A value that
/// is not known is NaN. Its owner guards it.
final class SampleRing {

    private final @Nullable Sample[] samples;
    private int next;

    SampleRing(int capacity) {
        samples = new Sample[capacity];
    }

    void add(Sample sample) {
        samples[next] = sample;
        next = (next + 1) % samples.length;
    }

    /// The samples from this time on, the oldest first.
    void forEachSince(long timeMs, Consumer<Sample> visitor) {
        for (int i = 0; i < samples.length; i++) {
            var sample = samples[(next + i) % samples.length];
            if (sample != null && sample.timeMs() >= timeMs) visitor.accept(sample);
        }
    }

    /// The mean of the last `count` samples, with the time of the last one; unknown values are left out.
    Sample mean(int count) {
        Sample last = null;
        float[] sums = {};
        int[] known = {};
        for (int i = 1; i <= Math.min(count, samples.length); i++) {
            var sample = samples[Math.floorMod(next - i, samples.length)];
            if (sample == null) break;
            if (last == null) {
                last = sample;
                sums = new float[sample.values().capacity()];
                known = new int[sums.length];
            }
            for (int series = 0; series < sums.length; series++) {
                float value = sample.values().get(series);
                if (Float.isNaN(value)) continue;
                sums[series] += value;
                known[series]++;
            }
        }
        if (last == null) throw new IllegalStateException("there is no sample yet");
        var means = new float[sums.length];
        Arrays.fill(means, Float.NaN);
        for (int series = 0; series < means.length; series++)
            if (known[series] > 0) means[series] = sums[series] / known[series];
        return new Sample(last.timeMs(), FloatBuffer.wrap(means));
    }
}
