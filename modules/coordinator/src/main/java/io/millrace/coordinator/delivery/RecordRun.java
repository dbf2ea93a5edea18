package io.millrace.coordinator.delivery;

import io.millrace.model.OffsetRange;

/// Records in the same state, so that a thousand records cost as much as one. Finished records may lie between
/// them.
///
/// @param first     no record of the run is before it
/// @param end       no record of the run is at or after it
/// @param count     the number of its records
/// @param isChanged whether the stored state is older
record RecordRun(long first, long end, long count, DeliveryStatus status, boolean isChanged) {
    OffsetRange offsets() {
        return new OffsetRange(first, end);
    }

    RecordRun part(long partFirst, long partEnd, long partCount) {
        return new RecordRun(partFirst, partEnd, partCount, status, isChanged);
    }

    RecordRun withChanged(boolean isNowChanged) {
        return new RecordRun(first, end, count, status, isNowChanged);
    }
}
