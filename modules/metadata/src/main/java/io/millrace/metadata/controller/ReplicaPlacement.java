package io.millrace.metadata.controller;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.placement.NodeFitness;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.metadata.placement.TargetSelection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Assigns the replicas of new partitions: evenly across the active nodes, or as a client specifies.
///
/// [TargetSelection] chooses the followers. Inactive and drained nodes get a replica only if there are too few
/// other nodes. So a topic can be created with all its replicas while one node restarts.
final class ReplicaPlacement {

    /// The first assignment determines the number of replicas of the others.
    static final int ANY_FACTOR = -1;

    private static final int MAX_DEFAULT_FACTOR = 3;

    /// The placed partitions, or the error.
    sealed interface Result {}

    record Placed(List<PartitionState> partitions) implements Result {}

    record Refused(Errors code, String message) implements Result {}

    private final ClusterImage image;
    private final LeaderEligibility eligibility;

    /// The nodes that take replicas, with the number that they get from this command.
    private final List<PlacementNode> nodes;

    private final List<PlacementNode> leaderCandidates;
    private long nextLeader;

    /// @param seed any number; determines the node that gets the first partition
    ReplicaPlacement(ClusterImage image, int seed) {
        this.image = image;
        this.eligibility = new LeaderEligibility(image);
        this.nodes = PlacementNode.allOf(image).stream()
                .filter(PlacementNode::takesReplicas)
                .toList();
        this.leaderCandidates =
                mostEligible(nodes.stream().filter(PlacementNode::isActive).toList());
        this.nextLeader = seed;
    }

    private static List<PlacementNode> mostEligible(List<PlacementNode> candidates) {
        var best = candidates.stream().map(PlacementNode::fitness).min(Comparator.naturalOrder());
        return candidates.stream()
                .filter(node -> node.fitness() == best.orElseThrow())
                .toList();
    }

    /// The default replication factor: the number of nodes that take replicas, at most 3.
    int defaultFactor() {
        return Math.clamp(nodes.size(), 1, MAX_DEFAULT_FACTOR);
    }

    /// Places `count` partitions, each starting one node further, so that leaders and replicas are spread evenly.
    Result placeEvenly(int count, int factor) {
        if (leaderCandidates.isEmpty())
            return invalidFactorError(
                    factor, "All brokers are currently fenced, or have all their log directories cordoned.");
        if (factor > nodes.size())
            return invalidFactorError(
                    factor,
                    "The target replication factor of %d cannot be reached because only %d broker(s) are registered or some brokers have all their log directories cordoned."
                            .formatted(factor, nodes.size()));
        var partitions = new ArrayList<PartitionState>(count);
        for (int i = 0; i < count; i++) partitions.add(newPartition(chooseReplicas(factor), PartitionState.NO_LEADER));
        return new Placed(partitions);
    }

    /// Places `count` children of a split on the nodes of their parents, or evenly where these take no replicas.
    ///
    /// KafkaJS partitions its records anew when it retries, and drops those for brokers that have responded
    /// already. So the leader that refuses a moved key has to be the leader that takes it.
    Result placeWithParents(List<PartitionState> parents, int count, int factor) {
        var even = placeEvenly(count, factor);
        if (!(even instanceof Placed(var partitions))) return even;
        var children = new ArrayList<>(partitions);
        for (int i = 0; i < count; i++) {
            var parent = parents.get(i % parents.size());
            if (validate(parent.target(), List.of(), ANY_FACTOR) != null) continue;
            var child = newPartition(parent.target(), parent.leader());
            if (child.hasLeader()) children.set(i, child);
        }
        return new Placed(children);
    }

    /// The next leader in turn and its followers. Among equally suitable followers, the next in turn is chosen.
    /// The turn starts at another node in each round, so that the leaderships of a failed node do not all move to
    /// the same one.
    private List<Integer> chooseReplicas(int factor) {
        var leader = leaderCandidates.get(Math.floorMod(nextLeader, leaderCandidates.size()));
        long after = nodes.indexOf(leader) + 1 + Math.floorDiv(nextLeader, leaderCandidates.size());
        nextLeader++;
        var chosen = new ArrayList<>(List.of(leader));
        leader.addReplica();
        var inTurn = new ArrayList<>(nodes);
        Collections.rotate(inTurn, -Math.floorMod(after, nodes.size()));
        while (chosen.size() < factor) {
            var follower =
                    TargetSelection.select(inTurn, chosen, 0, (_, _) -> 0).orElseThrow();
            chosen.add(follower);
            follower.addReplica();
        }
        return chosen.stream().map(PlacementNode::id).toList();
    }

    /// A new partition; its active replicas are in sync. If there is only one, it has to confirm the partition
    /// when other nodes could take its place.
    private PartitionState newPartition(List<Integer> replicas, int wantedLeader) {
        var inSync = replicas.stream()
                .filter(id -> eligibility.fitness(id).compareTo(NodeFitness.RESIGNED) < 0)
                .toList();
        int leader =
                inSync.contains(wantedLeader) ? wantedLeader : eligibility.bestLeader(inSync, PartitionState.NO_LEADER);
        var state = new PartitionState(replicas, inSync, List.of(), leader, 0, 0);
        boolean mayMove =
                replicas.size() == 1 && nodes.size() > 1 && image.level().includes(ClusterLevel.CONFIRMED_PARTITIONS);
        return mayMove ? state.asUnconfirmed() : state;
    }

    /// Places partitions as a client specifies.
    ///
    /// @param first  the number of the first of these partitions
    /// @param factor how many replicas each must have, or [#ANY_FACTOR]
    Result placeAsRequested(List<List<Integer>> assignments, int first, int factor) {
        var partitions = new ArrayList<PartitionState>(assignments.size());
        int expectedFactor = factor;
        for (var replicas : assignments) {
            var error = validate(replicas, List.of(), expectedFactor);
            if (error != null) return new Refused(Errors.INVALID_REPLICA_ASSIGNMENT, error);
            expectedFactor = replicas.size();
            var state = newPartition(replicas, PartitionState.NO_LEADER);
            if (!state.hasLeader())
                return new Refused(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "All brokers specified in the manual partition assignment for partition %d are fenced or in controlled shutdown."
                                .formatted(first + partitions.size()));
            partitions.add(state);
        }
        return new Placed(partitions);
    }

    /// Why a client's assignment is invalid; null when it is valid.
    ///
    /// @param current the nodes that have a replica already: a cordoned one may keep it
    /// @param factor  how many replicas it must have, or [#ANY_FACTOR]
    @Nullable
    String validate(List<Integer> replicas, Collection<Integer> current, int factor) {
        if (replicas.isEmpty()) return "The manual partition assignment includes an empty replica list.";
        var seen = new HashSet<Integer>();
        for (int id : replicas.stream().sorted().toList()) {
            if (image.node(id).isEmpty())
                return "The manual partition assignment includes broker " + id + ", but no such broker is registered.";
            if (!image.node(id).orElseThrow().roles().isBroker())
                return "The manual partition assignment includes node " + id + ", but it is only a controller.";
            var settings = NodeSettings.of(image, id);
            if (!current.contains(id) && settings.isCordoned())
                return "The manual partition assignment includes broker " + id
                        + ", but all its log directories are cordoned.";
            if (!current.contains(id) && settings.isEmptied())
                return "The manual partition assignment includes broker " + id
                        + ", but its replicas are being moved to other nodes.";
            if (!seen.add(id)) return "The manual partition assignment includes the broker " + id + " more than once.";
        }
        if (factor != ANY_FACTOR && replicas.size() != factor)
            return ("The manual partition assignment includes a partition with %d replica(s), but this is not consistent"
                            + " with previous partitions, which have %d replica(s).")
                    .formatted(replicas.size(), factor);
        return null;
    }

    private static Result invalidFactorError(int factor, String message) {
        return new Refused(
                Errors.INVALID_REPLICATION_FACTOR,
                "Unable to replicate the partition " + factor + " time(s): " + message);
    }
}
