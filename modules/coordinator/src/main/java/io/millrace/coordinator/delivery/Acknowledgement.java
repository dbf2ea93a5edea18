package io.millrace.coordinator.delivery;

import io.millrace.model.OffsetRange;

/// What a member did with consecutive records.
///
/// @param error           why they were released or rejected; empty if the member does not say
/// @param keepsLockLength whether a renewal is as long as the lock that it replaces, whatever the limits say
public record Acknowledgement(OffsetRange offsets, AcknowledgeType type, String error, boolean keepsLockLength) {

    /// As Kafka's clients send it.
    public Acknowledgement(OffsetRange offsets, AcknowledgeType type) {
        this(offsets, type, "", false);
    }
}
