package io.millrace.metadata.health;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Decides which nodes should be demoted: those that have been [Outliers] for a while, and those on probation.
/// Every node runs a planner, so a new controller need not start observing anew. Mutable; times are monotonic.
///
/// Invariant: the nodes of a plan are a minority.
public final class DemotionPlanner {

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
                .removeIf(id ->
                        nowMs - outlierSinceMs.computeIfAbsent(id, _ -> nowMs) < confirmationMs(id, complaints, nowMs));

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
    private long confirmationMs(int node, List<Complaint> complaints, long nowMs) {
        boolean isDoubtful = erratic.areEverywhere(nowMs)
                && complaints.stream().noneMatch(complaint -> complaint.isAboutDiskOf(node));
        return confirmationMs + (isDoubtful ? ErraticLinks.LASTING_MS : 0);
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
