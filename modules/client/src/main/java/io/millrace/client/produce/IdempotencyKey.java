package io.millrace.client.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.Digests;
import io.millrace.model.record.DueTime;
import io.millrace.model.record.OneTimeProducers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Lets a client repeat a request that writes messages, without writing them twice.
///
/// Its batches are those of an idempotent producer, whose id follows from the key, and whose first sequence
/// follows from the messages. So every node sends the same batch for the same request, and the leader of the
/// partition answers a repeated one with the offsets of the original. The replicas know it from the log, also
/// after a failure. Other messages with the same key are out of order.
///
/// @param producerId see [OneTimeProducers]
public record IdempotencyKey(long producerId) {

    /// Small enough for the sequences of a batch to follow.
    private static final int MAX_FIRST_SEQUENCE = 1 << 30;

    /// The key that a client has named. Each user has keys of its own, for each topic.
    public static IdempotencyKey of(String user, String topic, String name) {
        return new IdempotencyKey(OneTimeProducers.id(hash(String.join("\n", user, topic, name))));
    }

    private static long hash(String text) {
        var digest = Digests.sha256().digest(text.getBytes(UTF_8));
        return ByteBuffer.wrap(digest).getLong();
    }

    /// The partition of the messages without a key of their own.
    int partition(int partitions) {
        return Math.floorMod(producerId, partitions);
    }

    /// The sequence with which the batch of these messages begins.
    public int firstSequence(List<NewMessage> messages) {
        var checksum = new CRC32C();
        for (var message : messages) {
            update(checksum, message.key());
            update(checksum, message.value());
            for (var header : message.headers()) {
                // nodes of older releases do not add it
                if (header.key().equals(DueTime.CANCEL_SCOPE)) continue;
                update(checksum, UTF_8.encode(header.key()));
                update(checksum, header.value() == null ? null : ByteBuffer.wrap(header.value()));
            }
            var timestamp = message.timestamp();
            update(
                    checksum,
                    timestamp == null
                            ? null
                            : ByteBuffer.allocate(Long.BYTES).putLong(timestamp).flip());
        }
        return (int) (checksum.getValue() % MAX_FIRST_SEQUENCE);
    }

    /// Adds the length too, so that bytes do not count for another field.
    private static void update(CRC32C checksum, @Nullable ByteBuffer bytes) {
        int length = bytes == null ? -1 : bytes.remaining();
        checksum.update(ByteBuffer.allocate(Integer.BYTES).putInt(length).flip());
        if (bytes != null) checksum.update(bytes.duplicate());
    }
}
