package io.millrace.sim.cluster;

import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.workload.LossyTopicWorkload;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Makes the two replicas of the topic of [LossyTopicWorkload] diverge: it keeps them apart, stops the leader
/// again and again, and elects the other replica uncleanly, as an operator would.
final class UncleanFailovers {

    private static final int STEP_MS = 50;
    private static final int STEPS_PER_STOP = 30;
    private static final TopicPartitionRef PARTITION = new TopicPartitionRef(LossyTopicWorkload.TOPIC, 0);

    /// Not node 1, the first controller, which both replicas have to reach.
    private static final List<Integer> REPLICAS = List.of(2, 3);

    private final SimulationContext simulation;
    private final List<ClusterNode> nodes;
    private final InvariantChecker invariantChecker;
    private final SplittableRandom random;

    UncleanFailovers(
            SimulationContext simulation,
            List<ClusterNode> nodes,
            InvariantChecker invariantChecker,
            SplittableRandom random) {
        this.simulation = simulation;
        this.nodes = nodes;
        this.invariantChecker = invariantChecker;
        this.random = random;
    }

    void start() {
        simulation.eventQueue().schedule(TimeUnit.MILLISECONDS.toNanos(STEP_MS), () -> {
            invariantChecker
                    .latestImage()
                    .topic(LossyTopicWorkload.TOPIC)
                    .ifPresent(topic -> step(topic.partitions().getFirst()));
            start();
        });
    }

    private void step(PartitionState state) {
        var node = nodes.get(random.nextInt(nodes.size())).runningProcess();
        if (node == null || !node.isReady()) return;
        if (!state.hasLeader()) {
            UncleanElections.start(node, List.of(PARTITION));
        } else if (!state.replicas().equals(REPLICAS)) {
            var loop = node.process().loops().getFirst();
            var move = new ReassignPartitions(List.of(new Reassignment(PARTITION, REPLICAS)));
            loop.execute(() -> node.quorum()
                    .submit(move, loop)
                    .thenAccept(response -> simulation.trace(() -> move + ": " + response)));
        } else if (!simulation.isHealed()) {
            simulation.network().cut(REPLICAS.getFirst(), REPLICAS.getLast());
            simulation.network().cut(REPLICAS.getLast(), REPLICAS.getFirst());
            boolean areAllUp = nodes.stream().allMatch(each -> each.runningProcess() != null);
            if (areAllUp && random.nextInt(STEPS_PER_STOP) == 0)
                nodes.get(state.leader() - 1).shutDown();
        }
    }
}
