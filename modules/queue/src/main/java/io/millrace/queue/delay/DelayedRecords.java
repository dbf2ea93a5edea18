package io.millrace.queue.delay;

import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.record.LogRecord;
import io.millrace.replica.Shard;
import io.millrace.replica.append.TransactionEnd;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Keeps the records that are delivered later, until they are due. Promises complete on the loop of the caller.
interface DelayedRecords {

    /// Stores records. Storing them again does no harm if they have a producer id. Cancellations also reach the
    /// other partitions of their [CancellationScope].
    ///
    /// @param target  where they are delivered; the caller leads it
    /// @param source  the batch of the producer that contained them
    /// @param records with the time at which they are due as their timestamp
    /// @param onPacked runs if only a small batch is left of the records, which waits for its commit
    /// @return `NONE` when they are committed
    Promise<Errors> store(
            Shard caller, PartitionId target, SourceBatch source, List<LogRecord> records, Runnable onPacked);

    /// The records that the producer stored for `target` in this transaction will be delivered, or not, according
    /// to its outcome.
    ///
    /// @return `NONE` when that is committed
    Promise<Errors> endTransaction(Shard caller, PartitionId target, TransactionEnd end);

    /// Whether a partition of `__delayed_records` that this node leads takes no more records for now. On the loop
    /// of that partition.
    boolean isFull(PartitionId log);

    /// The size of the records that wait in such a partition, by the id of their topic; empty if another node
    /// leads it. On the loop of that partition.
    Map<Uuid, Long> waitingBytes(PartitionId log);
}
