package io.millrace.node.cluster;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Loop;
import io.millrace.quorum.Quorum;

/// Counts the replicas that leave and join the ISRs of the partitions that this node leads. Belongs to one loop.
///
/// It compares images, and so also sees what the controller changes by itself, as when it fences a node. Only
/// changed topics cost time.
public final class IsrMetrics {

    private final int nodeId;
    private final Metrics.Counter shrinks;
    private final Metrics.Counter expands;

    private IsrMetrics(int nodeId, Metrics metrics) {
        this.nodeId = nodeId;
        shrinks = metrics.counter(
                "millrace_isr_shrinks_total",
                "Replicas that have left the ISR of a partition led by this node, except by a reassignment.");
        expands = metrics.counter(
                "millrace_isr_expands_total", "Replicas that have joined the ISR of a partition led by this node.");
    }

    /// Counts from now on, until the quorum closes.
    public static void start(Quorum quorum, Loop loop, int nodeId, Metrics metrics) {
        var counts = new IsrMetrics(nodeId, metrics);
        loop.execute(() -> counts.follow(quorum, loop, quorum.image()));
    }

    private void follow(Quorum quorum, Loop loop, ClusterImage known) {
        quorum.imageAfter(known.index(), loop).thenAccept(image -> {
            for (var topic : image.deltaSince(known).changed()) {
                var before = topic.before().partitions();
                for (int partition : topic.partitions())
                    if (partition < before.size())
                        count(before.get(partition), topic.now().partitions().get(partition));
            }
            loop.execute(() -> follow(quorum, loop, image));
        });
    }

    private void count(PartitionState before, PartitionState now) {
        if (now.leader() != nodeId) return;
        for (var replica : now.replicas()) {
            boolean isInSync = now.inSync().contains(replica);
            if (isInSync != before.inSync().contains(replica)) (isInSync ? expands : shrinks).add(1);
        }
    }
}
