package io.millrace.metadata.health;

import io.millrace.metadata.health.Complaint.Symptom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/// Finds the [Complaint]s in the reports of the nodes. A wait counts if it is long, and far longer than the same
/// wait for most other nodes.
final class Complaints {

    private static final long MIN_WAIT_MS = 150;
    private static final long MIN_COLD_WAIT_MS = 1_000;
    private static final int MIN_RATIO = 4;

    /// A follower in another region is not sick. A longer round trip is not explained by distance.
    private static final long MAX_ROUND_TRIP_MS = 120;

    private Complaints() {}

    /// @param reports by node id. Nodes without a report are left to the session timeout
    static List<Complaint> of(int witness, SortedMap<Integer, HealthReport> reports) {
        var report = Objects.requireNonNull(reports.get(witness));
        var complaints = new ArrayList<Complaint>();
        aboutDisk(witness, report, reports).ifPresent(complaints::add);
        for (int node : report.unreachable())
            if (reports.containsKey(node)) complaints.add(new Complaint(Symptom.UNREACHABLE, witness, node));
        report.followers().forEach((node, follower) -> {
            var subject = reports.get(node);
            long waitMs = follower.commits().lowMs();
            if (subject == null || waitMs < minWaitMs(subject.phase(), follower)) return;
            otherReplicasMs(report, node)
                    .filter(othersMs -> waitMs >= MIN_RATIO * othersMs)
                    .ifPresent(othersMs ->
                            complaints.add(new Complaint(Symptom.SLOW_FOLLOWER, witness, node, waitMs, othersMs)));
        });
        return complaints;
    }

    /// A controller hears nothing of the nodes that it has lost, and fences them. If they are several, and reach other
    /// nodes, the controller is the likely cause.
    static List<Complaint> aboutController(int controller, Map<Integer, HealthReport> reports) {
        boolean strandsNodes = reports.containsKey(controller)
                && reports.values().stream()
                        .anyMatch(report -> report.stranded().size() > 1);
        return strandsNodes ? List.of(new Complaint(Symptom.STRANDED_NODES, controller, controller)) : List.of();
    }

    /// While the other disks are idle, they may be as slow. So then only a stalled disk counts.
    private static Optional<Complaint> aboutDisk(int node, HealthReport report, Map<Integer, HealthReport> reports) {
        var disk = report.disk();
        if (disk == null || disk.lowMs() < MIN_WAIT_MS) return Optional.empty();
        var othersMs = medianMs(without(node, reports).flatMap(other -> Stream.ofNullable(other.disk())));
        if (disk.lowMs() < MIN_RATIO * othersMs.orElse(0L)) return Optional.empty();
        if (report.isDiskStalled()) return Optional.of(new Complaint(Symptom.STALLED_DISK, node, node));
        return othersMs.map(ms -> new Complaint(Symptom.SLOW_DISK, node, node, disk.lowMs(), ms));
    }

    private static long minWaitMs(HealthReport.Phase phase, HealthReport.Follower follower) {
        if (phase == HealthReport.Phase.COLD) return MIN_COLD_WAIT_MS;
        return Math.max(MIN_WAIT_MS, MIN_RATIO * Math.min(follower.roundTripMs(), MAX_ROUND_TRIP_MS));
    }

    /// How long the commits of a leader would take without `node`; empty if it has no other follower to compare.
    private static Optional<Long> otherReplicasMs(HealthReport leader, int node) {
        long ownMs = leader.disk() == null ? 0 : leader.disk().highMs();
        return medianMs(without(node, leader.followers()).map(HealthReport.Follower::commits))
                .map(followersMs -> Math.max(ownMs, followersMs));
    }

    private static <T> Stream<T> without(int node, Map<Integer, T> byNode) {
        return byNode.entrySet().stream().filter(each -> each.getKey() != node).map(Map.Entry::getValue);
    }

    /// Of two values, the higher.
    private static Optional<Long> medianMs(Stream<WaitRange> ranges) {
        var sorted = ranges.map(WaitRange::highMs).sorted().toList();
        return sorted.stream().skip(sorted.size() / 2).findFirst();
    }
}
