package io.millrace.metadata.health;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Finds the node that loses packets, by the links over which probes are often late. Such a node causes other
/// [Complaint]s only now and then, and about any of its links. Mutable; times are monotonic.
final class ErraticLinks {

    /// A single interruption makes links erratic for less time than this.
    static final long LASTING_MS = 5_000;

    /// On overloaded machines, single links are on time now and then.
    private static final long OVERLOAD_MEMORY_MS = 3_000;

    private static final int NONE = -1;

    /// The end of several erratic links, and of more than two thirds of them.
    private int suspect = NONE;

    private long sinceMs;
    private long overloadedUntilMs = Long.MIN_VALUE;
    private boolean isConfirmed;

    /// @param reports by node id
    void update(Map<Integer, HealthReport> reports, long nowMs) {
        var links = new HashSet<List<Integer>>();
        reports.forEach((node, report) ->
                report.erratic().forEach(peer -> links.add(List.of(Math.min(node, peer), Math.max(node, peer)))));
        var linkCounts = links.stream()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(node -> node, Collectors.counting()));
        int nodeCount = Math.max(reports.size(), linkCounts.size());
        long affected = linkCounts.values().stream()
                .filter(count -> count > 1 && 2 * count >= nodeCount)
                .count();
        if (2 * affected > nodeCount) overloadedUntilMs = nowMs + OVERLOAD_MEMORY_MS;
        int next = linkCounts.entrySet().stream()
                .filter(count -> count.getValue() >= 2 && 3 * count.getValue() > 2L * links.size())
                .mapToInt(Map.Entry::getKey)
                .min()
                .orElse(NONE);
        if (next != suspect) sinceMs = nowMs;
        suspect = next;
        var own = reports.get(suspect);
        isConfirmed = own != null
                && own.phase() == HealthReport.Phase.WARM
                && own.erratic().size() >= 2
                && reports.size() >= 2;
    }

    /// Whether most nodes have mostly erratic links: the machines or the whole network are overloaded.
    boolean areEverywhere(long nowMs) {
        return nowMs < overloadedUntilMs;
    }

    boolean pointTo(int node) {
        return node == suspect;
    }

    /// Whether the node has been the suspect since this time. A busy node answers late too, so the suspect's own probes
    /// must be late as well, unlike those of a witness.
    boolean isConfirmed(int node, long timeMs) {
        return node == suspect && isConfirmed && sinceMs <= timeMs;
    }

    /// Erratic links count by themselves if they last.
    List<Complaint> complaints(long nowMs) {
        return isConfirmed(suspect, nowMs - LASTING_MS)
                ? List.of(new Complaint(Complaint.Symptom.ERRATIC_LINKS, suspect, suspect))
                : List.of();
    }
}
