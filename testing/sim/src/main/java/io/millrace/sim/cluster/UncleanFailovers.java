package io.millrace.sim.cluster;

import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.workload.LossyTopicWorkload;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Makes the two replicas of the topic of [LossyTopicWorkload] diverge: it keeps them apart, kills the leader
/// again and again, and elects the other replica uncleanly, as an operator would.
final class UncleanFailovers {

    private static final int STEP_MS = 100;
    private static final int STEPS_PER_KILL = 30;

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
        if (!state.hasLeader()) {
            var node = nodes.get(random.nextInt(nodes.size())).runningProcess();
            if (node != null && node.isReady())
                UncleanElections.start(node, List.of(new TopicPartitionRef(LossyTopicWorkload.TOPIC, 0)));
        } else if (!simulation.isHealed()) {
            simulation
                    .network()
                    .cut(state.replicas().getFirst(), state.replicas().getLast());
            simulation
                    .network()
                    .cut(state.replicas().getLast(), state.replicas().getFirst());
            if (random.nextInt(STEPS_PER_KILL) == 0)
                nodes.get(state.leader() - 1).host().kill();
        }
    }
}
