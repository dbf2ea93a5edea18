package io.millrace.wire;

import java.util.Collection;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.jspecify.annotations.Nullable;

/// Turns an unclean election into the recovery of partitions, as a tagged field of ElectLeaders: the largest live
/// replica leads, and a partition without a live replica starts over on other nodes. Other brokers ignore the
/// field.
public final class PartitionRecoveryField {

    /// The first version of ElectLeaders with tagged fields.
    public static final short VERSION = 2;

    private PartitionRecoveryField() {}

    /// A request that recovers partitions.
    ///
    /// @param partitions null for all that have no leader
    public static ElectLeadersRequest newRequest(@Nullable Collection<TopicPartition> partitions, int timeoutMs) {
        var request = new ElectLeadersRequest.Builder(ElectionType.UNCLEAN, partitions, timeoutMs).build(VERSION);
        PrivateTag.PARTITION_RECOVERY.add(request.data());
        return request;
    }

    public static boolean isIn(ElectLeadersRequestData request) {
        return PrivateTag.PARTITION_RECOVERY.isIn(request);
    }
}
