package io.millrace.wire;

import io.millrace.model.OffsetRange;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;

/// The offsets that DeleteRecords has last deleted in a partition, as far as its leader knows: two i64.
///
/// The partitions of a ListOffsets response for the earliest offsets have it if the request has the empty field.
public final class DeletedOnRequestField {
    private static final int BYTES = 2 * Long.BYTES;

    private DeletedOnRequestField() {}

    /// Adds the field unless the range is empty, and returns `partition`.
    public static ListOffsetsPartitionResponse with(OffsetRange deleted, ListOffsetsPartitionResponse partition) {
        if (deleted.count() == 0) return partition;
        var bytes = ByteBuffer.allocate(BYTES).putLong(deleted.first()).putLong(deleted.end());
        return PrivateTag.DELETED_ON_REQUEST.add(bytes.array(), partition);
    }

    /// An empty range if the field is missing.
    public static OffsetRange read(ListOffsetsPartitionResponse partition) {
        return PrivateTag.DELETED_ON_REQUEST
                .find(partition, BYTES)
                .map(field -> new OffsetRange(field.getLong(), field.getLong()))
                .orElse(OffsetRange.EMPTY);
    }
}
