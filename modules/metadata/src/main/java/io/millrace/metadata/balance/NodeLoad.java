package io.millrace.metadata.balance;

import io.millrace.model.InsertionOrdered;
import io.millrace.model.PartitionId;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// What a node reports about its disk and its replicas.
///
/// @param totalBytes the size of the file system; -1 if unknown
/// @param freeBytes  how much the node can still store before producers are refused; -1 if unknown
/// @param delayedBytes the size of the delayed records that the node will deliver, by the id of their topic
public record NodeLoad(
        long totalBytes, long freeBytes, Map<PartitionId, PartitionLoad> partitions, Map<Uuid, Long> delayedBytes) {

    /// A node that has reported nothing yet.
    public static final NodeLoad UNKNOWN = new NodeLoad(-1, -1, Map.of());

    public NodeLoad {
        partitions = new PartitionLoads(partitions);
        delayedBytes = InsertionOrdered.copyOf(delayedBytes);
    }

    /// A node without delayed records.
    public NodeLoad(long totalBytes, long freeBytes, Map<PartitionId, PartitionLoad> partitions) {
        this(totalBytes, freeBytes, partitions, Map.of());
    }

    boolean isDiskKnown() {
        return totalBytes > 0 && freeBytes >= 0;
    }
}
