package io.millrace.rpc.replication;

import io.millrace.model.PurgePoint;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/// A tagged field that Millrace adds to Fetch responses for followers: the [PurgePoint] of the leader's log, as
/// two 64-bit numbers. It is left out if nothing is purged. Nodes of earlier versions ignore it.
public final class PurgePointField {

    private PurgePointField() {}

    /// Adds the field to the response for one partition.
    public static void add(PartitionData partition, PurgePoint point) {
        if (point.end() == 0) return;
        var bytes = ByteBuffer.allocate(2 * Long.BYTES).putLong(point.end()).putLong(point.version());
        PrivateTag.PURGE_POINT.add(bytes.array(), partition);
    }

    static PurgePoint read(PartitionData partition) {
        return PrivateTag.PURGE_POINT
                .find(partition)
                .map(in -> new PurgePoint(in.getLong(), in.getLong()))
                .orElse(PurgePoint.NONE);
    }
}
