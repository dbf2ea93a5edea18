package io.millrace.coordinator.txn;

import io.millrace.model.statemachine.Ephemeral;

/// The state changes of a [TxnStateMachine].
public sealed interface TxnRecord {

    /// The transactional id.
    String id();

    /// The new state of a transactional id.
    record TransactionChanged(TransactionMetadata transaction) implements TxnRecord {

        @Override
        public String id() {
            return transaction.id();
        }
    }

    /// A transactional id was deleted because it was unused for too long.
    record TransactionalIdExpired(String id) implements TxnRecord {}

    /// All markers are written. Not persisted at once: the next coordinator can restore it by writing the markers
    /// again.
    record TransactionCompleted(TransactionMetadata transaction) implements TxnRecord, Ephemeral {

        @Override
        public String id() {
            return transaction.id();
        }
    }

    /// An EndTxn request waits until all markers are written.
    record EndTxnWaiting(String id, long token) implements TxnRecord, Ephemeral {}

    /// The waiting EndTxn request was answered.
    record EndTxnAnswered(String id) implements TxnRecord, Ephemeral {}
}
