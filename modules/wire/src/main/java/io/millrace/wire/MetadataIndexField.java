package io.millrace.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// The index of the metadata that a leader must have before it appends the batch of another node, as a tagged
/// field of Produce. A leader with older metadata would show dead letters by the rights for their earlier sources.
public final class MetadataIndexField {

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_004;

    private MetadataIndexField() {}

    public static void write(long index, ProduceRequestData request) {
        var content = ByteBuffer.allocate(Long.BYTES).putLong(index);
        request.unknownTaggedFields().add(new RawTaggedField(TAG, content.array()));
    }

    /// 0 if any metadata will do.
    public static long read(ProduceRequestData request) {
        for (var field : request.unknownTaggedFields())
            if (field.tag() == TAG && field.size() == Long.BYTES)
                return ByteBuffer.wrap(field.data()).getLong();
        return 0;
    }
}
