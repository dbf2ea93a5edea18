package io.millrace.metadata.controller;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.model.VoterCount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Selects the voters of the metadata quorum: as many as [VoterCount] says, except for the moment in which a
/// single voter hands over to another node.
public final class VoterSelection {

    /// The fewest voters of which one may fail.
    static final int MIN_REDUNDANT_VOTERS = 3;

    private VoterSelection() {}

    /// The target voters, sorted. Current voters stay while they are registered and not too many. New ones are
    /// active nodes, preferably from other racks. Nodes that are being emptied leave, except the leader: it first
    /// has to hand over to another voter. An emptied voter also stays while the nodes that could replace it are
    /// down, if the metadata would otherwise depend on one disk. A voter that has become a broker leaves in the
    /// same way. Dedicated controllers are chosen before combined nodes.
    ///
    /// @param current the current voters
    /// @param leader  the leader of the metadata log; always in the result
    public static List<Integer> select(ClusterImage image, List<Integer> current, int leader) {
        if (!isCandidate(image, leader)) return withSuccessor(image, current, leader);
        int targetCount = VoterCount.forNodes((int) image.nodes().stream()
                .filter(node -> isCandidate(image, node.id()))
                .count());
        var voters = new ArrayList<>(List.of(leader));
        voters.addAll(unfencedFirst(image, current, id -> id != leader && isCandidate(image, id)));
        var candidate = nextCandidate(image, voters);
        while (voters.size() < targetCount && candidate.isPresent()) {
            voters.add(candidate.get().id());
            candidate = nextCandidate(image, voters);
        }
        if (voters.size() < MIN_REDUNDANT_VOTERS)
            voters.addAll(unfencedFirst(image, current, id -> !isCandidate(image, id)));
        int count = Math.min(targetCount, voters.size());
        int oddCount = count % 2 == 0 ? count - 1 : count;
        return voters.stream().limit(oddCount).sorted().toList();
    }

    /// The registered voters that match `filter`, the fenced ones last.
    private static List<Integer> unfencedFirst(ClusterImage image, List<Integer> voters, Predicate<Integer> filter) {
        return voters.stream()
                .distinct()
                .filter(filter)
                .flatMap(id -> image.node(id).stream())
                .sorted(Comparator.comparing(Node::isFenced).thenComparingInt(Node::id))
                .map(Node::id)
                .toList();
    }

    /// Whether a node may become or remain a voter. The first node leads before it is registered.
    public static boolean isCandidate(ClusterImage image, int node) {
        return image.node(node).map(known -> known.roles().isController()).orElse(true)
                && !NodeSettings.of(image, node).isEmptied();
    }

    /// The current voters if one of them can take over from the leader, else the leader and another node.
    private static List<Integer> withSuccessor(ClusterImage image, List<Integer> current, int leader) {
        boolean hasSuccessor = current.stream()
                .anyMatch(id -> id != leader
                        && isCandidate(image, id)
                        && image.node(id).filter(Node::isActive).isPresent());
        var voters = new TreeSet<>(
                current.stream().filter(id -> image.node(id).isPresent()).toList());
        if (!hasSuccessor) nextCandidate(image, current).ifPresent(node -> voters.add(node.id()));
        return List.copyOf(voters);
    }

    private static Optional<Node> nextCandidate(ClusterImage image, List<Integer> voters) {
        var racks = new HashSet<String>();
        for (int id : voters) image.node(id).ifPresent(node -> racks.add(node.rack()));
        return image.nodes().stream()
                .filter(node -> node.isActive() && !voters.contains(node.id()) && isCandidate(image, node.id()))
                .min(Comparator.comparing((Node node) -> node.roles().isBroker())
                        .thenComparing(node -> racks.contains(node.rack()))
                        .thenComparingInt(Node::id));
    }
}
