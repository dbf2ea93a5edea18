package io.millrace.metadata.image;

/// The state of a registered node.
public enum NodeState {
    /// Timed out, or not ready yet: it leads no partition and is in no ISR.
    FENCED,

    /// It serves requests.
    ACTIVE,

    /// About to stop, demoted, or not able to write to its disk: it leads only partitions that no other node can
    /// lead. See also [Node#mayJoinIsr].
    RESIGNED
}
