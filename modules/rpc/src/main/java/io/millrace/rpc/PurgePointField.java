package io.millrace.rpc;

import io.millrace.model.PurgePoint;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// A tagged field that Millrace adds to Fetch responses for followers: the [PurgePoint] of the leader's log, as two
/// 64-bit numbers. It is left out if nothing is purged. Nodes of earlier versions ignore it.
public final class PurgePointField {

    /// The next tag after that of [ProducerSnapshotField].
    private static final int TAG = 20001;

    private PurgePointField() {}

    /// Adds the field to the response for one partition.
    public static void add(PartitionData partition, PurgePoint point) {
        if (point.end() == 0) return;
        var bytes = ByteBuffer.allocate(2 * Long.BYTES).putLong(point.end()).putLong(point.version());
        partition.unknownTaggedFields().add(new RawTaggedField(TAG, bytes.array()));
    }

    static PurgePoint read(PartitionData partition) {
        for (var field : partition.unknownTaggedFields()) {
            if (field.tag() != TAG) continue;
            var bytes = ByteBuffer.wrap(field.data());
            return new PurgePoint(bytes.getLong(), bytes.getLong());
        }
        return PurgePoint.NONE;
    }
}
