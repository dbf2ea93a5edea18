package io.millrace.request.coordinator;

import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Verifies with the transaction coordinator that a producer's open transaction includes a partition (KIP-890).
/// Used before the first batch of the transaction is appended to that partition.
public interface TxnCoordinatorClient {

    /// For brokers without transaction coordinators: there are no open transactions.
    TxnCoordinatorClient NONE = (_, _) -> Promise.completed(Errors.INVALID_TXN_STATE);

    /// A producer and the partition to which it sends its first batch in a transaction.
    ///
    /// @param mayAddPartition whether to add the partition to the open transaction. Producers expect that since
    ///     Produce version 12. Older ones have added it with AddPartitionsToTxn, so it is only verified
    record VerificationRequest(
            String transactionalId,
            long producerId,
            short producerEpoch,
            Uuid topicId,
            int partition,
            boolean mayAddPartition) {}

    /// NONE if the partition belongs to the producer's open transaction and the coordinator has committed that;
    /// otherwise the error for the producer.
    ///
    /// @param caller the shard of the calling loop, on which the promise completes
    Promise<Errors> verify(Shard caller, VerificationRequest entry);
}
