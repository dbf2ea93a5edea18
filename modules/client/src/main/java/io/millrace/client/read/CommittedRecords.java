package io.millrace.client.read;

import io.millrace.wire.CommittedBatches;
import java.util.ArrayList;
import java.util.List;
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
        var committed = new CommittedBatches(data);
        for (var batch : records.batches()) {
            batch.ensureValid();
            if (committed.accept(batch)) {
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
