package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// A step of the consistent cut for a backup, or its result, as a tagged field of ListTransactions between nodes.
/// `CutCodec` encodes its contents.
public final class CutField {

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_018;

    private CutField() {}

    public static <M extends ApiMessage> M add(byte[] contents, M message) {
        message.unknownTaggedFields().add(new RawTaggedField(TAG, contents));
        return message;
    }

    public static Optional<ByteBuffer> find(ApiMessage message) {
        for (var field : message.unknownTaggedFields())
            if (field.tag() == TAG) return Optional.of(ByteBuffer.wrap(field.data()));
        return Optional.empty();
    }
}
