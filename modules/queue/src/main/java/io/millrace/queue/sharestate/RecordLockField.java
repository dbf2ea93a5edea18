package io.millrace.queue.sharestate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.coordinator.sharestate.RecordLock;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Message;
import org.jspecify.annotations.Nullable;

/// A [RecordLock] as a tagged field of a batch or a summary, in requests and in the records of
/// `__share_group_state`: its length and its end as i64, then the holder in UTF-8.
///
/// Kafka and older releases skip the field, and take the records for available.
final class RecordLockField {

    private static final int TIMES_BYTES = 2 * Long.BYTES;

    private RecordLockField() {}

    static byte[] toBytes(RecordLock lock) {
        var holder = lock.holder().getBytes(UTF_8);
        return ByteBuffer.allocate(TIMES_BYTES + holder.length)
                .putLong(lock.lengthMs())
                .putLong(lock.untilMs())
                .put(holder)
                .array();
    }

    /// @throws IllegalArgumentException if the field is malformed
    static RecordLock parse(@Nullable ByteBuffer field) {
        if (field == null) return RecordLock.NONE;
        long lengthMs = ProgressFields.require(field, TIMES_BYTES).getLong();
        long untilMs = field.getLong();
        return new RecordLock(UTF_8.decode(field).toString(), lengthMs, untilMs);
    }

    /// Adds the field to a part of a request or response, after the [ProgressFields], and returns that part.
    static <M extends Message> M with(RecordLock lock, M message) {
        if (!lock.equals(RecordLock.NONE)) PrivateTag.RECORD_LOCK.add(toBytes(lock), message);
        return message;
    }

    static RecordLock read(Message message) {
        return parse(PrivateTag.RECORD_LOCK.find(message).orElse(null));
    }
}
