package io.millrace.model;

/// How many nodes of a cluster vote on its metadata.
///
/// The number is odd, because an even number tolerates no more failures than one voter less.
public final class VoterCount {
    private VoterCount() {}

    /// One voter in clusters of 1 or 2 nodes, three with 3 or 4 nodes, five with more.
    ///
    /// @param nodes not counting those that are being emptied
    public static int forNodes(int nodes) {
        if (nodes >= 5) return 5;
        return nodes >= 3 ? 3 : 1;
    }
}
