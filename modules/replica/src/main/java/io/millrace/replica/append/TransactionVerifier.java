package io.millrace.replica.append;

import io.millrace.model.Promise;
import org.apache.kafka.common.protocol.Errors;

/// Asks the transaction coordinator whether a producer's open transaction includes a partition (KIP-890). Called
/// before the first batch of each transaction is appended.
public interface TransactionVerifier {

    /// For requests without a transactional id: they may not write transactional batches.
    TransactionVerifier NONE = (_, _) -> Promise.completed(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

    /// Completes on the partition's loop with NONE if the transaction includes the partition, else with the error
    /// for the producer.
    Promise<Errors> verify(long producerId, short producerEpoch);

    /// Whether each transaction of the producer has its own epoch (transaction version 2). Then its first sequence
    /// number is 0, even if the log has no state of the producer.
    default boolean hasEpochPerTransaction() {
        return false;
    }
}
