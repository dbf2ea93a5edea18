package io.millrace.metadata.balance;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.InsertionOrdered;
import java.util.Map;
import java.util.Set;

/// Everything that a plan depends on.
///
/// @param loads     what each node has last reported; nodes may be missing
/// @param lostNodes nodes that have been down for longer than the grace time: their copies are made elsewhere
/// @param defaults  the replication factors of topics without one of their own
/// @param isOn      whether the cluster is balanced; if not, only nodes that an operator empties are
public record BalanceInput(
        ClusterImage image,
        Map<Integer, NodeLoad> loads,
        Set<Integer> lostNodes,
        ReplicationDefaults defaults,
        boolean isOn) {

    public BalanceInput {
        loads = InsertionOrdered.copyOf(loads);
        lostNodes = InsertionOrdered.copyOf(lostNodes);
    }

    NodeLoad load(int node) {
        return loads.getOrDefault(node, NodeLoad.UNKNOWN);
    }
}
