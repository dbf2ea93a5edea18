package io.millrace.quorum.balance;

import io.millrace.model.metrics.Metrics;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeSet;

/// Exports the disk quotas and their use, by topic prefix. Changed on the quorum loop, read on any thread.
final class DiskQuotaMetrics {

    private static final String LIMIT = "millrace_disk_quota_bytes";
    private static final String USED = "millrace_disk_quota_used_bytes";
    private static final String SCOPE = " Exported by the controller, for the first 1,000 prefixes.";
    private static final int MAX_PREFIXES = 1_000;

    private final Metrics metrics;
    private final TreeSet<String> exported = new TreeSet<>();
    private volatile SortedMap<String, Long> limits = Collections.emptySortedMap();
    private volatile SortedMap<String, Long> used = Collections.emptySortedMap();

    DiskQuotaMetrics(Metrics metrics) {
        this.metrics = metrics;
    }

    /// Exports these values from now on; the maps must not change any more.
    ///
    /// @param newLimits bytes by topic prefix
    /// @param newUsed   bytes by topic prefix
    void show(SortedMap<String, Long> newLimits, SortedMap<String, Long> newUsed) {
        limits = newLimits;
        used = newUsed;
        for (var prefix : List.copyOf(exported)) if (!newLimits.containsKey(prefix)) remove(prefix);
        for (var prefix : newLimits.keySet()) {
            if (exported.size() >= MAX_PREFIXES) return;
            if (exported.add(prefix)) register(prefix);
        }
    }

    private void register(String prefix) {
        metrics.gauge(
                LIMIT,
                "The disk quota of the topics that begin with the prefix." + SCOPE,
                () -> limits.getOrDefault(prefix, 0L),
                "prefix",
                prefix);
        metrics.gauge(
                USED,
                "What these topics take on disk, each partition counted once." + SCOPE,
                () -> used.getOrDefault(prefix, 0L),
                "prefix",
                prefix);
    }

    private void remove(String prefix) {
        exported.remove(prefix);
        metrics.remove(LIMIT, "prefix", prefix);
        metrics.remove(USED, "prefix", prefix);
    }
}
