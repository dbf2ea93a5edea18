package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// A question about the object store, or its answer, as a tagged field of ListPartitionReassignments, which needs
/// the right to describe the cluster. Older nodes ignore the field. `StorageCodec` encodes its contents.
public final class StorageField {

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_001;

    private StorageField() {}

    public static <M extends ApiMessage> M add(byte[] contents, M message) {
        message.unknownTaggedFields().add(new RawTaggedField(TAG, contents));
        return message;
    }

    public static Optional<ByteBuffer> find(ApiMessage message) {
        return message.unknownTaggedFields().stream()
                .filter(field -> field.tag() == TAG)
                .findFirst()
                .map(field -> ByteBuffer.wrap(field.data()));
    }
}
