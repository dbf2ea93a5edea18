package io.millrace.rpc.replication;

import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.jspecify.annotations.Nullable;

/// A tagged field that Millrace adds to Fetch responses for followers whose offset is out of range: the state of
/// the producers at the log start offset. Nodes of earlier versions ignore it.
public final class ProducerSnapshotField {

    private ProducerSnapshotField() {}

    /// Adds the field to the response for one partition.
    public static void add(PartitionData partition, ByteBuffer snapshot) {
        var bytes = new byte[snapshot.remaining()];
        snapshot.get(snapshot.position(), bytes);
        PrivateTag.PRODUCER_SNAPSHOT.add(bytes, partition);
    }

    /// The field's value; null if the response does not have it.
    static @Nullable ByteBuffer read(PartitionData partition) {
        return PrivateTag.PRODUCER_SNAPSHOT.find(partition).orElse(null);
    }
}
