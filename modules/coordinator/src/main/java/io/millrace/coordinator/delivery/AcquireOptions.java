package io.millrace.coordinator.delivery;

/// How many records a member wants (KIP-1206).
///
/// @param maxRecords    the number of records after which it gets no further batch; positive
/// @param batchSize     the preferred number of records in one [AcquiredRecords]
/// @param isRecordLimit `maxRecords` is a strict limit, so a batch may be divided between members. Otherwise
///                      members get whole batches, which costs less.
public record AcquireOptions(int maxRecords, int batchSize, boolean isRecordLimit) {

    /// Whether `count` records are enough, so that it is not worth reading another partition for the rest.
    public boolean isEnough(int count) {
        return isRecordLimit ? count >= maxRecords : count >= maxRecords - maxRecords / 4;
    }
}
