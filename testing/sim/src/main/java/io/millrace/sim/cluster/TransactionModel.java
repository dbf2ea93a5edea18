package io.millrace.sim.cluster;

import io.millrace.model.PartitionId;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import java.util.HashMap;
import java.util.Map;

/// Tracks the open transactions of a partition from its committed batches, as an independent check of the last
/// stable offset.
///
/// Invariant: after a batch with a later producer epoch, the log has none with an earlier one (T4).
final class TransactionModel {

    /// The producer fields of a batch header.
    record ProducerFields(long producerId, short epoch, boolean isTransactional, boolean isMarker) {

        static ProducerFields of(RecordBatch batch) {
            return new ProducerFields(
                    batch.producerId(), batch.producerEpoch(), batch.isTransactional(), batch.isControl());
        }
    }

    private final PartitionId id;
    private final Map<Long, Short> latestEpochs = new HashMap<>();

    /// The first offset of each open transaction, by producer id.
    private final Map<Long, Long> openTransactions = new HashMap<>();

    TransactionModel(PartitionId id) {
        this.id = id;
    }

    /// Adds the next committed batch.
    void onCommitted(long offset, ProducerFields fields) {
        if (fields.producerId() == RecordBatch.NO_PRODUCER_ID) return;
        var last = latestEpochs.put(fields.producerId(), fields.epoch());
        if (last != null && last > fields.epoch())
            throw new InvariantViolation("T4", "%s has %s at %d, after epoch %d".formatted(id, fields, offset, last));
        if (fields.isMarker()) openTransactions.remove(fields.producerId());
        else if (fields.isTransactional()) openTransactions.putIfAbsent(fields.producerId(), offset);
    }

    /// The first offset of an open transaction, or `Long.MAX_VALUE` if none is open.
    ///
    /// @param start the log start offset; transactions that began before it are ignored
    long firstOpenOffset(long start) {
        if (openTransactions.isEmpty()) return Long.MAX_VALUE; // called after every iteration of every loop
        openTransactions.values().removeIf(first -> first < start);
        long end = Long.MAX_VALUE;
        for (long first : openTransactions.values()) end = Math.min(end, first);
        return end;
    }
}
