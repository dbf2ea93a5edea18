package io.millrace.metadata.controller;

import io.millrace.metadata.image.Node;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// Chooses the voters that a set of nodes should have. The choice does not depend on who votes now, so the same
/// nodes get the same voters in whatever order they have joined, failed and returned.
///
/// Invariant: if the nodes are in three or more racks, no rack has a majority of [VoterCount#forRacks] voters.
final class TargetVoters {

    private TargetVoters() {}

    /// Among equal nodes the lowest id wins. New nodes have the highest ids, so they take no vote without a
    /// reason.
    ///
    /// @param nodes        the nodes that can vote
    /// @param isLastResort nodes that are chosen only if there are too few others
    static List<Node> among(Collection<Node> nodes, int count, Predicate<Node> isLastResort) {
        var remaining = new ArrayList<>(nodes);
        var voters = new ArrayList<Node>();
        var preference = Comparator.<Node, Boolean>comparing(isLastResort::test)
                .thenComparing(node -> countInRack(voters, node.rack()) >= count / 2)
                .thenComparing(node -> node.roles().isBroker())
                .thenComparingLong(node -> countInRack(voters, node.rack()))
                .thenComparingInt(Node::id);
        while (voters.size() < count) {
            voters.add(Collections.min(remaining, preference));
            remaining.remove(voters.getLast());
        }
        return voters;
    }

    private static long countInRack(Collection<Node> nodes, String rack) {
        return nodes.stream().filter(node -> node.rack().equals(rack)).count();
    }
}
