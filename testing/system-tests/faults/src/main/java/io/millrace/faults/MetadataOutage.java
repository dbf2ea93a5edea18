package io.millrace.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Measures for how long metadata could not be changed: from the fault until an existing client has created a
/// topic.
final class MetadataOutage {

    private final ClusterAdmin cluster;
    private final List<Long> durationsNs = new ArrayList<>();

    MetadataOutage(ClusterAdmin cluster) {
        this.cluster = cluster;
    }

    /// Creates a topic, and returns when that is done.
    ///
    /// @param faultNs when the fault was injected
    void measure(long faultNs) throws Exception {
        cluster.create("change-" + durationsNs.size(), 1, Map.of());
        durationsNs.add(System.nanoTime() - faultNs);
    }

    /// A table of the results; empty when there are none.
    List<String> lines() {
        if (durationsNs.isEmpty()) return List.of();
        return List.of(
                "%-29s %6s   %7s %7s %7s".formatted("seconds to create a topic", "rounds", "p50", "p99", "max"),
                "%-29s %6d   %s"
                        .formatted("kill-controller", durationsNs.size(), OutageSummary.formatQuantiles(durationsNs)));
    }
}
