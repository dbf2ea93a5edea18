package io.millrace.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Message;

/// The offset at which a share group has begun, while earlier records exist that it never got. A tagged field of a
/// partition in DescribeShareGroupOffsets responses and AlterShareGroupOffsets requests, for backups and restores.
public final class SkippedEndField {

    private SkippedEndField() {}

    /// Adds the field unless `skippedEnd` is 0, and returns `partition`.
    public static <M extends Message> M with(long skippedEnd, M partition) {
        if (skippedEnd > 0) {
            var content = ByteBuffer.allocate(Long.BYTES).putLong(skippedEnd);
            PrivateTag.SKIPPED_END.add(content.array(), partition);
        }
        return partition;
    }

    /// 0 if the field is missing or malformed.
    public static long read(Message partition) {
        return PrivateTag.SKIPPED_END
                .find(partition, Long.BYTES)
                .map(in -> Math.max(0, in.getLong()))
                .orElse(0L);
    }
}
