package io.millrace.metadata.health;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The latest report of each node, and when nodes were fenced. Mutable; times are monotonic.
public final class Observations {

    private static final long MAX_REPORT_AGE_MS = 1_000;

    /// After a node was paused or cut off, its connections recover one by one. So for this long, what it says about
    /// other nodes does not count.
    private static final long RECOVERY_MS = 3_000;

    /// In a large cluster, nodes that are no voters hear each other only every few seconds.
    private static final long MAX_CLOCK_AGE_MS = 30_000;

    private static final long FLAPPING_PERIOD_MS = 60_000;

    /// @param sinceMs since when the reports of the node have arrived without a gap
    private record Received(HealthReport report, long atMs, long sinceMs) {
        boolean isCurrent(long nowMs) {
            return nowMs - atMs <= MAX_REPORT_AGE_MS;
        }
    }

    /// The latest time for which a process was fenced after it had served.
    ///
    /// @param untilMs    when it was last seen fenced
    /// @param isRepeated whether it began soon after another absence
    private record Absence(long untilMs, boolean isRepeated) {}

    private final Map<Integer, Received> received = new TreeMap<>();
    private final Map<Integer, Absence> absences = new TreeMap<>();
    private ClusterImage image = ClusterImage.EMPTY;

    public void onReport(int node, HealthReport report, long nowMs) {
        var last = received.get(node);
        received.put(node, new Received(report, nowMs, last != null && last.isCurrent(nowMs) ? last.sinceMs() : nowMs));
    }

    /// Empty if the node has not reported lately.
    public Optional<HealthReport> report(int node, long nowMs) {
        return Optional.ofNullable(received.get(node))
                .filter(last -> last.isCurrent(nowMs))
                .map(Received::report);
    }

    /// Whether a report of the node has arrived in the last few seconds.
    public boolean isHeard(int node, long nowMs) {
        var last = received.get(node);
        return last != null && nowMs - last.atMs() <= RECOVERY_MS;
    }

    /// Whether several nodes have just said that they have no quorum, and cannot reach `controller`.
    public boolean isUnreachableController(int controller, long nowMs) {
        return received.values().stream()
                        .filter(last -> last.isCurrent(nowMs) && last.report().hasLostController(controller))
                        .count()
                > 1;
    }

    /// Whether most of these nodes have just said that they have no quorum, and cannot reach `controller`.
    public boolean haveMostLost(List<Integer> nodes, int controller, long nowMs) {
        long witnesses = nodes.stream()
                .flatMap(node -> report(node, nowMs).stream())
                .filter(report -> report.hasLostController(controller))
                .count();
        return witnesses > nodes.size() / 2;
    }

    /// See [HealthReport#stranded].
    public List<Integer> strandedNodes(int self, int controller, long nowMs) {
        return received.keySet().stream()
                .filter(id -> image.node(id).filter(Node::isFenced).isPresent())
                .filter(id -> report(id, nowMs)
                        .filter(report -> report.hasLostController(controller)
                                && !report.unreachable().contains(self))
                        .isPresent())
                .toList();
    }

    /// The nodes that are not fenced and whose clocks differ from others, by node id.
    public SortedMap<Integer, ClockSkew> clockSkews(long nowMs) {
        var running = image.nodes().stream().filter(node -> !node.isFenced()).toList();
        var clocksMs = new TreeMap<Integer, Long>();
        for (var node : running) {
            var last = received.get(node.id());
            if (last == null || nowMs - last.atMs() > MAX_CLOCK_AGE_MS) continue;
            var wallMs = last.report().wallMs();
            if (wallMs != null) clocksMs.put(node.id(), wallMs + nowMs - last.atMs());
        }
        return ClockSkew.find(clocksMs, running.size());
    }

    /// Call this regularly, also if the image is the same.
    void onImage(ClusterImage next, long nowMs) {
        for (var before : image.nodes()) {
            var node = next.node(before.id()).orElse(null);
            var last = absences.get(before.id());
            if (node == null || !node.incarnation().equals(before.incarnation())) {
                absences.remove(before.id());
                received.remove(before.id());
            } else if (node.isFenced() && !before.isFenced()) {
                absences.put(
                        node.id(), new Absence(nowMs, last != null && nowMs - last.untilMs() < FLAPPING_PERIOD_MS));
            } else if (node.isFenced() && last != null) {
                absences.put(node.id(), new Absence(nowMs, last.isRepeated()));
            }
        }
        image = next;
    }

    /// The current reports of the nodes that serve, by node id.
    SortedMap<Integer, HealthReport> reports(long nowMs) {
        var reports = new TreeMap<Integer, HealthReport>();
        for (var node : image.nodes())
            report(node.id(), nowMs)
                    .filter(report -> !node.isFenced() && report.phase() != HealthReport.Phase.NOT_SERVING)
                    .ifPresent(report -> reports.put(node.id(), report));
        return reports;
    }

    /// @param reports from [#reports]
    List<Complaint> complaints(SortedMap<Integer, HealthReport> reports, int controller, long nowMs) {
        var complaints = new ArrayList<>(Complaints.aboutController(controller, reports));
        for (int node : reports.keySet()) {
            var absence = Optional.ofNullable(absences.get(node)).filter(last -> nowMs - last.untilMs() < RECOVERY_MS);
            if (absence.filter(Absence::isRepeated).isPresent())
                complaints.add(new Complaint(Complaint.Symptom.FLAPPING, node, node));
            boolean hasRecovered = absence.isEmpty()
                    && nowMs - Objects.requireNonNull(received.get(node)).sinceMs() >= RECOVERY_MS;
            for (var complaint : Complaints.of(node, reports))
                if (hasRecovered || complaint.subject() == node) complaints.add(complaint);
        }
        clockSkews(nowMs).forEach((node, skew) -> {
            if (skew.isSevere() && skew.reference() == ClockSkew.MAJORITY && reports.containsKey(node))
                complaints.add(new Complaint(Complaint.Symptom.WRONG_CLOCK, node, node, skew.aheadMs(), 0));
        });
        return complaints;
    }
}
