package io.millrace.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// The offset at which a share group has begun, while earlier records exist that it never got. A tagged field of a
/// partition in DescribeShareGroupOffsets responses and AlterShareGroupOffsets requests, for backups and restores.
public final class SkippedEndField {

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_010;

    private SkippedEndField() {}

    /// Adds the field unless `skippedEnd` is 0, and returns `partition`.
    public static <M extends Message> M with(long skippedEnd, M partition) {
        if (skippedEnd > 0) {
            var content = ByteBuffer.allocate(Long.BYTES).putLong(skippedEnd);
            partition.unknownTaggedFields().add(new RawTaggedField(TAG, content.array()));
        }
        return partition;
    }

    /// 0 if the field is missing or malformed.
    public static long read(Message partition) {
        for (var field : partition.unknownTaggedFields())
            if (field.tag() == TAG && field.size() >= Long.BYTES)
                return Math.max(0, ByteBuffer.wrap(field.data()).getLong());
        return 0;
    }
}
