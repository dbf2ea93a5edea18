package io.millrace.rpc;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/// A tagged field that Millrace adds to Fetch responses for followers whose offset is out of range: the state of
/// the producers at the log start offset. Nodes of earlier versions ignore it.
public final class ProducerSnapshotField {

    /// Far above the tags of Kafka.
    private static final int TAG = 20000;

    private ProducerSnapshotField() {}

    /// Adds the field to the response for one partition.
    public static void add(PartitionData partition, ByteBuffer snapshot) {
        var bytes = new byte[snapshot.remaining()];
        snapshot.get(snapshot.position(), bytes);
        partition.unknownTaggedFields().add(new RawTaggedField(TAG, bytes));
    }

    /// The field's value; null if the response does not have it.
    static @Nullable ByteBuffer read(PartitionData partition) {
        for (var field : partition.unknownTaggedFields()) if (field.tag() == TAG) return ByteBuffer.wrap(field.data());
        return null;
    }
}
