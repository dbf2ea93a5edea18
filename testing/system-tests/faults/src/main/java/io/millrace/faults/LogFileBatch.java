package io.millrace.faults;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// A record batch in Kafka's format, as stored in a segment.
final class LogFileBatch {

    /// The base offset and the batch length, which are not included in the batch length.
    static final int HEADER_BYTES = 12;

    static final int MIN_BYTES = 61;

    private static final int LEADER_EPOCH_POSITION = 12;
    private static final int CHECKSUM_POSITION = 17;
    private static final int ATTRIBUTES_POSITION = 21;
    private static final int LAST_OFFSET_DELTA_POSITION = 23;
    private static final int MAX_TIMESTAMP_POSITION = 35;

    private final byte[] bytes;
    private final ByteBuffer fields;

    /// @param bytes the complete batch, at least [#MIN_BYTES]
    LogFileBatch(byte[] bytes) {
        this.bytes = bytes;
        this.fields = ByteBuffer.wrap(bytes);
    }

    int sizeBytes() {
        return bytes.length;
    }

    long baseOffset() {
        return fields.getLong(0);
    }

    /// One past the last offset.
    long endOffset() {
        return baseOffset() + fields.getInt(LAST_OFFSET_DELTA_POSITION) + 1;
    }

    long maxTimestampMs() {
        return fields.getLong(MAX_TIMESTAMP_POSITION);
    }

    /// Whether the checksum is valid.
    boolean isValid() {
        var crc = new CRC32C();
        crc.update(bytes, ATTRIBUTES_POSITION, bytes.length - ATTRIBUTES_POSITION);
        return (int) crc.getValue() == fields.getInt(CHECKSUM_POSITION);
    }

    /// Compares all bytes, including those that the leader sets, such as the leader epoch.
    boolean isSameAs(LogFileBatch other) {
        return Arrays.equals(bytes, other.bytes);
    }

    @Override
    public String toString() {
        return "offsets %d to %d of epoch %d in %d bytes%s"
                .formatted(
                        baseOffset(),
                        endOffset(),
                        fields.getInt(LEADER_EPOCH_POSITION),
                        bytes.length,
                        isValid() ? "" : ", corrupt");
    }
}
