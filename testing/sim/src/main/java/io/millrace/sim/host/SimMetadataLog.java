package io.millrace.sim.host;

import io.millrace.model.Promise;
import io.millrace.quorum.log.DivergedLogException;
import io.millrace.quorum.log.FirstElection;
import io.millrace.quorum.log.MetadataLog;
import io.millrace.sim.InvariantViolation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The simulated [MetadataLog] of one process: its view of the quorum, which may be outdated, and how far it has
/// applied the log.
final class SimMetadataLog implements MetadataLog {

    private static final int MAX_ENTRY_BYTES = 4 << 20;
    private static final int MIN_ELECTION_TIMEOUT_MS = 500;
    private static final int MIN_INITIAL_TIMEOUT_MS = 150;
    private static final int MAX_BACKOFF_FACTOR = 8;
    private static final int NO_LEADER = -1;

    /// Average number of ticks until a voter with a full disk has to write something.
    private static final int TICKS_PER_WRITE = 100;

    /// A slow host refuses one in this many proposals.
    private static final int PROPOSALS_PER_REFUSAL = 20;

    private final SimRaft raft;
    private final HostProcess process;
    private final SimVoterStorage storage;
    private final boolean createsCluster;
    private final FirstElection firstElection;
    private final IntConsumer messages;
    private @Nullable Reader reader;

    /// The latest term in which this process was the leader; it may have ended.
    private @Nullable LeaderTerm leaderTerm;

    /// The term as leader that the reader was notified of.
    private @Nullable LeaderTerm reportedTerm;

    private int leader = NO_LEADER;
    private int reportedLeader = NO_LEADER;
    private long commitIndex;
    private long appliedIndex;
    private long lastContactNs;
    private long electionDueNs;
    private int backoffFactor = 1;
    private boolean isApplyScheduled;
    private boolean hasFailed;
    private boolean hasDiverged;
    private boolean isClosed;

    SimMetadataLog(
            SimRaft raft,
            HostProcess process,
            SimVoterStorage storage,
            boolean createsCluster,
            FirstElection firstElection,
            IntConsumer messages) {
        this.firstElection = firstElection;
        this.messages = messages;
        this.raft = raft;
        this.process = process;
        this.storage = storage;
        this.createsCluster = createsCluster;
    }

    int node() {
        return process.host().number();
    }

    SimVoterStorage storage() {
        return storage;
    }

    RaftBranch branch() {
        return raft.branchOf(storage);
    }

    long lastTerm() {
        return branch().termAt(storage.endIndex());
    }

    boolean isOnlyVoter() {
        return branch().voters.equals(List.of(node()));
    }

    boolean hasCommittedAsLeader() {
        return reportedTerm != null;
    }

    /// The next message finds that this log has diverged.
    void markDiverged() {
        hasDiverged = true;
    }

    void sendMessageTo(int node) {
        if (isRunning()) messages.accept(node);
    }

    /// The commit index that this voter knows.
    long commitIndex() {
        return commitIndex;
    }

    boolean isRunning() {
        return process.isRunning() && !isClosed && !hasFailed;
    }

    /// Whether the disk is full or has failed, and the voter has to write something at this tick.
    boolean failsToWrite() {
        return (process.host().isFull() || process.host().hasDiskFailed())
                && process.random().nextInt(TICKS_PER_WRITE) == 0;
    }

    /// Whether its writes return.
    boolean canSync() {
        return !process.host().isDiskHanging() && !process.host().hasDiskFailed();
    }

    /// The log has failed, and is unusable until it is opened again.
    void fail(String why) {
        boolean isDiskFull = !process.host().hasDiskFailed();
        stepDown(why);
        hasFailed = true;
        raft.onClosed(this);
        process.eventQueue().schedule(process.speed().diskTaskNs(), () -> {
            var current = reader;
            if (current != null && !isClosed && !process.hasEnded()) current.onFailed(why, isDiskFull);
        });
    }

    /// Draws the time to persist a message before the voter responds to it.
    long writeNs() {
        return process.speed().diskTaskNs();
    }

    Host host() {
        return process.host();
    }

    /// The current term as leader, as far as this voter knows; null if it is not the leader.
    @Nullable
    LeaderTerm leaderTerm() {
        var current = leaderTerm;
        return current == null || current.hasEnded() ? null : current;
    }

    @Override
    public void start(Reader reader) throws IOException {
        this.reader = reader;
        if (createsCluster && storage.voters().isEmpty()) storage.setVoters(List.of(node()));
        if (storage.snapshotIndex() > 0) installSnapshot(reader);
        boolean isAlone = storage.voters().equals(List.of(node()));
        restartElectionTimer(
                isAlone ? 0 : MIN_INITIAL_TIMEOUT_MS + process.random().nextInt(MIN_ELECTION_TIMEOUT_MS));
        raft.onOpened(this);
    }

    private void installSnapshot(Reader reader) throws IOException {
        appliedIndex = storage.snapshotIndex();
        commitIndex = Math.max(commitIndex, appliedIndex);
        reader.loadSnapshot(appliedIndex, storage.snapshot());
        raft.checkState(this, appliedIndex, reader.takeSnapshot());
    }

    private long nowNs() {
        return process.eventQueue().nowNs();
    }

    private void restartElectionTimer(int ms) {
        electionDueNs = nowNs() + TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /// Restarts the election timer with a random timeout.
    void restartElectionTimer() {
        restartElectionTimer(
                backoffFactor * (MIN_ELECTION_TIMEOUT_MS + process.random().nextInt(MIN_ELECTION_TIMEOUT_MS)));
    }

    /// Raises the election timeout until the leader is known to be gone.
    void backOff() {
        backoffFactor = MAX_BACKOFF_FACTOR;
        restartElectionTimer();
    }

    @Override
    public OptionalInt overdueLeader() {
        boolean isOverdue = nowNs() - lastContactNs > TimeUnit.MILLISECONDS.toNanos(2L * MIN_ELECTION_TIMEOUT_MS);
        // A candidate of Ratis has no leader. Without a backoff, this voter would be a candidate by now.
        return backoffFactor > 1 && isOverdue && leader != NO_LEADER && leader != node()
                ? OptionalInt.of(leader)
                : OptionalInt.empty();
    }

    /// Whether the election timer has expired.
    boolean isElectionDue() {
        return nowNs() > electionDueNs;
    }

    /// Whether it had contact with a leader recently. Then it does not vote for a candidate.
    boolean hasLiveLeader() {
        return leaderTerm() != null || nowNs() - lastContactNs < TimeUnit.MILLISECONDS.toNanos(MIN_ELECTION_TIMEOUT_MS);
    }

    /// What this candidate does with the votes of a majority.
    FirstElection.Decision decideElection(int votes, long term) {
        boolean hasHadLeader = leaderTerm != null || lastContactNs != 0;
        return hasHadLeader
                ? FirstElection.Decision.ELECT
                : firstElection.onVotes(votes, branch().voters.size(), lastTerm(), term, nowNs());
    }

    /// Learns of a term. If it is later than its own, the voter steps down.
    void onTerm(long term) {
        if (term <= storage.term()) return;
        storage.setTerm(term);
        stepDown("another node leads in term " + term);
    }

    /// Steps down if it is the leader. The leader is then unknown.
    void stepDown(String why) {
        leader = NO_LEADER;
        var current = leaderTerm();
        if (current != null) current.end(why);
        scheduleApply();
    }

    /// Has received a message of a leader, which may be outdated.
    void onLeaderMessage(LeaderTerm sender) {
        onTerm(sender.term());
        leader = sender.log().node();
        lastContactNs = nowNs();
        restartElectionTimer();
        scheduleApply();
    }

    /// Was elected.
    void onElected(LeaderTerm term) {
        onTerm(term.term());
        leaderTerm = term;
        leader = node();
        scheduleApply();
    }

    /// Learns the commit index from a leader.
    void onCommitIndex(long index) {
        for (long next = commitIndex + 1; next <= index; next++) {
            var entry = branch().entry(next);
            if (!entry.isData()) storage.setVoters(entry.voters());
        }
        commitIndex = Math.max(commitIndex, index);
        storage.markCommitted(index);
        scheduleApply();
    }

    /// Installs the snapshot of another voter, because the entries that it needs are deleted.
    void installSnapshot(SimVoterStorage other) {
        storage.installSnapshot(other);
        scheduleApply();
    }

    /// Schedules applying new entries and notifying the reader.
    void scheduleApply() {
        if (isApplyScheduled || isClosed || process.hasEnded()) return;
        isApplyScheduled = true;
        process.eventQueue().schedule(process.speed().diskTaskNs(), () -> {
            isApplyScheduled = false;
            var current = reader;
            if (current == null || isClosed || hasFailed || process.hasEnded()) return;
            if (process.isPaused()) scheduleApply();
            else updateReader(current);
        });
    }

    private void updateReader(Reader reader) {
        try {
            notifyStepDown(reader);
            if (appliedIndex < storage.snapshotIndex()) installSnapshot(reader);
            if (appliedIndex < commitIndex) applyCommitted(reader);
            if (leader != reportedLeader) {
                reportedLeader = leader;
                if (leader != NO_LEADER) reader.onLeaderChanged(leader);
            }
            notifyStepDown(reader);
        } catch (IOException | RuntimeException e) {
            throw new InvariantViolation("M1", "an entry cannot be applied: " + e, e);
        }
    }

    private void applyCommitted(Reader reader) {
        while (appliedIndex < commitIndex) {
            var entry = branch().entry(++appliedIndex);
            if (entry.isData()) reader.apply(appliedIndex, entry.bytes().array());
            if (leaderTerm == null) continue;
            if (appliedIndex == leaderTerm.firstIndex()) notifyLeading(leaderTerm, reader);
            leaderTerm.onApplied(appliedIndex);
        }
        reader.onCaughtUp();
        raft.checkState(this, appliedIndex, reader.takeSnapshot());
        storage.onApplied(appliedIndex, reader);
    }

    /// Notifies the reader that this node is the leader. If the term has ended in the meantime, this notification
    /// may be skipped; otherwise the one about its end follows.
    private void notifyLeading(LeaderTerm term, Reader reader) {
        if (term.hasEnded() && process.random().nextBoolean()) return;
        reader.onCaughtUp();
        reportedTerm = term;
        reader.onBecameLeader(term.term());
    }

    private void notifyStepDown(Reader reader) {
        if (reportedTerm == null || !reportedTerm.hasEnded()) return;
        reportedTerm = null;
        reader.onLeadershipLost();
    }

    @Override
    public Promise<Outcome> propose(byte[] entry, Executor loop) {
        if (entry.length > MAX_ENTRY_BYTES)
            throw new IllegalArgumentException(
                    "the entry has %d bytes, more than %d".formatted(entry.length, MAX_ENTRY_BYTES));
        return proposeEntry(RaftEntry.data(entry), loop);
    }

    private Promise<Outcome> proposeEntry(RaftEntry entry, Executor loop) {
        var promise = new Promise<Outcome>();
        var current = leaderTerm();
        if (current == null || isClosed || appliedIndex < current.firstIndex()) {
            loop.execute(() -> promise.complete(new Lost("this node does not lead")));
        } else if (process.speed().isSlow() && process.random().nextInt(PROPOSALS_PER_REFUSAL) == 0) {
            loop.execute(() -> promise.complete(new Lost("too many proposals wait")));
        } else {
            current.propose(entry, promise, loop);
            raft.scheduleCommit(current);
        }
        return promise;
    }

    @Override
    public Promise<Outcome> changeVoters(List<Integer> nodes, Executor loop) {
        var missing = nodes.stream()
                .filter(node -> !storage.voters().contains(node) && !raft.areConnected(this, node))
                .toList();
        if (missing.isEmpty()) return proposeEntry(RaftEntry.voterSet(nodes), loop);
        var promise = new Promise<Outcome>();
        process.eventQueue().schedule(TimeUnit.SECONDS.toNanos(1), () -> {
            if (!process.hasEnded()) loop.execute(() -> promise.complete(new Lost("they do not catch up: " + missing)));
        });
        return promise;
    }

    @Override
    public void startElection() {
        if (backoffFactor > 1) {
            backoffFactor = 1;
            restartElectionTimer();
        }
        if (leader != NO_LEADER && leader != node()) raft.scheduleElection(this);
    }

    @Override
    public void transferLeadership(List<Integer> candidates) {
        var current = leaderTerm();
        if (current != null) raft.transferLeadership(current, candidates);
    }

    @Override
    public boolean hasEnded() {
        return hasFailed;
    }

    @Override
    public State state() {
        if (reader == null || isClosed) return new State(NO_LEADER, 0, 0, List.of());
        var votes = storage.voters().stream().sorted().map(this::voterStatus).toList();
        return new State(leader, storage.term(), commitIndex, votes);
    }

    private VoterStatus voterStatus(int node) {
        if (node == node()) return new VoterStatus(node, commitIndex, 0);
        var current = leaderTerm();
        return new VoterStatus(node, -1, current == null ? Long.MAX_VALUE : current.contactAgeMs(node, nowNs()));
    }

    /// Only voters of different branches exchange messages; see [SimRaft].
    @Override
    public ByteBuffer handleMessage(ByteBuffer message) throws IOException {
        if (hasDiverged) throw new DivergedLogException("the leader lacks committed entries");
        return message;
    }

    @Override
    public int maxEntryBytes() {
        return MAX_ENTRY_BYTES;
    }

    /// Takes a snapshot. A leader transfers the leadership.
    @Override
    public void close() {
        if (isClosed) return;
        var last = reader;
        if (last != null && appliedIndex > 0 && !hasFailed) storage.storeSnapshot(appliedIndex, last);
        var current = leaderTerm();
        if (current != null) raft.transferLeadership(current, storage.voters());
        stepDown("the log is closed");
        isClosed = true;
        raft.onClosed(this);
    }
}
