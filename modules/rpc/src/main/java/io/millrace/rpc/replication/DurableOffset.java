package io.millrace.rpc.replication;

import io.millrace.model.PartitionId;

/// How far a follower has synced one partition to its disk.
///
/// @param leaderEpoch the epoch in which it follows
/// @param end         the first offset that is not on its disk
public record DurableOffset(PartitionId partition, int leaderEpoch, long end) {}
