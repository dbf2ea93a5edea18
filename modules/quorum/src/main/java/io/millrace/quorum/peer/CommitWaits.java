package io.millrace.quorum.peer;

import io.millrace.metadata.health.HealthReport;
import io.millrace.metadata.health.WaitRange;
import io.millrace.metadata.health.WaitWindow;
import io.millrace.model.LongestWaits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How long the commits of this node wait for its disks and for each follower. A follower is judged by its median
/// partition: a single replica that is stuck only leaves its ISR. Runs on the quorum loop.
public final class CommitWaits {

    private final WaitWindow disk = new WaitWindow();
    private final Map<Integer, WaitWindow> followers = new TreeMap<>();

    /// What the event loops have measured since the last sample, by follower.
    private final Map<Integer, List<Long>> partitionWaitsMs = new TreeMap<>();

    public void add(Map<Integer, List<Long>> waitsMs) {
        waitsMs.forEach((node, waits) ->
                partitionWaitsMs.computeIfAbsent(node, _ -> new ArrayList<>()).addAll(waits));
    }

    public void sample(LongestWaits diskWaits, long nowMs) {
        diskWaits.sampleMs().ifPresent(waitMs -> disk.add(waitMs, nowMs));
        partitionWaitsMs.forEach((node, waits) -> {
            Collections.sort(waits);
            followers.computeIfAbsent(node, _ -> new WaitWindow()).add(waits.get(waits.size() / 2), nowMs);
        });
        partitionWaitsMs.clear();
    }

    public @Nullable WaitRange disk(long nowMs) {
        return disk.range(nowMs);
    }

    public SortedMap<Integer, HealthReport.Follower> followers(PeerProbes probes, long nowMs) {
        var recent = new TreeMap<Integer, HealthReport.Follower>();
        followers.forEach((node, window) -> {
            var range = window.range(nowMs);
            if (range != null) recent.put(node, new HealthReport.Follower(range, probes.roundTripMs(node)));
        });
        return recent;
    }
}
