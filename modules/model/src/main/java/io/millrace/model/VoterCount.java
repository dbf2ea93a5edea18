package io.millrace.model;

import java.util.Collections;
import java.util.List;
import java.util.TreeSet;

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

    /// As [#forNodes], but three voters if two of three racks have a single node. Of five voters, the third rack
    /// would have a majority.
    ///
    /// @param racks the rack of each node; empty for a node without a rack
    public static int forRacks(List<String> racks) {
        var names = new TreeSet<>(racks);
        if (names.size() != 3 || names.contains("")) return forNodes(racks.size());
        long singleNodes = names.stream()
                .filter(name -> Collections.frequency(racks, name) == 1)
                .count();
        return singleNodes >= 2 ? 3 : 5;
    }
}
