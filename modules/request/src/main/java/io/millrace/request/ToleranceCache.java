package io.millrace.request;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.tolerance.FaultTolerance;
import io.millrace.model.tolerance.ToleranceReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the last result of [FaultTolerance], so that polling an unchanged cluster reads no partitions.
/// Thread-safe.
public final class ToleranceCache {

    private record Key(long imageIndex, List<Integer> voters, List<Integer> silentVoters) {}

    private record Entry(Key key, ToleranceReport report) {}

    /// Shared by event loops and file threads, or by the threads that collect metrics. None waits for another.
    private volatile @Nullable Entry last;

    /// See [FaultTolerance#of(ClusterImage, List, List)].
    public ToleranceReport get(ClusterImage image, List<Integer> voters, List<Integer> silentVoters) {
        var key = new Key(image.index(), voters, silentVoters);
        var known = last;
        if (known != null && known.key().equals(key)) return known.report();
        var report = FaultTolerance.of(image, voters, silentVoters).report();
        last = new Entry(key, report);
        return report;
    }
}
