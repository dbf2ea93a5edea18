package io.millrace.client.status;

import io.millrace.client.cluster.ClusterProblem;
import io.millrace.client.cluster.ClusterState;
import io.millrace.client.operation.MemoryOperation;
import io.millrace.client.queue.QueueDescription;
import io.millrace.client.storage.StorageStatus;
import io.millrace.model.tolerance.ToleranceReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A cluster at a glance, as far as the user may see it. [StatusSurvey] collects it. What is null is unknown.
///
/// @param problems the causes before their effects
/// @param groups   the consumer groups, the largest lag first
/// @param queues   the longest queue first
/// @param memory   of the nodes that tell it, the fullest first
/// @param gaps     what could not be checked and why, in sentences
public record ClusterStatus(
        ClusterState state,
        List<ClusterProblem> problems,
        @Nullable ToleranceReport tolerance,
        @Nullable Traffic traffic,
        @Nullable List<GroupBacklog> groups,
        @Nullable List<QueueDescription> queues,
        @Nullable StorageStatus storage,
        @Nullable List<MemoryOperation.Usage> memory,
        List<String> gaps) {

    /// How well the nodes and partitions are. Lag is a matter of applications, and does not count.
    public enum Health {
        HEALTHY,
        /// Something needs repair, and all partitions have a leader.
        DEGRADED,
        /// There is no controller, or a partition has no leader.
        UNAVAILABLE,
        /// No problem was found, but the user may not see the disks and the controller, or a node has not said
        /// whether it can use the object store.
        UNKNOWN;

        /// For example `healthy`.
        public String format() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Set<ClusterProblem.Kind> OUTAGES =
            Set.of(ClusterProblem.Kind.NO_CONTROLLER, ClusterProblem.Kind.OFFLINE_PARTITIONS);

    /// These wait for an operator, and nothing is broken.
    private static final Set<ClusterProblem.Kind> MAINTENANCE = Set.of(
            ClusterProblem.Kind.DRAINED_NODE,
            ClusterProblem.Kind.UNFINISHED_UPGRADE,
            ClusterProblem.Kind.NO_ACCESS_CONTROL);

    /// The verdict on the problems, and on the object store.
    public Health health() {
        var kinds = problems.stream().map(ClusterProblem::kind).toList();
        if (kinds.stream().anyMatch(OUTAGES::contains)) return Health.UNAVAILABLE;
        if (!MAINTENANCE.containsAll(kinds) || !storageProblems().isEmpty()) return Health.DEGRADED;
        boolean isChecked = state.quorum().isPresent()
                && storage != null
                && storage.silentNodes().isEmpty();
        return isChecked ? Health.HEALTHY : Health.UNKNOWN;
    }

    /// One sentence for each reason why nodes cannot use the object store.
    public List<String> storageProblems() {
        if (storage == null) return List.of();
        var nodesByProblem = new LinkedHashMap<String, Set<Integer>>();
        for (var node : storage.nodes())
            storage.problem(node)
                    .ifPresent(text -> nodesByProblem
                            .computeIfAbsent(text, _ -> new TreeSet<>())
                            .add(node.node()));
        return nodesByProblem.entrySet().stream()
                .map(each -> "the object store has a problem on %s: %s"
                        .formatted(ClusterProblem.format(each.getValue()), each.getKey()))
                .toList();
    }
}
