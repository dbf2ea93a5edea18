package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.DelayLogEntry.Delivered;
import io.millrace.coordinator.delay.DelaySchedule.Delivery;
import io.millrace.model.record.LogRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A batch of records that is being delivered.
final class InFlightBatch {

    enum State {
        /// Its [Delivered] entry is not committed yet.
        DECIDED,

        /// It has to be written to its topic.
        COMMITTED,

        /// It is being written.
        SENT
    }

    final TargetPartition target;

    /// When its first record was due, or later.
    final long dueMs;

    State state = State.DECIDED;

    private Delivery delivery;

    InFlightBatch(TargetPartition target, Delivered entry, @Nullable List<LogRecord> records, long dueMs, int codec) {
        this.target = target;
        this.dueMs = dueMs;
        this.delivery = new Delivery(-1, entry, records, codec);
    }

    /// @param entry the same as before, or the one that replaces it with another producer
    void onCommitted(long entryOffset, Delivered entry) {
        delivery = new Delivery(entryOffset, entry, delivery.records(), delivery.codec());
        state = State.COMMITTED;
    }

    /// Its records have to be read from the log again.
    void dropRecords() {
        delivery = new Delivery(delivery.entryOffset(), delivery.entry(), null, delivery.codec());
    }

    /// With the offset -1 until it is committed.
    Delivery delivery() {
        return delivery;
    }

    /// Null if they are not in memory.
    @Nullable
    List<LogRecord> records() {
        return delivery.records();
    }

    long producerId() {
        return delivery.entry().producerId();
    }

    long firstRecord() {
        return delivery.entry().offsets().getFirst();
    }
}
