package io.millrace.rpc.replication;

import io.millrace.model.PartitionId;

/// The position from which a follower fetches one partition next.
///
/// @param offset         the first offset that it does not have
/// @param logStartOffset the first offset in its log
/// @param leaderEpoch    the leader epoch that the follower knows
/// @param lastEpoch      the epoch of the record before `offset`, -1 when there is none
/// @param maxBytes       the most bytes of records in one response
public record FetchPosition(
        PartitionId partition, long offset, long logStartOffset, int leaderEpoch, int lastEpoch, int maxBytes) {}
