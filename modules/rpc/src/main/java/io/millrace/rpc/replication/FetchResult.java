package io.millrace.rpc.replication;

import java.util.List;

/// The outcome of one fetch from a leader.
public sealed interface FetchResult {

    /// The leader responded.
    ///
    /// @param partitions only those with new records or other changes
    /// @param release    releases the memory of all records; call it exactly once, on any thread
    record Fetched(List<FetchedPartition> partitions, Runnable release) implements FetchResult {}

    /// The connection or the fetch session was lost. The next fetch must name all positions again.
    ///
    /// @param reason for the log, without a capital letter or a full stop
    record SessionLost(String reason) implements FetchResult {}
}
