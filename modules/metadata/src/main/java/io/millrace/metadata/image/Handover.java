package io.millrace.metadata.image;

import java.time.Duration;
import java.util.List;
import java.util.function.IntPredicate;

/// The handover from a leader that has resigned to a demoted follower, which has to join the ISR first.
///
/// @param successors the nodes that were demoted at the beginning. They still count if their demotion ends
///                   meanwhile
public record Handover(int leader, List<Integer> successors) {

    /// After this time the leader gives up: the follower may be unreachable, or far behind. The whole stop has to
    /// fit into the ten seconds after which Docker kills a container.
    public static final Duration TIMEOUT = Duration.ofSeconds(6);

    /// The handover of a node that is about to resign.
    public static Handover from(int leader, ClusterImage image) {
        var demoted = image.nodes().stream().filter(Node::isDemoted).map(Node::id);
        return new Handover(leader, demoted.toList());
    }

    /// Whether a partition would lose its leader if the node stopped now, although a successor runs.
    public boolean isPending(ClusterImage image) {
        return !successors.isEmpty()
                && image.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(state -> state.leader() == leader && awaits(image, state, successors::contains));
    }

    /// Whether the leader of a partition has resigned, and only a demoted follower outside the ISR can take over.
    public static boolean awaitsDemotedFollower(ClusterImage image, PartitionState state) {
        return awaits(image, state, id -> image.node(id).filter(Node::isDemoted).isPresent());
    }

    private static boolean awaits(ClusterImage image, PartitionState state, IntPredicate isSuccessor) {
        for (int id : state.replicas()) {
            if (state.inSync().contains(id) || !isSuccessor.test(id)) continue;
            if (image.node(id).filter(node -> !node.isFenced()).isPresent())
                return !MinInSyncReplicas.isMetBy(image, state.inSync(), 1);
        }
        return false;
    }
}
