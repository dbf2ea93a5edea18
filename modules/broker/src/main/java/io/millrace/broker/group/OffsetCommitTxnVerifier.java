package io.millrace.broker.group;

import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import io.millrace.request.coordinator.TxnCoordinatorClient.VerificationRequest;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Checks that the transaction of a TxnOffsetCommit request includes the group's partition of `__consumer_offsets`
/// (KIP-890). Translates the result to an error code that the client's version knows.
///
/// @param version the version of the TxnOffsetCommit request
public record OffsetCommitTxnVerifier(
        TxnCoordinatorClient txnCoordinator, String transactionalId, ProducerIdAndEpoch producer, short version) {

    /// From this version on clients send no AddOffsetsToTxn: the check adds the partition to the transaction.
    private static final int FIRST_VERSION_WITH_IMPLICIT_ADD = 5;

    private static final int FIRST_VERSION_WITH_TRANSACTION_ABORTABLE = 4;

    /// @param owner   the shard that owns the partition; the promise completes on its loop
    /// @param topicId the id of `__consumer_offsets`
    Promise<Errors> verify(Shard owner, Uuid topicId, int partition) {
        boolean mayAddPartition = version >= FIRST_VERSION_WITH_IMPLICIT_ADD;
        var request = new VerificationRequest(
                transactionalId, producer.id(), producer.epoch(), topicId, partition, mayAddPartition);
        return txnCoordinator.verify(owner, request).map(this::toClient);
    }

    private Errors toClient(Errors code) {
        boolean isUnknownToClient =
                code == Errors.TRANSACTION_ABORTABLE && version < FIRST_VERSION_WITH_TRANSACTION_ABORTABLE;
        return isUnknownToClient ? Errors.INVALID_TXN_STATE : code;
    }
}
