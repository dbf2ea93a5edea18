package io.millrace.coordinator.delivery;

import io.millrace.model.OffsetRange;

/// Consecutive records that have to be written to the dead-letter topic before they are archived.
///
/// @param error what their last worker has said; empty if nothing
public record DeadRecords(OffsetRange offsets, int deliveryCount, DeadReason reason, String error) {

    /// The reason and the error, for people.
    public String message() {
        return error.isEmpty() ? reason.text() : reason.text() + ": " + error;
    }
}
