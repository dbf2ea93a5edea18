package io.millrace.sim.host;

import io.millrace.model.Promise;
import io.millrace.quorum.log.MetadataLog.Committed;
import io.millrace.quorum.log.MetadataLog.Lost;
import io.millrace.quorum.log.MetadataLog.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One term of a voter as Raft leader, as that voter sees it. Others may have elected a new leader already; until
/// the voter learns of it, it accepts proposals, which are all lost.
final class LeaderTerm {

    private static final long MAJORITY_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(1000);

    /// An uncommitted entry in the leader's log. Followers may not have it.
    private record Proposal(RaftEntry entry, Promise<Outcome> promise, Executor loop) {

        void complete(Outcome outcome) {
            try {
                loop.execute(() -> promise.complete(outcome));
            } catch (RejectedExecutionException e) {
                // the process that proposed it is gone
            }
        }
    }

    /// A committed entry. The proposer is notified when the leader has applied it.
    private record CommittedProposal(long index, Proposal proposal) {}

    private final SimMetadataLog log;
    private final long term;
    private final long startNs;
    private final List<Proposal> uncommitted = new ArrayList<>();
    private final Queue<CommittedProposal> unapplied = new ArrayDeque<>();
    private final Map<Integer, Long> lastContactNs = new HashMap<>();
    private long firstIndex = Long.MAX_VALUE;
    private int replicatedCount;
    private boolean hasEnded;

    /// @param voters the current voter set; the first entry of the term repeats it
    LeaderTerm(SimMetadataLog log, long term, long nowNs, List<Integer> voters) {
        this.log = log;
        this.term = term;
        this.startNs = nowNs;
        uncommitted.add(new Proposal(RaftEntry.voterSet(voters), new Promise<>(), Runnable::run));
    }

    SimMetadataLog log() {
        return log;
    }

    long term() {
        return term;
    }

    /// The index of the first entry of this term, or `Long.MAX_VALUE` until it is committed. The voter does not
    /// act as leader before it has applied this entry.
    long firstIndex() {
        return firstIndex;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    void propose(RaftEntry entry, Promise<Outcome> promise, Executor loop) {
        var proposal = new Proposal(entry, promise, loop);
        if (hasEnded) proposal.complete(new Lost("this node does not lead any more"));
        else uncommitted.add(proposal);
    }

    /// The first uncommitted entry.
    @Nullable
    RaftEntry firstUncommitted() {
        return uncommitted.isEmpty() ? null : uncommitted.getFirst().entry();
    }

    /// All uncommitted entries, also after the term has ended.
    List<RaftEntry> uncommitted() {
        return uncommitted.stream().map(Proposal::entry).toList();
    }

    /// Another voter has received all entries that are uncommitted now.
    void onReplicated() {
        replicatedCount = uncommitted.size();
    }

    /// The number of uncommitted entries that other voters may have.
    int replicatedCount() {
        return replicatedCount;
    }

    /// The first uncommitted entry was committed.
    void onCommitted(long index) {
        unapplied.add(new CommittedProposal(index, uncommitted.removeFirst()));
        replicatedCount = Math.max(0, replicatedCount - 1);
        if (firstIndex == Long.MAX_VALUE) firstIndex = index;
    }

    /// The leader has applied everything up to `index`.
    void onApplied(long index) {
        while (!unapplied.isEmpty() && unapplied.element().index() <= index) {
            var next = unapplied.remove();
            next.proposal().complete(new Committed(next.index()));
        }
    }

    /// The voter learns that it is no longer the leader. All open proposals complete as lost, though some of them
    /// may still be committed.
    void end(String why) {
        if (hasEnded) return;
        hasEnded = true;
        for (var each : unapplied) each.proposal().complete(new Lost(why));
        unapplied.clear();
        for (var each : uncommitted) each.complete(new Lost(why));
    }

    /// Another voter has responded to a request that was sent at `sentNs`.
    void onResponse(int node, long sentNs) {
        lastContactNs.merge(node, sentNs, Math::max);
    }

    long contactAgeMs(int node, long nowNs) {
        var sentNs = lastContactNs.get(node);
        return sentNs == null ? Long.MAX_VALUE : TimeUnit.NANOSECONDS.toMillis(nowNs - sentNs);
    }

    /// Whether the leader has had no response from a majority for so long that it must step down.
    boolean hasLostMajority(List<Integer> voters, long nowNs) {
        long reachable = voters.stream()
                .filter(node ->
                        node == log.node() || nowNs - lastContactNs.getOrDefault(node, startNs) <= MAJORITY_TIMEOUT_NS)
                .count();
        return reachable <= voters.size() / 2;
    }
}
