package io.millrace.metadata.image;

/// Names an object of a partition in the object store. No two objects of a partition get the same id.
///
/// @param leaderEpoch that of the leader that wrote the object; only in this epoch can it be committed
/// @param nonce       random, so that ids do not repeat even if metadata is restored from an older state
public record ObjectId(int leaderEpoch, long nonce) {}
