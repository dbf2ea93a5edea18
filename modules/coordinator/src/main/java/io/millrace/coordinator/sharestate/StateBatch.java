package io.millrace.coordinator.sharestate;

import io.millrace.model.OffsetRange;

/// Consecutive records in the same state.
///
/// @param deliveryCount how often they were delivered
public record StateBatch(OffsetRange offsets, DeliveryState state, int deliveryCount) {}
