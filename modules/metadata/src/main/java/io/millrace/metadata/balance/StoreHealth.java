package io.millrace.metadata.balance;

/// Whether a node can use the object store. Nodes exchange the positions, so new values are added at the end.
public enum StoreHealth {
    /// It does not matter, has just changed, or is not reported.
    UNKNOWN,
    WORKING,
    FAILED
}
