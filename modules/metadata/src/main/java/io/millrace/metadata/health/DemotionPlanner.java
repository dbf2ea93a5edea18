package io.millrace.metadata.health;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides which nodes should be demoted: those that have been [Outliers] for a while, and those on probation.
/// Every node runs a planner, so a new controller need not start observing anew. Mutable; times are monotonic.
///
/// Invariant: the nodes of a plan are a minority.
public final class DemotionPlanner {

    /// For so much longer, a doubtful complaint has to last if no third node confirms it.
    private static final long SINGLE_WITNESS_MS = 10_000;

    private final Observations observations;
    private final long confirmationMs;
    private final ErraticLinks erratic = new ErraticLinks();
    private final Map<Integer, Long> outlierSinceMs = new TreeMap<>();

    /// Of the demoted nodes.
    private final Map<Integer, Long> healthySinceMs = new TreeMap<>();

    /// @param confirmation for how long a node must be an outlier. Reports of one event do not arrive together
    public DemotionPlanner(Observations observations, Duration confirmation) {
        this.observations = observations;
        this.confirmationMs = confirmation.toMillis();
    }

    /// The evidence against each node that should be demoted now, by node id. Call this several times a second.
    ///
    /// @param probation of a first demotion
    public SortedMap<Integer, String> plan(ClusterImage image, int controller, Duration probation, long nowMs) {
        observations.onImage(image, nowMs);
        var reports = observations.reports(nowMs);
        var complaints = new ArrayList<>(observations.complaints(reports, controller, nowMs));
        erratic.update(reports, nowMs);
        complaints.addAll(erratic.complaints(nowMs));
        var plan = Outliers.find(image, controller, complaints, erratic);
        outlierSinceMs.keySet().retainAll(plan.keySet());
        plan.keySet()
                .removeIf(id -> nowMs - outlierSinceMs.computeIfAbsent(id, _ -> nowMs)
                        < confirmationMs(id, complaints, reports, nowMs));
        // a clock is not right just because the majority against it has lost a node
        observations.clockSkews(nowMs).forEach((id, skew) -> {
            if (skew.isSevere()) healthySinceMs.remove(id);
        });

        healthySinceMs
                .keySet()
                .removeIf(id -> image.node(id).filter(Node::isDemoted).isEmpty()
                        || !reports.containsKey(id)
                        || erratic.pointTo(id)
                        || complaints.stream().anyMatch(complaint -> complaint.involves(id)));
        addNodesOnProbation(plan, image, probation, nowMs);

        // without an active broker, no topic could be created
        if (image.brokers().stream().noneMatch(node -> node.isActive() && !plan.containsKey(node.id())))
            plan.keySet().removeIf(id -> image.node(id).orElseThrow().roles().isBroker());
        return plan;
    }

    /// In an overloaded cluster, one node after the other seems hard to reach for a few seconds.
    private long confirmationMs(int node, List<Complaint> complaints, Map<Integer, HealthReport> reports, long nowMs) {
        if (hasOneDoubtfulWitness(node, complaints, reports)) return confirmationMs + SINGLE_WITNESS_MS;
        boolean isDoubtful = erratic.areEverywhere(nowMs)
                && complaints.stream().noneMatch(complaint -> complaint.isAboutDiskOf(node));
        return confirmationMs + (isDoubtful ? ErraticLinks.LASTING_MS : 0);
    }

    /// Whether all complaints about the node concern its link to one other node, and load may explain them: a
    /// machine is busy, or the link is only slow while one of its ends has just started.
    private boolean hasOneDoubtfulWitness(int node, List<Complaint> complaints, Map<Integer, HealthReport> reports) {
        var ends = new TreeSet<Integer>();
        boolean isOnlySlow = true;
        for (var complaint : complaints) {
            if (!complaint.involves(node)) continue;
            if (complaint.witness() == complaint.subject()) return false;
            ends.addAll(List.of(complaint.witness(), complaint.subject()));
            isOnlySlow &= complaint.symptom() == Complaint.Symptom.SLOW_FOLLOWER;
        }
        if (ends.size() > 2) return false;
        boolean isCold = ends.stream()
                .anyMatch(id -> Objects.requireNonNull(reports.get(id)).phase() == HealthReport.Phase.COLD);
        return (isCold && isOnlySlow) || reports.values().stream().anyMatch(HealthReport::isBusy);
    }

    /// Whether the node seemed to lose packets at the last plan.
    public boolean isErratic(int node, long nowMs) {
        return !erratic.areEverywhere(nowMs) && erratic.isConfirmed(node, nowMs - confirmationMs);
    }

    /// A probation ends early if a node that is sick now needs its place in the minority.
    private void addNodesOnProbation(Map<Integer, String> plan, ClusterImage image, Duration probation, long nowMs) {
        var demoted = image.nodes().stream()
                .filter(Node::isDemoted)
                .sorted(Comparator.comparing((Node node) -> !outlierSinceMs.containsKey(node.id()))
                        .thenComparingInt(Node::id))
                .toList();
        for (var node : demoted) {
            long healthyMs = nowMs - healthySinceMs.computeIfAbsent(node.id(), _ -> nowMs);
            if (healthyMs < node.demotion().probation(probation).toMillis()
                    && Outliers.isMinority(image, other -> other.id() == node.id() || plan.containsKey(other.id())))
                plan.putIfAbsent(node.id(), node.demotion().evidence());
        }
    }
}
