package io.millrace.model.delay;

import io.millrace.model.record.LogRecord;

/// A delayed record that waits.
///
/// @param record    as consumers will get it, but without an offset
/// @param isOmitted whether key, value and headers are left out, because they exceed [#MAX_BYTES]
public record DelayedRecord(DelayedPosition position, LogRecord record, boolean isOmitted) {
    public static final long MAX_BYTES = 2 << 20;

    /// What a header takes in a response besides its contents.
    private static final int HEADER_BYTES = 8;

    /// @param stored with the time at which it is due as its timestamp
    public static DelayedRecord of(int partition, long arrival, LogRecord stored) {
        long dueMs = stored.timestampMs();
        boolean isOmitted = sizeOf(stored) > MAX_BYTES;
        var record = isOmitted
                ? LogRecord.of(dueMs, null, null)
                : new LogRecord(-1, dueMs, stored.key(), stored.value(), stored.headers());
        return new DelayedRecord(new DelayedPosition(dueMs, partition, arrival), record, isOmitted);
    }

    /// Its contents take no more than this in a response.
    public long sizeBytes() {
        return sizeOf(record);
    }

    private static long sizeOf(LogRecord record) {
        return record.sizeBytes() + (long) HEADER_BYTES * record.headers().size();
    }
}
