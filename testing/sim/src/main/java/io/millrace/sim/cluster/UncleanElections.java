package io.millrace.sim.cluster;

import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicPartitionRef;
import java.util.List;
import java.util.stream.Stream;

/// Elects leaders as an operator would, after two faults together have left a new partition without an eligible
/// replica. No invariant is relaxed for this: the partition has no committed records.
///
/// The [Nemesis] only destroys a disk if no partition depends on it. But until the node has registered again, the
/// controller may place a new partition on it. If that partition is acknowledged from the page cache, or by a
/// single replica, one crash of its other replica is enough then. Any other partition needs two such nodes.
final class UncleanElections {

    private UncleanElections() {}

    static void startIfNeeded(List<ClusterNode> nodes, InvariantChecker invariantChecker) {
        var partitions = invariantChecker.partitionsForUncleanElection();
        if (partitions.isEmpty()) return;
        nodes.stream()
                .filter(node -> !invariantChecker.isRemoved(node.id()))
                .flatMap(node -> Stream.ofNullable(node.runningProcess()))
                .findFirst()
                .ifPresent(node -> start(node, partitions));
    }

    /// Whether lost disks explain that a partition without committed records has no eligible replica.
    static boolean isNeeded(PartitionState state, List<Integer> lostDisks, boolean dependsOnOneDisk) {
        if (state.hasLeader() || !state.eligibleLeaders().isEmpty()) return false;
        long lost = state.replicas().stream().filter(lostDisks::contains).count();
        return state.replicas().size() > 1 && lost >= (dependsOnOneDisk ? 1 : 2);
    }

    /// @param node a running node, which passes the command to the controller
    static void start(ClusterNode.RunningProcess node, List<TopicPartitionRef> partitions) {
        var process = node.process();
        var loop = process.loops().getFirst();
        var command = new ElectLeaders(Election.UNCLEAN, partitions);
        loop.execute(() -> node.quorum()
                .submitWithRetries(command, loop)
                .thenAccept(response -> process.host().simulation().trace(() -> "unclean election: " + response)));
    }
}
