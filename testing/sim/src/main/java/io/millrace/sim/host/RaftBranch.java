package io.millrace.sim.host;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One history of the simulated metadata log: its committed entries, and who may add to them. There is only one,
/// until the disk of a voter goes back.
final class RaftBranch {

    private record Committed(long term, RaftEntry entry) {}

    private final List<Committed> entries = new ArrayList<>();

    final StateChecker stateChecker = new StateChecker("M3", "what was read of the log");

    List<Integer> voters = List.of();

    @Nullable
    LeaderTerm latestLeader;

    /// Of the latest election.
    long term;

    void commit(long entryTerm, RaftEntry entry) {
        entries.add(new Committed(entryTerm, entry));
        if (!entry.isData()) voters = entry.voters();
    }

    long endIndex() {
        return entries.size();
    }

    /// @param index from 1
    RaftEntry entry(long index) {
        return entries.get((int) index - 1).entry();
    }

    long termAt(long index) {
        return index == 0 ? 0 : entries.get((int) index - 1).term();
    }

    /// A new branch with the entries up to `index`.
    RaftBranch upTo(long index) {
        var branch = new RaftBranch();
        if (index > 0) branch.voters = List.of(1);
        entries.subList(0, (int) index).forEach(each -> branch.commit(each.term(), each.entry()));
        return branch;
    }

    /// The last index up to which both branches have the same entries.
    long commonIndex(RaftBranch other) {
        int index = 0;
        while (index < Math.min(endIndex(), other.endIndex())
                && entries.get(index).equals(other.entries.get(index))) index++;
        return index;
    }
}
