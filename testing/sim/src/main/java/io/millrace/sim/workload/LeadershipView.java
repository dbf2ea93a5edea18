package io.millrace.sim.workload;

import io.millrace.model.PartitionId;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// Tells the checks which partitions a node leads, as the node itself knows it. Clients cannot see that.
@FunctionalInterface
public interface LeadershipView {

    /// The time in which a node leads a partition without interruption.
    ///
    /// @param replica the number of the open replica; another one after a restart
    record Leadership(int replica, int epoch) {}

    /// @return null if the node does not lead the partition now
    @Nullable
    Leadership of(InetSocketAddress node, PartitionId partition);
}
