package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;

/// The largest timestamp of the original of a batch that was sent again, in a Produce response. Kafka's
/// response has the offsets of the original, but only this tells a client that did not write it what its
/// timestamps are. Other clients ignore the tagged field.
public final class OriginalTimestampField {

    private static final short FIRST_VERSION_WITH_TAGS = 9;

    private OriginalTimestampField() {}

    /// @param version the version of the response
    public static void write(long timestampMs, PartitionProduceResponse response, short version) {
        if (version < FIRST_VERSION_WITH_TAGS) return;
        var bytes = ByteBuffer.allocate(Long.BYTES).putLong(timestampMs).array();
        PrivateTag.ORIGINAL_TIMESTAMP.add(bytes, response);
    }

    /// Empty if the batch was not sent before.
    public static OptionalLong read(PartitionProduceResponse response) {
        var field = PrivateTag.ORIGINAL_TIMESTAMP.find(response).filter(in -> in.remaining() == Long.BYTES);
        return field.isPresent() ? OptionalLong.of(field.get().getLong()) : OptionalLong.empty();
    }
}
