package io.millrace.wire;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Message;

/// The index of the metadata that a leader must have before it appends the batch of another node, as a tagged
/// field of Produce. A leader with older metadata would show dead letters by the rights for their earlier sources.
/// A Metadata request of a node with this field is answered when all event loops have that metadata.
public final class MetadataIndexField {

    private MetadataIndexField() {}

    public static void write(long index, Message request) {
        var content = ByteBuffer.allocate(Long.BYTES).putLong(index);
        PrivateTag.METADATA_INDEX.add(content.array(), request);
    }

    /// 0 if any metadata will do.
    public static long read(Message request) {
        return PrivateTag.METADATA_INDEX
                .find(request)
                .filter(in -> in.remaining() == Long.BYTES)
                .map(ByteBuffer::getLong)
                .orElse(0L);
    }
}
