package io.millrace.metadata.controller;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.model.VoterCount;
import io.millrace.model.tolerance.Loss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Selects the next voters of the metadata quorum: one step from the current voters towards the [TargetVoters].
///
/// A step moves one vote. It adds or removes two votes, since an even number tolerates no more failures than one
/// voter less. The number is even only while a leader that has to leave hands over to a new voter.
public final class VoterSelection {

    /// The fewest voters of which one may fail.
    static final int MIN_REDUNDANT_VOTERS = 3;

    /// Whether the nodes that are not lost run a release that balances votes. An older release chooses the number
    /// of voters without regard to racks, and its `cluster wait` waits for that number.
    public enum Releases {
        ALL_UPGRADED,
        UNKNOWN,
        SOME_OLDER
    }

    /// What the controller knows about nodes besides the image.
    ///
    /// @param lost         nodes that have been down for longer than the grace time
    /// @param unresponsive voters that are out of contact, and nodes that have just failed to become voters
    public record Observations(Set<Integer> lost, Set<Integer> unresponsive, Releases releases) {}

    private final ClusterImage image;
    private final List<Integer> current;
    private final int leader;
    private final Observations observations;

    private VoterSelection(ClusterImage image, List<Integer> current, int leader, Observations observations) {
        this.image = image;
        this.current = current;
        this.leader = leader;
        this.observations = observations;
    }

    /// The voters after the next step, sorted; `current` if nothing should change now. If the result lacks the
    /// leader, that has to hand over to another voter first.
    ///
    /// @param current the current voters, sorted
    /// @param leader  the leader of the metadata log
    public static List<Integer> select(
            ClusterImage image, List<Integer> current, int leader, Observations observations) {
        var selection = new VoterSelection(image, current, leader, observations);
        // A removed voter can still win an election. It is about to stop, so it must not make itself indispensable.
        if (image.node(leader).isEmpty() && selection.nodes(current).findAny().isPresent()) return current;
        return isCandidate(image, leader) ? selection.nextStep() : selection.withSuccessor();
    }

    /// Whether a node may become or remain a voter. The first node leads before it is registered.
    public static boolean isCandidate(ClusterImage image, int node) {
        return image.node(node).map(known -> known.roles().isController()).orElse(true)
                && !NodeSettings.of(image, node).isEmptied();
    }

    private List<Integer> nextStep() {
        var target = target();
        boolean isOnlyForBalance = target.size() <= current.size()
                && current.size() % 2 == 1
                && nodes(current).filter(this::isEligible).count() == current.size();
        // A voter that is down is expected back, and the quorum takes no further risk meanwhile.
        if (isOnlyForBalance && nodes(current).anyMatch(this::isDown)) return current;
        if (isOnlyForBalance && target.size() < current.size() && observations.releases() == Releases.UNKNOWN)
            return current;
        return stepsTowards(target).stream()
                .filter(voters -> voters.contains(leader) || nodes(current).anyMatch(this::isSuccessor))
                .min(Comparator.comparingInt(
                                (List<Integer> voters) -> -loss(this::isDown).spareVotes(voters))
                        .thenComparingLong(this::countIndispensableRacks)
                        .thenComparing(voters -> !voters.contains(leader)))
                .orElse(current);
    }

    private List<Integer> target() {
        var eligible = image.nodes().stream().filter(this::isEligible).toList();
        if (eligible.size() < MIN_REDUNDANT_VOTERS) return targetOfTooFew(eligible);
        int count = observations.releases() == Releases.SOME_OLDER
                ? VoterCount.forNodes(eligible.size())
                : VoterCount.forRacks(eligible.stream().map(Node::rack).toList());
        boolean isShrinking = count < current.size();
        return TargetVoters.among(eligible, count, node -> isShrinking && isDown(node)).stream()
                .map(Node::id)
                .toList();
    }

    /// Lost and emptied voters stay while the nodes that could replace them are down. Otherwise the metadata would
    /// depend on one disk. Only a cluster of one or two candidates has a single voter.
    private List<Integer> targetOfTooFew(List<Node> eligible) {
        long candidates = image.nodes().stream()
                .filter(node -> isCandidate(image, node.id()))
                .count();
        var voters = Stream.concat(eligible.stream(), nodes(current).sorted(Comparator.comparing(this::isDown)))
                .map(Node::id)
                .distinct()
                .limit(MIN_REDUNDANT_VOTERS)
                .toList();
        return Math.min(candidates, voters.size()) < MIN_REDUNDANT_VOTERS ? List.of(leader) : voters;
    }

    /// A voter keeps its vote while it restarts, but only a working node gets a vote.
    private boolean isEligible(Node node) {
        boolean isPresent = current.contains(node.id())
                ? !(isDown(node) && observations.lost().contains(node.id()))
                : node.isActive() && !isDown(node);
        return isPresent && isCandidate(image, node.id());
    }

    private boolean isDown(Node node) {
        return node.id() != leader
                && (node.isFenced() || observations.unresponsive().contains(node.id()));
    }

    /// The odd sets of voters that are one or two nodes closer to `target`, and whose size is not farther from it.
    private List<List<Integer>> stepsTowards(List<Integer> target) {
        var differing = symmetricDifference(current, target);
        var steps = new ArrayList<List<Integer>>();
        for (int first : differing)
            for (int second : differing) steps.add(symmetricDifference(current, List.of(first, second)));
        steps.removeIf(voters -> voters.size() % 2 == 0
                || Math.abs(voters.size() - target.size()) > Math.abs(current.size() - target.size()));
        return steps;
    }

    private static List<Integer> symmetricDifference(List<Integer> first, List<Integer> second) {
        return Stream.concat(first.stream(), second.stream())
                .filter(id -> first.contains(id) != second.contains(id))
                .distinct()
                .sorted()
                .toList();
    }

    /// The number of racks without which these voters have no majority.
    private long countIndispensableRacks(List<Integer> voters) {
        return nodes(voters)
                .filter(node -> !isDown(node))
                .map(Node::rack)
                .distinct()
                .filter(rack ->
                        !loss(node -> isDown(node) || node.rack().equals(rack)).keepsMajority(voters))
                .count();
    }

    /// The current voters if one of them can take over from the leader, else these and another node.
    private List<Integer> withSuccessor() {
        var voters = new TreeSet<>(nodes(current).map(Node::id).toList());
        var successors = image.nodes().stream().filter(this::isSuccessor).toList();
        if (!successors.isEmpty() && successors.stream().noneMatch(node -> voters.contains(node.id())))
            voters.add(TargetVoters.among(successors, 1, _ -> false).getFirst().id());
        return List.copyOf(voters);
    }

    private boolean isSuccessor(Node node) {
        return node.id() != leader && node.isActive() && isEligible(node);
    }

    /// Nodes that are not registered are lost too.
    private Loss loss(Predicate<Node> isLost) {
        return new Loss(id -> image.node(id).map(isLost::test).orElse(true));
    }

    /// Leaves out the nodes that are not registered.
    private Stream<Node> nodes(List<Integer> ids) {
        return ids.stream().flatMap(id -> image.node(id).stream());
    }
}
