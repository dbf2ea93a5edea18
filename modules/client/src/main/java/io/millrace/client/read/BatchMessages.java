package io.millrace.client.read;

import io.millrace.client.Failure.MessageTooLarge;
import io.millrace.wire.record.RecordCursor;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Reads the messages of one batch into a page, within a [ReadBudget]. One thread at a time may use it.
///
/// Its methods throw a `KafkaException` if the records are malformed.
public final class BatchMessages implements AutoCloseable {

    /// A page with messages takes no more than this, as [MessageCost] counts: some 4 MiB of small messages.
    private static final long MAX_PAGE_BYTES = 16 << 20;

    /// What comes next in the batch.
    public sealed interface Next {

        record Message(StoredMessage message) implements Next {}

        /// No page can have this message. The next call goes on after it.
        record TooLarge(MessageTooLarge message) implements Next {}

        /// The message at this offset has to wait for the next page. Nothing of it is kept in memory meanwhile.
        ///
        /// @param neededBytes what the next page needs for it, as far as that is known
        record PageFull(long offset, long neededBytes) implements Next {}

        record End() implements Next {}
    }

    private static final Next END = new Next.End();

    private final String topic;
    private final int partition;
    private final RecordBatch batch;
    private @Nullable RecordCursor cursor;

    /// Whether the cursor is at a record that has not been returned.
    private boolean isAtRecord;

    private boolean isSkipped;
    private long bufferBytes;

    public BatchMessages(String topic, int partition, RecordBatch batch) {
        this.topic = topic;
        this.partition = partition;
        this.batch = batch;
    }

    /// The next message from `position` on. Earlier records take no memory.
    ///
    /// @param isPageEmpty whether it would be the first message of its page, which may be of any size
    public Next next(long position, ReadBudget budget, boolean isPageEmpty) {
        if (isSkipped || position > batch.lastOffset()) return END;
        var records = cursor;
        if (records == null) {
            long first = Math.max(position, batch.baseOffset());
            bufferBytes = RecordCursor.bufferBytes(batch);
            isSkipped = !budget.allows(bufferBytes);
            if (isSkipped) return tooLarge(first, batch.nextOffset(), bufferBytes);
            if (!tryUse(budget, budget.usedBytes() + bufferBytes, 0, isPageEmpty)) return pageFull(first, 0);
            records = new RecordCursor(batch);
            cursor = records;
        }
        while (!isAtRecord || records.offset() < position) {
            isAtRecord = records.next();
            if (!isAtRecord) return END;
        }
        return read(records, budget, isPageEmpty);
    }

    /// The size of a record tells the least that it costs, and only its bytes tell the rest.
    private Next read(RecordCursor records, ReadBudget budget, boolean isPageEmpty) {
        long offset = records.offset();
        long before = budget.usedBytes();
        long decodingBytes = budget.decodingBytes(records.sizeBytes());
        long bytes = MessageCost.atLeast(records.sizeBytes(), budget.largeCopies());
        if (budget.allows(bufferBytes + bytes)) {
            if (!tryUse(budget, before + bytes, decodingBytes, isPageEmpty))
                return pageFull(offset, Math.max(bytes, decodingBytes));
            bytes = records.applyToContent(content -> MessageCost.ofRecord(content, budget.largeCopies()));
        }
        isAtRecord = false;
        if (!budget.allows(bufferBytes + bytes)) {
            var _ = budget.tryUse(before, 0);
            return tooLarge(offset, offset + 1, records.sizeBytes());
        }
        if (!tryUse(budget, before + bytes, decodingBytes, isPageEmpty))
            return pageFull(offset, Math.max(bytes, decodingBytes));
        return new Next.Message(StoredMessage.of(partition, records.record()));
    }

    private static boolean tryUse(ReadBudget budget, long bytes, long decodingBytes, boolean isPageEmpty) {
        return (isPageEmpty || Math.max(bytes, decodingBytes) <= MAX_PAGE_BYTES) && budget.tryUse(bytes, decodingBytes);
    }

    private Next pageFull(long offset, long bytes) {
        close();
        return new Next.PageFull(offset, bufferBytes + bytes);
    }

    /// The heap that the decompressor keeps from page to page.
    public long bufferBytes() {
        return cursor == null ? 0 : bufferBytes;
    }

    private Next tooLarge(long offset, long nextOffset, long sizeBytes) {
        return new Next.TooLarge(new MessageTooLarge(topic, partition, offset, nextOffset, sizeBytes));
    }

    /// Frees the decompressor. A further call of [#next] decompresses the batch from its start.
    @Override
    public void close() {
        if (cursor != null) cursor.close();
        cursor = null;
        isAtRecord = false;
    }
}
