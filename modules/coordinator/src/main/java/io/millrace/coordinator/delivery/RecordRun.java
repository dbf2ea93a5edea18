package io.millrace.coordinator.delivery;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.model.OffsetRange;
import org.jspecify.annotations.Nullable;

/// Consecutive records in the same state, so that a thousand records cost as much as one.
///
/// @param first     the first offset
/// @param end       one past the last offset
/// @param isChanged whether the stored state is older
record RecordRun(long first, long end, DeliveryStatus status, boolean isChanged) {

    long count() {
        return end - first;
    }

    /// How many of the records are not in a final state.
    long unfinishedCount() {
        return status.isFinal() ? 0 : count();
    }

    RecordRun part(long partFirst, long partEnd) {
        return new RecordRun(partFirst, partEnd, status, isChanged);
    }

    /// The records in another state, which has to be stored.
    RecordRun changedTo(DeliveryStatus newStatus) {
        return new RecordRun(first, end, newStatus, true);
    }

    /// The records in another state, of which nothing has to be stored.
    RecordRun movedTo(DeliveryStatus newStatus) {
        return new RecordRun(first, end, newStatus, isChanged);
    }

    RecordRun stored() {
        return isChanged ? new RecordRun(first, end, status, false) : this;
    }

    /// Both runs as one; null if their states differ.
    @Nullable
    RecordRun joinedWith(RecordRun next) {
        return status.equals(next.status) ? new RecordRun(first, next.end, status, isChanged || next.isChanged) : null;
    }

    /// The form in which the state is stored. Who has a record is not: after a failure it is available again, as often
    /// delivered as before.
    StateBatch toStateBatch() {
        var offsets = new OffsetRange(first, end);
        return status.isAcquired()
                ? new StateBatch(offsets, DeliveryState.AVAILABLE, status.deliveryCount() - 1)
                : new StateBatch(offsets, status.state(), status.deliveryCount());
    }
}
