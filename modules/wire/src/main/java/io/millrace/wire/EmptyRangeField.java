package io.millrace.wire;

import io.millrace.model.EmptyRange;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.common.protocol.Message;
import org.jspecify.annotations.Nullable;

/// An [EmptyRange] as a tagged field: two i64 and a boolean.
///
/// It is in the records of committed offsets, and beside the [DeletedUnreadField] in responses to OffsetFetch.
/// A missing field stands for `NONE`. Kafka and older releases skip it.
public final class EmptyRangeField {
    private static final int BYTES = 2 * Long.BYTES + 1;

    private EmptyRangeField() {}

    /// Adds the field if necessary, and returns `message`.
    public static <M extends Message> M with(EmptyRange range, M message) {
        return range.equals(EmptyRange.NONE) ? message : PrivateTag.EMPTY_RANGE.add(toBytes(range), message);
    }

    public static EmptyRange read(Message message) {
        return parse(PrivateTag.EMPTY_RANGE.find(message).orElse(null));
    }

    /// From the tagged fields of a record.
    public static EmptyRange read(Map<Integer, ByteBuffer> tags) {
        return parse(tags.get(PrivateTag.EMPTY_RANGE.number()));
    }

    public static byte[] toBytes(EmptyRange range) {
        return ByteBuffer.allocate(BYTES)
                .putLong(range.first())
                .putLong(range.end())
                .put((byte) (range.isOffsetDeleted() ? 1 : 0))
                .array();
    }

    private static EmptyRange parse(@Nullable ByteBuffer field) {
        if (field == null || field.remaining() < BYTES) return EmptyRange.NONE;
        return new EmptyRange(field.getLong(), field.getLong(), field.get() != 0);
    }
}
