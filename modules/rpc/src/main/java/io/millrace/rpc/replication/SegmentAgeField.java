package io.millrace.rpc.replication;

import io.millrace.model.OffsetRange;
import io.millrace.model.SegmentAge;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.jspecify.annotations.Nullable;

/// A tagged field that Millrace adds to Fetch responses with records for followers: their [SegmentAge], as five
/// 64-bit numbers. Nodes of earlier versions ignore it.
public final class SegmentAgeField {

    private SegmentAgeField() {}

    /// Adds the field to the response for one partition.
    public static void add(PartitionData partition, SegmentAge age) {
        var bytes = ByteBuffer.allocate(5 * Long.BYTES)
                .putLong(age.offsets().first())
                .putLong(age.offsets().end())
                .putLong(age.firstAgeMs())
                .putLong(age.lastAgeMs())
                .putLong(age.horizonClockMs());
        PrivateTag.SEGMENT_AGE.add(bytes.array(), partition);
    }

    static @Nullable SegmentAge read(PartitionData partition) {
        return PrivateTag.SEGMENT_AGE
                .find(partition)
                .map(in -> new SegmentAge(
                        new OffsetRange(in.getLong(), in.getLong()), in.getLong(), in.getLong(), in.getLong()))
                .orElse(null);
    }
}
