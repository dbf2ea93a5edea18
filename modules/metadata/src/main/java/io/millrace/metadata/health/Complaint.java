package io.millrace.metadata.health;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Something is wrong between two nodes, and either may be the cause. If only one node can be the cause, it is
/// both witness and subject.
///
/// @param timeMs   how long commits wait for the subject, or how far its clock is ahead; 0 for other symptoms
/// @param othersMs how long commits wait for the other nodes
record Complaint(Symptom symptom, int witness, int subject, long timeMs, long othersMs) {

    /// Causes come before their effects.
    enum Symptom {
        STALLED_DISK,
        SLOW_DISK,
        WRONG_CLOCK,
        FLAPPING,
        STRANDED_NODES,
        ERRATIC_LINKS,
        UNREACHABLE,
        SLOW_FOLLOWER
    }

    Complaint(Symptom symptom, int witness, int subject) {
        this(symptom, witness, subject, 0, 0);
    }

    boolean involves(int node) {
        return witness == node || subject == node;
    }

    boolean isAboutDiskOf(int node) {
        return subject == node && (symptom == Symptom.STALLED_DISK || symptom == Symptom.SLOW_DISK);
    }

    /// The strongest evidence against a node that is involved in one of `all`, as a clause for people.
    static String evidence(int node, List<Complaint> all) {
        var first = all.stream()
                .filter(each -> each.involves(node))
                .min(Comparator.comparing(Complaint::symptom).thenComparing(each -> each.subject != node))
                .orElseThrow();
        boolean isSubject = first.subject == node;
        var peers = names(all.stream()
                .filter(each -> each.symptom == first.symptom && (isSubject ? each.subject : each.witness) == node)
                .map(each -> isSubject ? each.witness : each.subject));
        return switch (first.symptom) {
            case STALLED_DISK -> "its disk does not respond";
            case SLOW_DISK ->
                "commits wait %s ms for its disk, and %s ms for other disks".formatted(first.timeMs, first.othersMs);
            case WRONG_CLOCK -> new ClockSkew(first.timeMs, ClockSkew.MAJORITY).evidence();
            case FLAPPING -> "the controller has lost it twice within a minute";
            case STRANDED_NODES -> "several nodes cannot reach it as their controller";
            case ERRATIC_LINKS -> "its links to the other nodes lose or delay packets";
            case UNREACHABLE -> isSubject ? peers + " cannot reach it" : "it cannot reach " + peers;
            case SLOW_FOLLOWER ->
                isSubject
                        ? "commits on %s wait %s ms for it, and %s ms for other replicas"
                                .formatted(peers, first.timeMs, first.othersMs)
                        : "its commits wait %s ms for %s".formatted(first.timeMs, peers);
        };
    }

    private static String names(Stream<Integer> nodes) {
        var ids = nodes.sorted().toList();
        return switch (ids.size()) {
            case 1 -> "node " + ids.getFirst();
            case 2 -> "nodes %s and %s".formatted(ids.getFirst(), ids.getLast());
            default -> "node %s and %s other nodes".formatted(ids.getFirst(), ids.size() - 1);
        };
    }
}
