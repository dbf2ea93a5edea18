package io.millrace.client.read;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// The messages in a fetched part of a partition, without those of aborted transactions and without control
/// records.
///
/// @param messages   in the order of their offsets
/// @param nextOffset the first offset after all that was looked at
public record CommittedRecords(List<StoredMessage> messages, long nextOffset) {

    /// @param position the first offset that is wanted; a batch may begin before it
    /// @param max      of messages
    /// @throws org.apache.kafka.common.errors.CorruptRecordException when the checksum of a batch is wrong
    public static CommittedRecords of(PartitionData data, long position, int max) {
        var messages = new ArrayList<StoredMessage>();
        long nextOffset = position;
        if (!(data.records() instanceof MemoryRecords records)) return new CommittedRecords(messages, nextOffset);
        var aborted = new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
        if (data.abortedTransactions() != null) aborted.addAll(data.abortedTransactions());
        // the producers whose transaction at this place was aborted
        var abortedProducers = new HashSet<Long>();
        for (var batch : records.batches()) {
            batch.ensureValid();
            for (var next = aborted.peek(); next != null && next.firstOffset() <= batch.lastOffset(); ) {
                abortedProducers.add(next.producerId());
                aborted.remove();
                next = aborted.peek();
            }
            if (batch.isControlBatch()) {
                // a marker ends its transaction; a batch for one share group has sequence numbers, and does not
                if (batch.baseSequence() < 0) abortedProducers.remove(batch.producerId());
            } else if (!batch.isTransactional() || !abortedProducers.contains(batch.producerId())) {
                try (var each = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
                    while (each.hasNext()) {
                        var record = each.next();
                        if (record.offset() < position) continue;
                        if (messages.size() == max) return new CommittedRecords(messages, record.offset());
                        messages.add(StoredMessage.of(data.partitionIndex(), record));
                    }
                }
            }
            nextOffset = Math.max(nextOffset, batch.nextOffset());
        }
        return new CommittedRecords(messages, nextOffset);
    }
}
