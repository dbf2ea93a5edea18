package io.millrace.replica.fetch;

import io.millrace.model.PartitionId;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.FetchPosition;
import io.millrace.rpc.replication.FetchedPartition;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A replica that follows its leader during one leader epoch, as the fetchers see it: where to fetch, and what to
/// do with the responses. Belongs to the partition's loop.
public interface Follower {

    /// What to do after a fetch response has been applied.
    sealed interface Action {

        /// Continue to fetch.
        ///
        /// @param hasMore whether the leader has more records that it can send at once
        record Continue(boolean hasMore) implements Action {}

        /// The log must be truncated to `end`: from there on it differs from the leader's.
        record Truncate(long end) implements Action {}

        /// The log must be cleared and restarted at `start`: the leader has deleted the records that would follow
        /// in this log.
        ///
        /// @param producerSnapshot the state of the producers at `start`; null if it is unknown
        record Restart(long start, @Nullable ByteBuffer producerSnapshot) implements Action {}

        /// The log must be cleared and copied again: it cannot be continued so that readers get the same as from
        /// the leader's compacted log.
        record StartAnew() implements Action {}

        /// The log of a leader must be cleared and restarted at `start`, where the records in the object store
        /// end.
        record SkipTo(long start) implements Action {}

        /// Try again later; `reason` is a clause for the log.
        record Backoff(String reason) implements Action {}
    }

    PartitionId id();

    String topic();

    long logEndOffset();

    /// This node.
    int nodeId();

    /// The node id of the leader.
    int leader();

    /// Whether the partition still fetches from this leader in this epoch.
    boolean isCurrent();

    /// Whether this replica is in the ISR or an eligible leader replica.
    boolean isInSyncOrEligible();

    /// The position to fetch from next.
    ///
    /// @param maxBytes the most bytes to be sent, unless the next batch is larger
    FetchPosition fetchPosition(int maxBytes);

    /// The log start offset as synced to disk.
    long logStart();

    /// Applies a leader's fetch response; its bytes are not needed any more when this returns.
    Action onFetched(FetchedPartition fetched, int maxBytes);

    /// Clears or shortens the log on a file thread, as `action` says. The partition then gets a new follower.
    void truncate(Action action);

    /// The durable offset to report to the leader; null when there is nothing new.
    @Nullable
    DurableOffset pollDurableOffset();

    /// Counts a failed fetch.
    ///
    /// @return how many failed in a row before it
    int countFailure();

    /// See [FetchedBacklog#lastBytes].
    int lastBacklogBytes();

    /// The connection to the leader has broken.
    void onConnectionLost();

    /// The partition is fetched over a new connection. So the durable offset is reported again, but only after the
    /// leader's next response.
    void resetReported();
}
