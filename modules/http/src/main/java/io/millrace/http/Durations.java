package io.millrace.http;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;

/// A [DurationHistogram] at one time. Two of them give the durations in between, in seconds; NaN if there were
/// none.
record Durations(ClassicHistogramBuckets buckets, double sumSeconds) {

    static final Durations NONE = new Durations(ClassicHistogramBuckets.EMPTY, 0);

    static Durations of(HistogramDataPointSnapshot snapshot) {
        return new Durations(snapshot.getClassicBuckets(), snapshot.getSum());
    }

    double meanSince(Durations before) {
        long count = countSince(before);
        return count > 0 ? (sumSeconds - before.sumSeconds) / (double) count : Double.NaN;
    }

    /// Interpolates within a bucket, as Prometheus does. Beyond the last bound, it is that bound.
    double quantileSince(Durations before, double quantile) {
        double rank = quantile * (double) countSince(before);
        double lower = 0;
        for (int i = 0; i < buckets.size(); i++) {
            double count = (double) countSince(before, i);
            double upper = buckets.getUpperBound(i);
            if (count > 0 && rank <= count)
                return Double.isInfinite(upper) ? lower : lower + (upper - lower) * rank / count;
            rank -= count;
            lower = upper;
        }
        return Double.NaN;
    }

    private long countSince(Durations before) {
        long count = 0;
        for (int i = 0; i < buckets.size(); i++) count += countSince(before, i);
        return count;
    }

    private long countSince(Durations before, int bucket) {
        return buckets.getCount(bucket) - (bucket < before.buckets.size() ? before.buckets.getCount(bucket) : 0);
    }
}
