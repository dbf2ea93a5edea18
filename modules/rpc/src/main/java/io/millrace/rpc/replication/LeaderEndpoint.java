package io.millrace.rpc.replication;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import java.util.List;

/// Fetches from one other node the partitions that it leads. Belongs to one event loop.
///
/// [RemoteLeaderEndpoint] implements it with Kafka's Fetch; the simulator calls the partitions directly.
public interface LeaderEndpoint extends AutoCloseable {

    /// Fetches once. The leader holds the request until there are records. Only one fetch may be pending.
    ///
    /// @param changed   positions that are new or have changed since the last fetch; all others stay the same
    /// @param removed   partitions to fetch no longer
    /// @param maxWaitMs how long the leader may wait for records
    /// @param maxBytes  the most bytes of records in the response; the first batch is sent even if it is larger
    Promise<FetchResult> fetch(List<FetchPosition> changed, List<PartitionId> removed, int maxWaitMs, int maxBytes);

    /// Reports how far this node has synced the fetched records to its disk. There is no response, and the message
    /// is lost when there is no connection: after a [FetchResult.SessionLost], report everything again.
    void sendDurableOffsets(List<DurableOffset> offsets);

    /// Closes the connection; a pending fetch ends with [FetchResult.SessionLost]. Later calls do nothing.
    @Override
    void close();
}
