package io.millrace.coordinator.group.state;

/// An assignment strategy that a classic member supports, `range` for example.
///
/// @param name     for which members vote
/// @param metadata the member's subscription, for the leader
public record AssignmentProtocol(String name, OpaqueBytes metadata) {}
