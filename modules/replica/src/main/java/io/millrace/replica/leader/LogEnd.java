package io.millrace.replica.leader;

/// The end of a leader's log at a point in time.
///
/// @param writtenBytes how much this leader has written in its leader epoch
/// @param atNs         in the loop's running time (`ShardReplication.runningNs`)
record LogEnd(long offset, long writtenBytes, long atNs) {}
