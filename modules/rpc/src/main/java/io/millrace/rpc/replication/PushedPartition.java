package io.millrace.rpc.replication;

import io.millrace.model.PurgePoint;
import org.jspecify.annotations.Nullable;

/// What a leader pushes for one subscription of a [ReplicationStream].
///
/// @param <R> the records: in a file at the leader, in memory at the follower
public sealed interface PushedPartition<R> {

    /// The number of [FollowerReport.Subscribe].
    long subscription();

    /// The follower's log matches the leader's, and continues with these records.
    ///
    /// @param records   whole batches; null if only the leader's offsets have changed
    /// @param endOffset where the follower's log ends with them
    record Records<R>(
            long subscription,
            @Nullable R records,
            long endOffset,
            long highWatermark,
            long logStartOffset,
            PurgePoint purgePoint)
            implements PushedPartition<R> {}

    /// The leader has ended the subscription. A fetch tells the follower why, or lets it catch up.
    record Ended<R>(long subscription) implements PushedPartition<R> {}
}
