package io.millrace.coordinator.delivery;

import io.millrace.model.OffsetRange;

/// Consecutive records that have to be written to the dead-letter topic before they are archived.
public record DeadRecords(OffsetRange offsets, int deliveryCount, DeadReason reason) {}
