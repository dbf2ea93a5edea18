package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/// Questions about what a node has seen, and their answers, as tagged fields of DescribeCluster. Everybody may
/// send that request, so the node limits the answer to what the sender may know. Older nodes ignore the fields.
public enum ActivityField {
    /// `ClientCodec` encodes the contents.
    CLIENTS(PrivateTag.CLIENTS),

    /// The same question, about one topic or group. `ConditionsCodec` encodes the answer.
    CONDITIONS(PrivateTag.CONDITIONS),

    /// The same question, about where clients have begun to read. `ClientCodec` encodes the answer.
    READERS(PrivateTag.READERS),

    /// The same question, about how clients place keys. `ClientCodec` encodes the answer.
    KEYS(PrivateTag.KEYS);

    private final PrivateTag tag;

    ActivityField(PrivateTag tag) {
        this.tag = tag;
    }

    public <M extends ApiMessage> M add(byte[] contents, M message) {
        return tag.add(contents, message);
    }

    public Optional<ByteBuffer> find(ApiMessage message) {
        return tag.find(message);
    }
}
