package io.millrace.wire;

import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;

/// Marks an error in a Produce response whose batch is in the log all the same. Kafka's codes do not tell:
/// `NOT_LEADER_OR_FOLLOWER` also answers a batch that waits for its commit when the leader changes. A producer
/// without an id would write it twice if it sent it again. Other clients ignore the tagged field.
public final class RefusedAfterAppendField {

    private static final short FIRST_VERSION_WITH_TAGS = 9;

    private RefusedAfterAppendField() {}

    /// @param version the version of the response
    public static void write(PartitionProduceResponse response, short version) {
        if (version >= FIRST_VERSION_WITH_TAGS) PrivateTag.REFUSED_AFTER_APPEND.add(response);
    }

    public static boolean isIn(PartitionProduceResponse response) {
        return PrivateTag.REFUSED_AFTER_APPEND.isIn(response);
    }
}
