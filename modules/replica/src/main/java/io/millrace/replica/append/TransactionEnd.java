package io.millrace.replica.append;

/// The outcome of a transaction, as its coordinator sends it to each partition of the transaction
/// (WriteTxnMarkers).
///
/// @param producerEpoch    the epoch of the transaction; since transaction version 2 the next epoch, so that later
///                         batches of the same transaction are fenced (KIP-890)
/// @param coordinatorEpoch the leader epoch of the coordinator's partition when it decided
/// @param version          the transaction version; 2 or more with KIP-890
public record TransactionEnd(
        long producerId, short producerEpoch, int coordinatorEpoch, boolean isCommit, int version) {

    private static final int FIRST_WITH_NEW_EPOCHS = 2;

    /// Whether `producerEpoch` is newer than the transaction's own. The last epoch has no successor: the next
    /// transaction gets another producer id.
    public boolean hasNewEpoch() {
        return hasEpochPerTransaction() && producerEpoch != Short.MAX_VALUE;
    }

    /// Whether no other transaction of the producer has the same epoch.
    public boolean hasEpochPerTransaction() {
        return version >= FIRST_WITH_NEW_EPOCHS;
    }

    /// The lowest epoch that the batches of this transaction did not have. Later transactions have it or a higher
    /// one if it [#hasEpochPerTransaction].
    public int firstLaterEpoch() {
        return hasNewEpoch() ? producerEpoch : producerEpoch + 1;
    }
}
