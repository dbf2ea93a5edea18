package io.millrace.client.produce;

import io.millrace.client.produce.IdempotentProducers.Partition;
import io.millrace.client.produce.IdempotentProducers.Producer;
import io.millrace.wire.OriginalTimestampField;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// The messages of a request for one partition. Belongs to the thread of the request.
final class MessageBatch {

    private final Partition partition;
    private final List<Integer> indexes = new ArrayList<>();
    private final List<NewMessage> messages = new ArrayList<>();

    /// Of the messages without a timestamp of their own.
    private final long timeMs = System.currentTimeMillis();

    private @Nullable Producer producer;
    private boolean mayBeWritten;

    MessageBatch(Partition partition) {
        this.partition = partition;
    }

    /// @param index of the message in the request
    void add(int index, NewMessage message) {
        indexes.add(index);
        messages.add(message);
    }

    Partition partition() {
        return partition;
    }

    /// The positions of the messages in the request.
    List<Integer> indexes() {
        return indexes;
    }

    List<NewMessage> messages() {
        return messages;
    }

    /// Makes the batch recognizable.
    void setProducer(Producer owner) {
        producer = owner;
    }

    /// The encoded messages: the same bytes each time. They are not kept, because many requests may wait for their
    /// responses.
    MemoryRecords records() {
        var all = new SimpleRecord[messages.size()];
        for (int i = 0; i < all.length; i++) {
            var message = messages.get(i);
            var own = message.timestamp();
            var headers = message.headers().toArray(new Header[0]);
            all[i] = new SimpleRecord(own == null ? timeMs : own, message.key(), message.value(), headers);
        }
        var owner = producer;
        return owner == null
                ? MemoryRecords.withRecords(Compression.NONE, all)
                : MemoryRecords.withIdempotentRecords(Compression.NONE, owner.id(), (short) 0, owner.sequence(), all);
    }

    /// Null if the batch must not be sent twice.
    @Nullable
    Producer producer() {
        return producer;
    }

    /// An attempt to write it has no known outcome.
    void setMayBeWritten() {
        mayBeWritten = true;
    }

    boolean mayBeWritten() {
        return mayBeWritten;
    }

    /// The timestamp of a message in the topic. In a repeated request, a message without a timestamp has that of the
    /// first attempt. That is the largest one, unless the client has sent one from the future.
    ///
    /// @param result null if the partition has told nothing
    long timestamp(int message, @Nullable PartitionProduceResponse result, boolean isRepeatedRequest) {
        if (result != null && result.logAppendTimeMs() >= 0) return result.logAppendTimeMs();
        var own = messages.get(message).timestamp();
        if (own != null) return own;
        return result == null || !isRepeatedRequest
                ? timeMs
                : OriginalTimestampField.read(result).orElse(timeMs);
    }
}
