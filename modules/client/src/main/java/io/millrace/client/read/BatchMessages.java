package io.millrace.client.read;

import io.millrace.client.ClientException;
import io.millrace.client.Failure.MessageTooLarge;
import io.millrace.wire.RecordCursor;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Reads the messages of one batch into a page, within a [ReadBudget]. One thread at a time may use it.
///
/// Its methods throw a `KafkaException` if the records are malformed.
public final class BatchMessages implements AutoCloseable {

    /// A page with messages takes no more than this, as [MessageCost] counts: some 4 MiB of text.
    private static final long MAX_PAGE_BYTES = 16 << 20;

    /// What comes next in the batch.
    public sealed interface Next {

        record Message(StoredMessage message) implements Next {}

        /// No page can have this message. The next call goes on after it.
        record TooLarge(MessageTooLarge message) implements Next {}

        /// The message at this offset has to wait for the next page. The next call tries it again.
        record PageFull(long offset) implements Next {}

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

    public BatchMessages(String topic, int partition, RecordBatch batch) {
        this.topic = topic;
        this.partition = partition;
        this.batch = batch;
    }

    /// The next message from `position` on. Earlier records take no memory.
    ///
    /// @param isPageEmpty whether it would be the first message of its page; then it waits for memory
    /// @throws ClientException if other requests keep the memory for too long
    public Next next(long position, ReadBudget budget, boolean isPageEmpty)
            throws ClientException, InterruptedException {
        if (isSkipped || position > batch.lastOffset()) return END;
        var records = cursor;
        if (records == null) {
            long first = Math.max(position, batch.baseOffset());
            long bufferBytes = RecordCursor.bufferBytes(batch);
            isSkipped = !budget.allows(bufferBytes);
            if (isSkipped) return tooLarge(first, batch.nextOffset(), bufferBytes);
            if (!reserve(budget, budget.usedBytes(), bufferBytes, isPageEmpty)) return new Next.PageFull(first);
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
    private Next read(RecordCursor records, ReadBudget budget, boolean isPageEmpty)
            throws ClientException, InterruptedException {
        long offset = records.offset();
        long before = budget.usedBytes();
        long bytes = MessageCost.atLeast(records.sizeBytes());
        if (budget.allows(bytes)) {
            if (!reserve(budget, before, bytes, isPageEmpty)) return new Next.PageFull(offset);
            bytes = records.applyToContent(MessageCost::ofRecord);
        }
        if (!budget.allows(bytes)) {
            isAtRecord = false;
            var _ = budget.tryResize(before);
            return tooLarge(offset, offset + 1, records.sizeBytes());
        }
        if (!reserve(budget, before, bytes, isPageEmpty)) return new Next.PageFull(offset);
        isAtRecord = false;
        return new Next.Message(StoredMessage.of(partition, records.record()));
    }

    private static boolean reserve(ReadBudget budget, long before, long bytes, boolean isPageEmpty)
            throws ClientException, InterruptedException {
        if (!isPageEmpty) return bytes == 0 || (before + bytes <= MAX_PAGE_BYTES && budget.tryResize(before + bytes));
        budget.awaitResize(before + bytes);
        return true;
    }

    private Next tooLarge(long offset, long nextOffset, long sizeBytes) {
        return new Next.TooLarge(new MessageTooLarge(topic, partition, offset, nextOffset, sizeBytes));
    }

    /// Frees the decompressor.
    @Override
    public void close() {
        if (cursor != null) cursor.close();
    }
}
