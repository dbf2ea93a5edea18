package io.millrace.client.read;

import io.millrace.client.Failure.MessageTooLarge;
import io.millrace.client.read.BatchMessages.Next;
import io.millrace.wire.record.CommittedBatches;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// The messages in a fetched part of a partition, without those of aborted transactions and without control
/// records.
///
/// @param messages   in the order of their offsets
/// @param nextOffset the first offset after all that was looked at
/// @param tooLarge   the message at `nextOffset`, if no page can have it
/// @param full       why further messages have to wait for the next page; null if there are none
public record CommittedRecords(
        List<StoredMessage> messages,
        long nextOffset,
        @Nullable MessageTooLarge tooLarge,
        Next.@Nullable PageFull full) {

    /// Where the messages go.
    ///
    /// @param max     of further messages
    /// @param isEmpty whether the page has no messages of other partitions
    public record Page(ReadBudget budget, int max, boolean isEmpty) {}

    /// @param position the first offset that is wanted; a batch may begin before it
    /// @throws org.apache.kafka.common.errors.CorruptRecordException when the checksum of a batch is wrong
    public static CommittedRecords of(String topic, PartitionData data, long position, Page page) {
        var messages = new ArrayList<StoredMessage>();
        long nextOffset = position;
        var committed = new CommittedBatches(data);
        var records = data.records() instanceof MemoryRecords inMemory ? inMemory : MemoryRecords.EMPTY;
        for (var batch : records.batches()) {
            batch.ensureValid();
            if (committed.accept(batch)) {
                try (var each = new BatchMessages(topic, data.partitionIndex(), batch)) {
                    var stopped = add(each, position, page, messages);
                    if (stopped != null) return stopped;
                }
            }
            nextOffset = Math.max(nextOffset, batch.nextOffset());
        }
        return new CommittedRecords(messages, nextOffset, null, null);
    }

    /// Null if the page has got the rest of the batch.
    private static @Nullable CommittedRecords add(
            BatchMessages batch, long position, Page page, List<StoredMessage> messages) {
        while (true) {
            switch (batch.next(position, page.budget(), page.isEmpty() && messages.isEmpty())) {
                case Next.Message(var message) -> {
                    if (messages.size() == page.max())
                        return new CommittedRecords(
                                messages, message.offset(), null, new Next.PageFull(message.offset(), 0));
                    messages.add(message);
                }
                case Next.TooLarge(var message) -> {
                    if (!page.budget().skips(message))
                        return new CommittedRecords(messages, message.offset(), message, null);
                }
                case Next.PageFull full -> {
                    return new CommittedRecords(messages, full.offset(), null, full);
                }
                case Next.End _ -> {
                    return null;
                }
            }
        }
    }

    /// The first page of messages, without a limit for a single message.
    public static CommittedRecords of(PartitionData data, long position, int max) {
        return of("", data, position, new Page(ReadBudget.unlimited(), max, true));
    }
}
