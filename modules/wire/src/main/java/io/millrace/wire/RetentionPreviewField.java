package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;

/// Asks for the earliest offset that a partition would have with another retention: two i64, and a
/// byte.
///
/// The field is in a partition of a ListOffsets request for the earliest offset. A node that has understood it
/// marks the partition of the response with the empty field.
///
/// @param ms    as `retention.ms`; -1 for no limit
/// @param bytes as `retention.bytes`; -1 for no limit
@SuppressWarnings("EnumOrdinal") // the order of the constants is the format
public record RetentionPreviewField(long ms, long bytes, When when) {
    private static final int BYTES = 2 * Long.BYTES + 1;

    /// For which moment the offset is wanted. The ordinal is sent.
    public enum When {
        NOW,
        /// When further writes have pushed out what is now only partly beyond `bytes`.
        AFTER_WRITES,
        /// The same, if the active segment is closed soon.
        AFTER_ROLL
    }

    /// Adds the field, and returns `partition`.
    public ListOffsetsPartition addTo(ListOffsetsPartition partition) {
        return PrivateTag.RETENTION_PREVIEW.add(
                ByteBuffer.allocate(BYTES)
                        .putLong(ms)
                        .putLong(bytes)
                        .put((byte) when.ordinal())
                        .array(),
                partition);
    }

    /// Empty if the field is missing.
    public static Optional<RetentionPreviewField> read(ListOffsetsPartition partition) {
        return PrivateTag.RETENTION_PREVIEW
                .find(partition, BYTES)
                .map(field -> new RetentionPreviewField(
                        field.getLong(),
                        field.getLong(),
                        When.values()[Math.clamp(field.get(), 0, When.values().length - 1)]));
    }
}
