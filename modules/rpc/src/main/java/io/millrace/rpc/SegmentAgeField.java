package io.millrace.rpc;

import io.millrace.model.OffsetRange;
import io.millrace.model.SegmentAge;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/// A tagged field that Millrace adds to Fetch responses with records for followers: their [SegmentAge], as five
/// 64-bit numbers. Nodes of earlier versions ignore it.
public final class SegmentAgeField {

    /// The next tag after that of [PurgePointField].
    private static final int TAG = 20002;

    private SegmentAgeField() {}

    /// Adds the field to the response for one partition.
    public static void add(PartitionData partition, SegmentAge age) {
        var bytes = ByteBuffer.allocate(5 * Long.BYTES)
                .putLong(age.offsets().first())
                .putLong(age.offsets().end())
                .putLong(age.firstAgeMs())
                .putLong(age.lastAgeMs())
                .putLong(age.horizonClockMs());
        partition.unknownTaggedFields().add(new RawTaggedField(TAG, bytes.array()));
    }

    static @Nullable SegmentAge read(PartitionData partition) {
        for (var field : partition.unknownTaggedFields()) {
            if (field.tag() != TAG) continue;
            var bytes = ByteBuffer.wrap(field.data());
            var offsets = new OffsetRange(bytes.getLong(), bytes.getLong());
            return new SegmentAge(offsets, bytes.getLong(), bytes.getLong(), bytes.getLong());
        }
        return null;
    }
}
