package io.millrace.request;

import io.millrace.model.metrics.ClientState;

/// The limits of the fetch session caches of all loops together.
///
/// @param sessions   maximum number of sessions
/// @param partitions maximum number of partitions in all sessions
public record SessionLimits(int sessions, int partitions) {

    /// Estimated heap of a session per partition; an upper bound.
    public static final long SESSION_BYTES_PER_PARTITION = 512;

    /// Limits the partitions to as many as fit into the budget of `kind`.
    public static SessionLimits forHeap(ClientState kind, int sessions) {
        long positions = kind.budgetBytes(Runtime.getRuntime().maxMemory()) / SESSION_BYTES_PER_PARTITION;
        return new SessionLimits(sessions, (int) Math.min(Integer.MAX_VALUE, positions));
    }

    /// How much of the tighter limit is used.
    public long usedPercent(int usedSessions, int usedPartitions) {
        return Math.max(100L * usedSessions / Math.max(1, sessions), 100L * usedPartitions / Math.max(1, partitions));
    }
}
