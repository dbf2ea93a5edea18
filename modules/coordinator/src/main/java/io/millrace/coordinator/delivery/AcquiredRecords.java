package io.millrace.coordinator.delivery;

import io.millrace.model.OffsetRange;

/// Consecutive records that a member has got.
///
/// @param deliveryCount how often they have been delivered, this time included
public record AcquiredRecords(OffsetRange offsets, int deliveryCount) {}
