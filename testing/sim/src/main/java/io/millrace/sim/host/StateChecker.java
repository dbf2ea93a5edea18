package io.millrace.sim.host;

import io.millrace.sim.InvariantViolation;
import java.util.HashMap;
import java.util.Map;

/// Checks that all nodes have the same state at the same index of the metadata log, whether they replayed the log
/// or loaded a snapshot.
public final class StateChecker {

    private final String invariant;
    private final String description;
    private final Map<Long, Long> hashByIndex = new HashMap<>();

    /// @param invariant   its id
    /// @param description describes the state that is compared
    public StateChecker(String invariant, String description) {
        this.invariant = invariant;
        this.description = description;
    }

    /// Compares the state of a node at `index` with that of the first node that was there.
    public void compare(int node, long index, long hash) {
        var known = hashByIndex.putIfAbsent(index, hash);
        if (known != null && known != hash)
            throw new InvariantViolation(
                    invariant,
                    "%s at index %d has the hash %016x on node %d, but %016x on another node"
                            .formatted(description, index, hash, node, known));
    }
}
