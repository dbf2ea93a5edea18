package io.millrace.request;

/// The limits of the fetch session caches of all loops together.
///
/// @param sessions   maximum number of sessions
/// @param partitions maximum number of partitions in all sessions
public record SessionLimits(int sessions, int partitions) {

    /// Estimated heap of a session per partition; an upper bound.
    private static final long SESSION_BYTES_PER_PARTITION = 512;

    /// All sessions together may take the maximum heap size divided by this.
    private static final long HEAP_DIVISOR = 8;

    /// Limits the partitions to as many as fit into an eighth of the heap.
    public static SessionLimits forHeap(int sessions) {
        long positions = Runtime.getRuntime().maxMemory() / HEAP_DIVISOR / SESSION_BYTES_PER_PARTITION;
        return new SessionLimits(sessions, (int) Math.min(Integer.MAX_VALUE, positions));
    }
}
