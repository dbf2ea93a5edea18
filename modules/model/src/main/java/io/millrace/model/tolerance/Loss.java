package io.millrace.model.tolerance;

import java.util.Collection;
import java.util.List;
import java.util.function.IntPredicate;

/// The loss of some nodes, and the rules for what survives it. The status of a cluster and the check before a stop
/// both apply these rules.
///
/// @param isLost tests the id of a node
public record Loss(IntPredicate isLost) {

    public static final Loss NONE = new Loss(_ -> false);

    /// The loss of one node.
    public static Loss of(int node) {
        return new Loss(id -> id == node);
    }

    /// This loss, together with that of other nodes.
    public Loss and(Collection<Integer> nodes) {
        return new Loss(isLost.or(nodes::contains));
    }

    /// Whether the metadata quorum goes on. Without it, no leader acknowledges writes.
    public boolean keepsMajority(List<Integer> voters) {
        return spareVotes(voters) >= 0;
    }

    /// How many more voters may fail; negative without a majority.
    public int spareVotes(List<Integer> voters) {
        return countRemaining(voters) - (voters.size() / 2 + 1);
    }

    /// Whether a partition goes on taking writes with `acks=all`.
    public boolean keepsWritable(List<Integer> inSync, int minInSync) {
        return countRemaining(inSync) >= minInSync;
    }

    /// Whether a partition keeps its committed records, even if the nodes never return.
    ///
    /// @param complete the replicas that have all these records
    public boolean keepsRecords(List<Integer> complete) {
        return countRemaining(complete) > 0;
    }

    private int countRemaining(List<Integer> nodes) {
        int count = 0;
        for (int id : nodes) if (!isLost.test(id)) count++;
        return count;
    }
}
