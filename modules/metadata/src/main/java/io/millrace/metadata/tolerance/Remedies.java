package io.millrace.metadata.tolerance;

import io.millrace.metadata.controller.VoterSelection;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.model.tolerance.Loss;
import io.millrace.model.tolerance.Risk.Remedy;
import java.util.List;
import java.util.TreeMap;

/// Chooses the next step against a loss that is not survived.
final class Remedies {

    /// The fewest nodes, racks or replicas of which a majority remains when one is lost.
    private static final int MIN_REDUNDANT = 3;

    private final ClusterImage image;
    private final Layout brokers;
    private final Layout activeBrokers;
    private final Layout candidates;
    private final Layout activeCandidates;

    /// How some nodes are distributed over the racks.
    ///
    /// @param rackSizes the number of nodes in each rack; nodes without a rack are left out
    private record Layout(int nodes, List<Integer> rackSizes) {

        static Layout of(List<Node> nodes) {
            var sizes = new TreeMap<String, Integer>();
            for (var node : nodes) if (!node.rack().isEmpty()) sizes.merge(node.rack(), 1, Integer::sum);
            return new Layout(nodes.size(), List.copyOf(sizes.values()));
        }

        int racks() {
            return rackSizes.size();
        }

        /// How many replicas of a partition fit, if no rack may have more than `perRack`.
        int capacity(int perRack) {
            return rackSizes.stream().mapToInt(size -> Math.min(size, perRack)).sum();
        }

        Remedy forTooFewRacks() {
            return capacity(nodes) < nodes ? Remedy.SET_RACKS : Remedy.ADD_RACKS;
        }
    }

    Remedies(ClusterImage image) {
        this.image = image;
        var mayVote = image.nodes().stream()
                .filter(node -> VoterSelection.isCandidate(image, node.id()))
                .toList();
        brokers = Layout.of(image.brokers());
        activeBrokers =
                Layout.of(image.brokers().stream().filter(Node::isActive).toList());
        candidates = Layout.of(mayVote);
        activeCandidates = Layout.of(mayVote.stream().filter(Node::isActive).toList());
    }

    /// The cluster moves votes by itself, once it has the nodes and racks for that.
    Remedy forVoters(List<Integer> voters, Loss loss, boolean isRack) {
        if (candidates.nodes() < MIN_REDUNDANT) return Remedy.ADD_NODES;
        var removed = voters.stream().filter(id -> image.node(id).isEmpty()).toList();
        if (loss.and(removed).keepsMajority(voters)) return Remedy.RESTORE_NODES;
        if (isRack && candidates.racks() < MIN_REDUNDANT) return candidates.forTooFewRacks();
        int active = isRack ? activeCandidates.racks() : activeCandidates.nodes();
        return active < MIN_REDUNDANT ? Remedy.RESTORE_NODES : Remedy.WAIT;
    }

    Remedy forReplicas(ReplicaSet replicas, Loss loss) {
        if (loss.keepsWritable(replicas.target(), replicas.targetMinInSync())) {
            boolean isCatchingUp =
                    !replicas.inSync().isEmpty() && replicas.target().stream().allMatch(this::isActive);
            return isCatchingUp ? Remedy.WAIT : Remedy.RESTORE_NODES;
        }
        int count = replicas.target().size();
        int spare = count - replicas.targetMinInSync();
        if (spare > 0) return forCrowdedRack(count, spare);
        if (count >= MIN_REDUNDANT) return Remedy.LOWER_MIN_INSYNC_REPLICAS;
        return brokers.nodes() > count ? Remedy.ADD_REPLICAS : Remedy.ADD_NODES;
    }

    /// For a partition that has more than its `spare` replicas in one rack.
    private Remedy forCrowdedRack(int replicas, int spare) {
        if (activeBrokers.capacity(spare) >= replicas) return Remedy.SPREAD_REPLICAS;
        if (brokers.capacity(spare) >= replicas) return Remedy.RESTORE_NODES;
        if (brokers.racks() < MIN_REDUNDANT) return brokers.forTooFewRacks();
        return brokers.racks() * spare >= replicas ? Remedy.ADD_NODES : Remedy.LOWER_MIN_INSYNC_REPLICAS;
    }

    private boolean isActive(int node) {
        return image.node(node).filter(Node::isActive).isPresent();
    }
}
