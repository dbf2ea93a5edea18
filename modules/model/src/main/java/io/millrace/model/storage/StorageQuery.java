package io.millrace.model.storage;

/// A question to one node about the object store.
public sealed interface StorageQuery {

    /// What the node uses of the store, and what the partitions that it leads have there.
    record Status() implements StorageQuery {}

    /// Deletes objects that this cluster has neither written nor adopted.
    ///
    /// @param topic           in its partitions that the node leads; empty for backups, and for the objects of no
    /// partition
    /// @param includesMissing also give up the records of missing objects
    record Discard(String topic, boolean isDryRun, boolean includesMissing) implements StorageQuery {}

    /// The next step of a comparison of the store with the metadata. Any node can take any step.
    ///
    /// @param topic  empty for all topics
    /// @param isDeep download all records, and verify their checksums
    /// @param cursor empty for the first step, else [StorageAnswer.Verified#cursor] of the step before
    record Verify(String topic, boolean isDeep, String cursor) implements StorageQuery {}
}
