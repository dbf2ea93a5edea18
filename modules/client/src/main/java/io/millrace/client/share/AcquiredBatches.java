package io.millrace.client.share;

import io.millrace.client.ClientException;
import io.millrace.client.Failure.MessageTooLarge;
import io.millrace.client.read.BatchMessages;
import io.millrace.client.read.BatchMessages.Next;
import io.millrace.client.read.ReadBudget;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the messages that a lease has acquired in one partition, one at a time. The batches of a response may
/// have other records too, and no records for some acquired offsets. One thread at a time may use it.
final class AcquiredBatches implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AcquiredBatches.class);

    private final String topic;
    private final PartitionId partition;
    private final Uuid lease;
    private final List<AcquiredRecords> acquired;
    private final MemoryRecords bytes;
    private final Iterator<? extends RecordBatch> batches;
    private final List<Receipt> gaps = new ArrayList<>();
    private final List<Receipt> tooLarge = new ArrayList<>();

    private @Nullable BatchMessages messages;

    /// The index in `acquired` of the next offset; the size of the list after the last offset.
    private int run;

    private long nextOffset;

    /// Whether a batch could not be read. Its offsets must not be taken for gaps.
    private boolean isDamaged;

    /// @param data has acquired records
    AcquiredBatches(String topic, PartitionId partition, Uuid lease, PartitionData data) {
        this.topic = topic;
        this.partition = partition;
        this.lease = lease;
        this.acquired = new ArrayList<>(data.acquiredRecords());
        acquired.sort(Comparator.comparingLong(AcquiredRecords::firstOffset));
        this.bytes = data.records() instanceof MemoryRecords inMemory ? inMemory : MemoryRecords.EMPTY;
        this.batches = bytes.batches().iterator();
        this.nextOffset = acquired.getFirst().firstOffset();
    }

    /// The next message; null after the last.
    @Nullable
    LeasedMessage next() throws ClientException, InterruptedException {
        while (run < acquired.size()) {
            var next = nextInBatches();
            if (next instanceof Next.TooLarge(var message)) {
                leaveOut(message);
                continue;
            }
            var message = next instanceof Next.Message(var found) ? found : null;
            addGapsBefore(message == null ? Long.MAX_VALUE : message.offset());
            if (message == null || run == acquired.size() || message.offset() < nextOffset) continue;
            var leased = new LeasedMessage(
                    topic,
                    message,
                    new Receipt(partition, nextOffset, lease),
                    acquired.get(run).deliveryCount());
            advance();
            return leased;
        }
        close();
        return null;
    }

    private void addGapsBefore(long offset) {
        while (run < acquired.size() && nextOffset < offset) {
            if (!isDamaged) gaps.add(new Receipt(partition, nextOffset, lease));
            advance();
        }
    }

    private void leaveOut(MessageTooLarge message) {
        addGapsBefore(message.offset());
        if (run == acquired.size() || nextOffset >= message.nextOffset()) return;
        LOG.warn("{}; it counts as a failed delivery", message.detail());
        var _ = ReadBudget.current().skips(message);
        for (; run < acquired.size() && nextOffset < message.nextOffset(); advance())
            tooLarge.add(new Receipt(partition, nextOffset, lease));
    }

    private void advance() {
        if (nextOffset < acquired.get(run).lastOffset()) nextOffset++;
        else if (++run < acquired.size()) nextOffset = acquired.get(run).firstOffset();
    }

    /// Leaves out a damaged batch. Its locks run out, so its records become dead letters if that happens again.
    private Next nextInBatches() throws ClientException, InterruptedException {
        while (true) {
            try {
                // pages are small, so every message counts as the first of its page
                var next = messages == null ? new Next.End() : messages.next(nextOffset, ReadBudget.current(), true);
                if (next instanceof Next.PageFull full) {
                    ReadBudget.current().await(full.neededBytes());
                    continue;
                }
                if (!(next instanceof Next.End)) return next;
                close();
                if (!batches.hasNext()) return next;
            } catch (KafkaException e) {
                onDamaged(e);
                return new Next.End();
            }
            open(batches.next());
        }
    }

    private void open(RecordBatch batch) {
        try {
            if (batch.lastOffset() < nextOffset) return;
            batch.ensureValid();
            if (!batch.isControlBatch()) messages = new BatchMessages(topic, partition.index(), batch);
        } catch (KafkaException e) {
            onDamaged(e);
        }
    }

    private void onDamaged(KafkaException e) {
        LOG.warn(
                "topic {}, partition {}: records from offset {} on are damaged",
                topic,
                partition.index(),
                nextOffset,
                e);
        isDamaged = true;
    }

    /// See [BatchMessages#bufferBytes].
    long bufferBytes() {
        return messages == null ? 0 : messages.bufferBytes();
    }

    /// The acquired offsets without a record, as far as they are read.
    List<Receipt> gaps() {
        return gaps;
    }

    /// The acquired offsets whose messages are too large for this node, as far as they are read.
    List<Receipt> tooLarge() {
        return tooLarge;
    }

    /// All acquired offsets.
    List<Receipt> receipts() {
        var receipts = new ArrayList<Receipt>();
        for (var each : acquired)
            for (long offset = each.firstOffset(); offset <= each.lastOffset(); offset++)
                receipts.add(new Receipt(partition, offset, lease));
        return receipts;
    }

    /// The number of acquired offsets.
    int count() {
        long count = 0;
        for (var each : acquired) count += each.lastOffset() - each.firstOffset() + 1;
        return Math.toIntExact(count);
    }

    /// The size of the batches, as they are stored.
    int sizeBytes() {
        return bytes.sizeInBytes();
    }

    /// Frees the decompressor of the current batch.
    @Override
    public void close() {
        if (messages != null) messages.close();
        messages = null;
    }
}
