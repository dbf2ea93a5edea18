package io.millrace.node.cluster;

import io.millrace.metadata.balance.ReplicationDefaults;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.metrics.Metrics;
import io.millrace.quorum.Quorum;
import io.millrace.request.EffectiveConfig;
import io.millrace.wire.BuildInfo;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Metrics about the health of the cluster, exported by every node. Under-replicated partitions are counted by
/// their leaders, so that the sum over all nodes is the cluster's. The other counts cover the whole cluster.
public final class ClusterMetrics {

    private static final Duration QUORUM_CONTACT_TIMEOUT = Duration.ofSeconds(5);

    private ClusterMetrics() {}

    public static void register(Quorum quorum, EffectiveConfig configs, int nodeId, Metrics metrics) {
        metrics.info(
                "millrace_build_info",
                "Always 1; the labels say which build this node runs",
                "version",
                BuildInfo.CURRENT.version(),
                "commit",
                String.valueOf(BuildInfo.CURRENT.commit()));
        metrics.gauge(
                "millrace_partitions_under_replicated",
                "Partitions led by this node that have replicas out of sync; replicas that a reassignment adds do not count",
                () -> count(
                        quorum.image(),
                        state -> state.leader() == nodeId
                                && state.inSync().size() < state.original().size()));
        metrics.gauge(
                "millrace_partitions_missing_replicas",
                "Partitions of the cluster that have fewer replicas than their replication factor",
                () -> countMissingReplicas(quorum.image(), configs));
        metrics.gauge(
                "millrace_partitions_reassigning",
                "Partitions of the cluster that are moving to other nodes",
                () -> quorum.image().partitionCounts().reassigning());
        metrics.gauge(
                "millrace_partitions_offline",
                "Partitions of the cluster that have no leader",
                () -> quorum.image().partitionCounts().leaderless());
        metrics.gauge(
                "millrace_nodes_fenced",
                "Fenced nodes: they are down, or not connected to the controller",
                () -> quorum.image().nodes().stream()
                        .filter(node -> node.isFenced())
                        .count());
        metrics.gauge(
                "millrace_nodes_demoted",
                "Demoted nodes: the other nodes find them slow or unreachable",
                () -> quorum.image().nodes().stream().filter(Node::isDemoted).count());
        BooleanSupplier isNear = () -> quorum.peers().hadQuorumContactWithin(QUORUM_CONTACT_TIMEOUT, Long.MAX_VALUE);
        new ToleranceMetrics(quorum::image, isNear).register(metrics);
        metrics.gauge(
                "millrace_quorum_is_near",
                "1 if the controller was in contact with a majority of the voters within the last 5 seconds, else 0",
                () -> isNear.getAsBoolean() ? 1 : 0);
        metrics.gauge(
                "millrace_metadata_index",
                "Index of the last metadata log entry that this node has applied",
                () -> quorum.image().index());
    }

    private static long countMissingReplicas(ClusterImage image, EffectiveConfig configs) {
        return ReplicationDefaults.of(configs.serverValues(image)).countPartitionsMissingReplicas(image);
    }

    private static long count(ClusterImage image, Predicate<PartitionState> condition) {
        return image.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(condition)
                .count();
    }
}
