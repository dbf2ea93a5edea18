package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// The largest timestamp of the original of a batch that was sent again, in a Produce response. Kafka's
/// response has the offsets of the original, but only this tells a client that did not write it what its
/// timestamps are. Other clients ignore the tagged field.
public final class OriginalTimestampField {

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_000;

    private static final short FIRST_VERSION_WITH_TAGS = 9;

    private OriginalTimestampField() {}

    /// @param version the version of the response
    public static void write(long timestampMs, PartitionProduceResponse response, short version) {
        if (version < FIRST_VERSION_WITH_TAGS) return;
        var bytes = ByteBuffer.allocate(Long.BYTES).putLong(timestampMs).array();
        response.unknownTaggedFields().add(new RawTaggedField(TAG, bytes));
    }

    /// Empty if the batch was not sent before.
    public static OptionalLong read(PartitionProduceResponse response) {
        for (var field : response.unknownTaggedFields())
            if (field.tag() == TAG && field.size() == Long.BYTES)
                return OptionalLong.of(ByteBuffer.wrap(field.data()).getLong());
        return OptionalLong.empty();
    }
}
