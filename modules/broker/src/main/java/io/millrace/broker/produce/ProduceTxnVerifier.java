package io.millrace.broker.produce;

import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.replica.append.TransactionVerifier;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import io.millrace.request.coordinator.TxnCoordinatorClient.VerificationRequest;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Verifies with the transaction coordinator that the transaction of a Produce request includes a partition
/// (KIP-890), and maps the coordinator's errors to codes that producers handle.
///
/// @param txnCoordinator sends the request to the transaction coordinator
/// @param shard          the shard of the partition
/// @param version        the version of the Produce request
record ProduceTxnVerifier(
        TxnCoordinatorClient txnCoordinator,
        Shard shard,
        String transactionalId,
        Uuid topicId,
        int partition,
        short version)
        implements TransactionVerifier {

    private static final int FIRST_VERSION_WITH_IMPLICIT_ADD = 12;
    private static final int FIRST_VERSION_WITH_TRANSACTION_ABORTABLE = 11;

    @Override
    public Promise<Errors> verify(long producerId, short producerEpoch) {
        var entry = new VerificationRequest(
                transactionalId, producerId, producerEpoch, topicId, partition, hasEpochPerTransaction());
        return txnCoordinator.verify(shard, entry).map(this::toProducerError);
    }

    /// Producers that add partitions implicitly, by their first batch, get a new epoch with each transaction.
    @Override
    public boolean hasEpochPerTransaction() {
        return version >= FIRST_VERSION_WITH_IMPLICIT_ADD;
    }

    /// Producers do not handle coordinator errors in a Produce response. NOT_ENOUGH_REPLICAS makes them retry
    /// without refreshing their metadata.
    private Errors toProducerError(Errors code) {
        return switch (code) {
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case NETWORK_EXCEPTION, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR ->
                Errors.NOT_ENOUGH_REPLICAS;
            case CONCURRENT_TRANSACTIONS -> hasEpochPerTransaction() ? code : Errors.NOT_ENOUGH_REPLICAS;
            case TRANSACTION_ABORTABLE ->
                version < FIRST_VERSION_WITH_TRANSACTION_ABORTABLE ? Errors.INVALID_TXN_STATE : code;
            default -> code;
        };
    }
}
