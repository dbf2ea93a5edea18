package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.AcquireOptions;

/// A member wants records of a partition.
///
/// @param session    releases what the member has when it ends
/// @param maxBytes   maximum bytes of records; the first batch may exceed it
/// @param partitions of how many the member wants records
/// @param taken      how many records it has got of other partitions
public record AcquireRequest(ShareSession session, AcquireOptions options, int maxBytes, int partitions, int taken) {

    String member() {
        return session.member();
    }

    /// What the member still wants after it got so many records and bytes.
    public AcquireRequest after(int records, long bytes) {
        return withRecords(options.maxRecords() - records, (int) (maxBytes - bytes), taken + records);
    }

    /// The same, but at most so many records.
    AcquireRequest limitedTo(int records) {
        return withRecords(Math.min(options.maxRecords(), records), maxBytes, taken);
    }

    /// The same, but at most so many bytes.
    public AcquireRequest limitedToBytes(int bytes) {
        return new AcquireRequest(session, options, Math.min(maxBytes, bytes), partitions, taken);
    }

    private AcquireRequest withRecords(int maxRecords, int newMaxBytes, int newTaken) {
        var newOptions = new AcquireOptions(maxRecords, options.batchSize(), options.isRecordLimit());
        return new AcquireRequest(session, newOptions, newMaxBytes, partitions, newTaken);
    }
}
