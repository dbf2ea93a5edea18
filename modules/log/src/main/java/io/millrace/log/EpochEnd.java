package io.millrace.log;

/// Where the records of a leader epoch end, as in Kafka's OffsetsForLeaderEpoch response.
///
/// @param epoch     the requested epoch, or the nearest earlier one that has records here; -1 when unknown
/// @param endOffset one past its last offset; -1 when unknown
public record EpochEnd(int epoch, long endOffset) {

    public static final EpochEnd UNKNOWN = new EpochEnd(-1, -1);
}
