package io.millrace.wire;

import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// Marks an error in a Produce response whose batch is in the log all the same. Kafka's codes do not tell:
/// `NOT_LEADER_OR_FOLLOWER` also answers a batch that waits for its commit when the leader changes. A producer
/// without an id would write it twice if it sent it again. Other clients ignore the tagged field.
public final class RefusedAfterAppendField {

    /// Far above the tags that Kafka assigns, and not that of [OriginalTimestampField].
    private static final int TAG = 20_001;

    private static final short FIRST_VERSION_WITH_TAGS = 9;

    private RefusedAfterAppendField() {}

    /// @param version the version of the response
    public static void write(PartitionProduceResponse response, short version) {
        if (version >= FIRST_VERSION_WITH_TAGS)
            response.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    }

    public static boolean isIn(PartitionProduceResponse response) {
        return response.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }
}
