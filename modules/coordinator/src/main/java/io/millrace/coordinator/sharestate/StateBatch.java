package io.millrace.coordinator.sharestate;

import io.millrace.model.OffsetRange;

/// Consecutive records in the same state.
///
/// @param deliveryCount how often they were delivered
/// @param pause         before available records are delivered again
/// @param lock          of a delivery in progress, which `deliveryCount` does not include
public record StateBatch(OffsetRange offsets, DeliveryState state, int deliveryCount, Pause pause, RecordLock lock) {

    /// Without a lock.
    public StateBatch(OffsetRange offsets, DeliveryState state, int deliveryCount, Pause pause) {
        this(offsets, state, deliveryCount, pause, RecordLock.NONE);
    }
    /// Without a pause.
    public StateBatch(OffsetRange offsets, DeliveryState state, int deliveryCount) {
        this(offsets, state, deliveryCount, Pause.NONE);
    }

    /// Other records in the same state.
    public StateBatch at(long first, long end) {
        return new StateBatch(new OffsetRange(first, end), state, deliveryCount, pause, lock);
    }

    boolean hasSameState(StateBatch other) {
        return state == other.state
                && deliveryCount == other.deliveryCount
                && pause.equals(other.pause)
                && lock.equals(other.lock);
    }
}
