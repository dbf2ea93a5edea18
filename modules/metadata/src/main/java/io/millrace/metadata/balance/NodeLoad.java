package io.millrace.metadata.balance;

import io.millrace.model.InsertionOrdered;
import io.millrace.model.PartitionId;
import java.util.Map;

/// What a node reports about its disk and its replicas.
///
/// @param totalBytes the size of the file system; -1 if unknown
/// @param freeBytes  how much the node can still store before producers are refused; -1 if unknown
public record NodeLoad(long totalBytes, long freeBytes, Map<PartitionId, PartitionLoad> partitions) {

    /// A node that has reported nothing yet.
    public static final NodeLoad UNKNOWN = new NodeLoad(-1, -1, Map.of());

    public NodeLoad {
        partitions = InsertionOrdered.copyOf(partitions);
    }

    boolean isDiskKnown() {
        return totalBytes > 0 && freeBytes >= 0;
    }
}
