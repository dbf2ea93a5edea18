package io.millrace.coordinator.delivery;

/// A time on both clocks.
///
/// @param ms     on a clock that does not go back, and means nothing to other nodes
/// @param wallMs since 1970
public record Moment(long ms, long wallMs) {}
