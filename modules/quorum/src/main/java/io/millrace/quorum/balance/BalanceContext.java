package io.millrace.quorum.balance;

import io.millrace.config.ConfigValues;
import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.metrics.Metrics;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/// What the quorum needs from the node to balance the cluster, and to measure the use of disk quotas.
///
/// @param settings the effective server settings of this node, for an image
/// @param planning runs plans, outside the event loops: a plan for thousands of partitions takes up to a second
/// @param load     measures the replicas of this node
/// @param metrics  exports the use of disk quotas
public record BalanceContext(
        Function<ClusterImage, ConfigValues> settings, Executor planning, LoadMeter load, Metrics metrics) {

    /// Measures what the replicas of a node cost.
    public interface LoadMeter {

        /// Calls `callback` on `loop` when every event loop of the node has reported its partitions. If one of
        /// them waits for a disk that does not respond, that takes long.
        void measure(Executor loop, Consumer<NodeLoad> callback);
    }
}
