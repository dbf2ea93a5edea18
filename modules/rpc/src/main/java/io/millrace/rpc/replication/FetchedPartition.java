package io.millrace.rpc.replication;

import io.millrace.model.PartitionId;
import io.millrace.model.PurgePoint;
import io.millrace.model.SegmentAge;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The response to a fetch for one partition.
///
/// @param code [Errors#NONE], or why there are no records
/// @param highWatermark that of the leader, -1 when unknown
/// @param logStartOffset that of the leader, -1 when unknown
/// @param divergingEpoch the last epoch that both logs may have in common, -1 when they do not diverge
/// @param divergingEnd the end offset of that epoch at the leader, -1 when the logs do not diverge
/// @param records batches, possibly none; the last may be incomplete. Valid until [FetchResult.Fetched#release]
///                       has run
/// @param producerSnapshot the state of the producers at `logStartOffset` if the offset was out of range; null
///                       when it is unknown
/// @param purgePoint that of the leader's log when the records were read
/// @param age that of the records; null if they are new, or the leader does not say
public record FetchedPartition(
        PartitionId partition,
        Errors code,
        long highWatermark,
        long logStartOffset,
        int divergingEpoch,
        long divergingEnd,
        ByteBuffer records,
        @Nullable ByteBuffer producerSnapshot,
        PurgePoint purgePoint,
        @Nullable SegmentAge age) {

    public FetchedPartition(
            PartitionId partition,
            Errors code,
            long highWatermark,
            long logStartOffset,
            int divergingEpoch,
            long divergingEnd,
            ByteBuffer records) {
        this(
                partition,
                code,
                highWatermark,
                logStartOffset,
                divergingEpoch,
                divergingEnd,
                records,
                null,
                PurgePoint.NONE,
                null);
    }
}
