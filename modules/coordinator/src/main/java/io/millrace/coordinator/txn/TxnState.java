package io.millrace.coordinator.txn;

import java.util.Optional;

/// The state of a transaction, with Kafka's names and numbers.
public enum TxnState {
    /// No transaction since the producer was initialised.
    EMPTY(0, "Empty"),
    /// Open: partitions can be added.
    ONGOING(1, "Ongoing"),
    /// Committed; markers are being written.
    PREPARE_COMMIT(2, "PrepareCommit"),
    /// Aborted; markers are being written.
    PREPARE_ABORT(3, "PrepareAbort"),
    /// Committed; all markers are written.
    COMPLETE_COMMIT(4, "CompleteCommit"),
    /// Aborted; all markers are written.
    COMPLETE_ABORT(5, "CompleteAbort");

    private static final TxnState[] VALUES = values();

    private final int number;
    private final String kafkaName;

    TxnState(int number, String kafkaName) {
        this.number = number;
        this.kafkaName = kafkaName;
    }

    /// Kafka's name.
    public String kafkaName() {
        return kafkaName;
    }

    /// Kafka's number.
    public int number() {
        return number;
    }

    /// Empty for unknown numbers.
    public static Optional<TxnState> of(int number) {
        for (var state : VALUES) if (state.number == number) return Optional.of(state);
        return Optional.empty();
    }

    static TxnState prepare(boolean commit) {
        return commit ? PREPARE_COMMIT : PREPARE_ABORT;
    }

    static TxnState complete(boolean commit) {
        return commit ? COMPLETE_COMMIT : COMPLETE_ABORT;
    }

    /// Committed or aborted, and markers are still being written.
    public boolean isPrepared() {
        return this == PREPARE_COMMIT || this == PREPARE_ABORT;
    }

    /// Committed or aborted, and all markers are written.
    public boolean isComplete() {
        return this == COMPLETE_COMMIT || this == COMPLETE_ABORT;
    }

    /// Whether the transaction was committed.
    public boolean isCommit() {
        return this == PREPARE_COMMIT || this == COMPLETE_COMMIT;
    }
}
