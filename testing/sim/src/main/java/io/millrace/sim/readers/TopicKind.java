package io.millrace.sim.readers;

/// What sets a topic apart from the plain topic beside it, and the event in the middle of a run.
enum TopicKind {
    /// It grows in key order. The plain topic gets the same partitions without splits.
    GROWN,
    /// A view that hides records. Both topics lose the records that they have so far.
    VIEW,
    /// It is deleted, and restored. In between it may be created again.
    RESTORED,
    /// It is deleted, and created again. The earlier records of the plain topic no longer count.
    RECREATED,
    /// A mirror takes over, and applications move to its cluster.
    MIRROR,
    /// It has markers and aborted records. Both topics lose the records that they have so far.
    TRANSACTIONS
}
