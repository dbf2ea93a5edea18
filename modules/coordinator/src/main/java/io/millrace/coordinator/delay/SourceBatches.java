package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;

/// Which batches of one producer were stored for one partition. Recognizes those that are stored again, also if a
/// request was held up in the network for long.
///
/// A producer's batches are stored in the order of their sequence numbers, so the last one is enough to know.
final class SourceBatches {

    private static final int NONE = -1;

    private short epoch = -1;

    /// The first sequence number of the last batch of this epoch.
    private int lastSequence = NONE;

    private int firstLaterEpoch;

    /// When the producer has last stored records or ended a transaction.
    long lastUsedMs;

    /// The offset of the last new batch in the log.
    long lastOffset;

    /// Adds a batch; false if it was stored before, or came too late: its producer has gone on to another epoch, or
    /// its transaction has ended.
    boolean add(SourceBatch batch) {
        if (batch.epoch() < epoch || (batch.isTransactional() && batch.epoch() < firstLaterEpoch)) return false;
        if (batch.epoch() == epoch && lastSequence != NONE && !isAfterLast(batch.baseSequence())) return false;
        epoch = batch.epoch();
        lastSequence = batch.baseSequence();
        return true;
    }

    /// Sequence numbers begin at 0 again after the highest `int`.
    private boolean isAfterLast(int sequence) {
        int distance = (sequence - lastSequence) & Integer.MAX_VALUE;
        return distance > 0 && distance < 1 << 30;
    }

    /// @param laterEpoch the lowest epoch of later transactions
    void onTransactionEnded(int laterEpoch) {
        firstLaterEpoch = Math.max(firstLaterEpoch, laterEpoch);
    }
}
