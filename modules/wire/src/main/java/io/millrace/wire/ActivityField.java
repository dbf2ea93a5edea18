package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// Questions about what a node has seen, and their answers, as tagged fields of DescribeCluster. Everybody may
/// send that request, so the node limits the answer to what the sender may know. Older nodes ignore the fields.
public enum ActivityField {
    /// `ClientCodec` encodes the contents.
    CLIENTS(20_040),

    /// The same question, about one topic or group. `ConditionsCodec` encodes the answer.
    CONDITIONS(20_041),

    /// The same question, about where clients have begun to read. `ClientCodec` encodes the answer.
    READERS(20_042);

    /// Far above the tags that Kafka assigns.
    private final int tag;

    ActivityField(int tag) {
        this.tag = tag;
    }

    public <M extends ApiMessage> M add(byte[] contents, M message) {
        message.unknownTaggedFields().add(new RawTaggedField(tag, contents));
        return message;
    }

    public Optional<ByteBuffer> find(ApiMessage message) {
        for (var field : message.unknownTaggedFields())
            if (field.tag() == tag) return Optional.of(ByteBuffer.wrap(field.data()));
        return Optional.empty();
    }
}
