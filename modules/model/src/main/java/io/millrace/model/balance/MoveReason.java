package io.millrace.model.balance;

/// Why replicas are moved, the most urgent first.
public enum MoveReason {
    /// The partition has fewer copies than its replication factor.
    MISSING_COPIES,

    /// A node with a copy has been down for longer than the grace time.
    LOST_NODE,

    /// An operator empties a node with a copy.
    EMPTIED_NODE,

    /// Several copies are in one rack, and another rack has none.
    SAME_RACK,

    /// A node has more replicas or data than others.
    UNEVEN_REPLICAS,

    /// A node leads more partitions or traffic than others. Nothing is copied.
    UNEVEN_LEADERS
}
