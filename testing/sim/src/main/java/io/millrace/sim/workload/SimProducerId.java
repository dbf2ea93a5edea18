package io.millrace.sim.workload;

import io.millrace.model.record.BatchBuilder;
import org.jspecify.annotations.Nullable;

/// The identity with which a producer writes.
///
/// @param transactionalId null for a producer without transactions
/// @param produceVersion  the Produce API version: from 12 on, the first batch adds its partition to the
///                        transaction, and each transaction has its own producer epoch
public record SimProducerId(
        long producerId, short epoch, @Nullable String transactionalId, short produceVersion) {

    private static final short CURRENT_PRODUCE = 13;
    private static final short FIRST_WITH_EPOCH_PER_TRANSACTION = 12;

    /// Creates the identity of an idempotent producer without transactions.
    public SimProducerId(long producerId, short epoch) {
        this(producerId, epoch, null, CURRENT_PRODUCE);
    }

    /// Whether each transaction has its own producer epoch, so that its sequences start at 0.
    boolean hasEpochPerTransaction() {
        return transactionalId != null && produceVersion >= FIRST_WITH_EPOCH_PER_TRANSACTION;
    }

    /// An empty batch of this producer.
    BatchBuilder newBatch(int sequence) {
        var batch = new BatchBuilder().producer(producerId, epoch, sequence);
        return transactionalId == null ? batch : batch.transactional();
    }
}
