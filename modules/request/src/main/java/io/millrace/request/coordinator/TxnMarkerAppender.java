package io.millrace.request.coordinator;

import io.millrace.model.Promise;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.append.TransactionEnd;
import org.apache.kafka.common.protocol.Errors;

/// Appends the marker that ends a transaction to a partition. If the partition has a coordinator, its state
/// machine must apply the marker in log order, so the marker has to go through the coordinator.
public interface TxnMarkerAppender {

    /// Appends the marker before it returns, and returns the result of [Partition#endTransaction]. Called on the
    /// partition's loop.
    ///
    /// @param owner the shard of the partition
    Promise<Errors> endTransaction(Shard owner, Partition partition, TransactionEnd end, long timeoutMs);
}
