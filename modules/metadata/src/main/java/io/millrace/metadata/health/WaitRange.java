package io.millrace.metadata.health;

/// How long the recent waits for something have taken, without their extremes. One node is slower than another
/// only if its `lowMs` is far above the other's `highMs`. So nodes that become slow together are never told apart.
///
/// @param lowMs  most waits, and the latest, took at least this long
/// @param highMs most waits, and the latest, took at most this long
public record WaitRange(long lowMs, long highMs) {}
