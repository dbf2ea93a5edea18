package io.millrace.wire.record;

import java.util.Comparator;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Tells which batches of a fetched part of a partition have messages for a consumer of committed messages.
public final class CommittedBatches {

    private final PriorityQueue<AbortedTransaction> aborted =
            new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));

    /// The producers whose transaction at this place was aborted.
    private final Set<Long> abortedProducers = new HashSet<>();

    public CommittedBatches(PartitionData data) {
        if (data.abortedTransactions() != null) aborted.addAll(data.abortedTransactions());
    }

    /// Takes the next batch. Returns false for a control batch, and for a batch of an aborted transaction.
    public boolean accept(RecordBatch batch) {
        while (!aborted.isEmpty() && aborted.element().firstOffset() <= batch.lastOffset())
            abortedProducers.add(aborted.remove().producerId());
        if (!batch.isControlBatch()) return !batch.isTransactional() || !abortedProducers.contains(batch.producerId());
        // a marker ends its transaction; a batch for one share group has sequence numbers, and does not
        if (batch.baseSequence() < 0) abortedProducers.remove(batch.producerId());
        return false;
    }
}
