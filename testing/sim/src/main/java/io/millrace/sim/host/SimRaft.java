package io.millrace.sim.host;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.quorum.OfflineMetadataLog;
import io.millrace.quorum.log.FirstElection;
import io.millrace.quorum.log.SkippedTerms;
import io.millrace.sim.InvariantViolation;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/// The simulated Raft quorum of the metadata log. It replaces the protocol, and gives the same guarantees.
///
/// Committed entries are in a [RaftBranch], to which only the leader of its latest term can add. Everything else
/// behaves as with real voters: they learn of terms and commits late, by messages, and do not vote for a candidate
/// whose log is shorter than theirs.
///
/// Randomness decides what Raft leaves open: which voter becomes a candidate first, whether votes are split, and
/// which uncommitted entries survive a change of leader.
public final class SimRaft {

    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /// Ticks between two heartbeats of a leader.
    private static final int TICKS_PER_HEARTBEAT = 5;

    /// One in this many elections has split votes, and one in as many ticks a leader notices a lost majority.
    private static final int RARE_EVENT_ONE_IN = 4;

    private final SimulationContext simulation;
    private final RandomGenerator random;

    private final Map<Integer, SimMetadataLog> openLogs = new TreeMap<>();
    private RaftBranch root = new RaftBranch();
    private IntPredicate isGone = _ -> false;
    private long tickCount;

    SimRaft(SimulationContext simulation, RandomGenerator random) {
        this.simulation = simulation;
        this.random = random;
        tick();
    }

    /// The committed entries at one moment. The state of each voter is in its [SimVoterStorage].
    public static final class Snapshot {
        private final RaftBranch branch;

        private Snapshot(RaftBranch original) {
            branch = original.upTo(original.endIndex());
            branch.term = original.term;
        }

        /// A new log that has an image, and node 1 as its voter; see [SimVoterStorage#ofNewLog].
        public static Snapshot of(ClusterImage image) {
            var branch = new RaftBranch();
            branch.commit(1, RaftEntry.data(OfflineMetadataLog.firstEntry(image)));
            return new Snapshot(branch);
        }
    }

    public Snapshot snapshot() {
        return new Snapshot(root);
    }

    /// Before any node starts.
    public void restore(Snapshot snapshot) {
        root = new Snapshot(snapshot.branch).branch;
    }

    /// Gives the voters their longest election timeout, as after an overload.
    public void backOffElections() {
        openLogs.values().forEach(SimMetadataLog::backOff);
    }

    /// Ends the wait of a [FirstElection] for voters that will never start, in runs that are shorter than that
    /// wait.
    public void stopWaitingFor(IntPredicate gone) {
        isGone = gone;
    }

    /// Whether the node has won the latest election.
    public boolean isLatestLeader(int node) {
        return root.latestLeader != null && root.latestLeader.log().node() == node;
    }

    /// What a voter has after its disk was set back to a copy. No process may be running there.
    public SimVoterStorage rollBackTo(SimVoterStorage copy) {
        var restored = copy.copy();
        restored.moveTo(branchOf(copy).upTo(copy.endIndex()), copy.endIndex());
        return restored;
    }

    /// The metadata at the end of the log of a voter.
    public ClusterImage imageOf(SimVoterStorage storage) throws IOException {
        var branch = branchOf(storage);
        return OfflineMetadataLog.read(reader -> {
                    for (long index = 1; index <= storage.endIndex(); index++)
                        if (branch.entry(index).isData())
                            reader.apply(index, branch.entry(index).bytes().array());
                    return branch.termAt(storage.endIndex());
                })
                .image();
    }

    RaftBranch branchOf(SimVoterStorage storage) {
        return Objects.requireNonNullElse(storage.branch(), root);
    }

    /// A node has opened its log. The first one creates the cluster.
    void onOpened(SimMetadataLog log) {
        openLogs.put(log.node(), log);
        var branch = log.branch();
        if (branch.endIndex() == 0 && branch.voters.isEmpty())
            branch.voters = log.storage().voters();
        boolean createsCluster =
                log.storage().endIndex() == 0 && !log.storage().voters().isEmpty();
        if (createsCluster && !branch.voters.equals(log.storage().voters()))
            throw new InvariantViolation(
                    "M4", "node %d creates a second cluster with the same id".formatted(log.node()));
    }

    void onClosed(SimMetadataLog log) {
        openLogs.remove(log.node(), log);
    }

    /// Checks that all nodes have the same state at `index`, whether they applied all entries or loaded a
    /// snapshot.
    void checkState(SimMetadataLog log, long index, byte[] snapshot) {
        log.branch().stateChecker.compare(log.node(), index, Arrays.hashCode(snapshot));
    }

    /// Whether this voter and `node` run and can communicate.
    boolean areConnected(SimMetadataLog log, int node) {
        var other = openLogs.get(node);
        return other != null
                && other.isRunning()
                && log.isRunning()
                && simulation.network().areConnected(log.node(), node);
    }

    private List<SimMetadataLog> followers(LeaderTerm leader, List<Integer> voterSet) {
        return voterSet.stream()
                .filter(node -> areConnected(leader.log(), node))
                .map(openLogs::get)
                .filter(Objects::nonNull)
                .filter(log -> log.storage().term() <= leader.term() && log.canSync())
                .filter(log -> canFollow(log, leader.log()))
                .toList();
    }

    /// Not if the leader lacks entries that the voter has applied, or if the voter elects itself.
    private static boolean canFollow(SimMetadataLog log, SimMetadataLog leader) {
        return log.branch() == leader.branch()
                || (!log.isOnlyVoter()
                        && log.storage().appliedIndex() <= log.branch().commonIndex(leader.branch()));
    }

    /// Commits the leader's entries after the round trip to the other voters.
    void scheduleCommit(LeaderTerm leader) {
        long sentNs = simulation.eventQueue().nowNs();
        simulation.eventQueue().schedule(simulation.network().latencyNs(), () -> {
            var branch = leader.log().branch();
            if (leader == branch.latestLeader
                    && !leader.hasEnded()
                    && branch.voters.stream().anyMatch(node -> canSendTo(leader, node))) leader.onReplicated();
            simulation
                    .eventQueue()
                    .schedule(
                            simulation.network().latencyNs() + leader.log().writeNs() + extraCommitNs(leader.log()),
                            () -> commitEntries(leader, sentNs));
        });
    }

    /// What slow disks and links add to a commit. It waits for the disk of the leader, and for the quickest
    /// majority.
    private long extraCommitNs(SimMetadataLog leader) {
        var voters = leader.branch().voters;
        long majorityNs = openLogs.values().stream()
                .filter(log -> voters.contains(log.node()))
                .mapToLong(log -> log.host().speed().syncDelayNs()
                        + simulation.network().extraRoundTripNs(leader.node(), log.node()))
                .sorted()
                .skip(voters.size() / 2)
                .findFirst()
                .orElse(0);
        return Math.max(majorityNs, leader.host().speed().syncDelayNs());
    }

    private boolean canSendTo(LeaderTerm leader, int node) {
        int self = leader.log().node();
        var target = openLogs.get(node);
        return node != self
                && target != null
                && target.isRunning()
                && !simulation.network().isCut(self, node)
                && !simulation.network().isBlocked(self, node);
    }

    /// Commits the leader's entries, as long as a majority follows it.
    private void commitEntries(LeaderTerm leader, long sentNs) {
        var branch = leader.log().branch();
        if (leader != branch.latestLeader
                || leader.hasEnded()
                || leader.log().host().isDiskHanging()) return;
        for (var next = leader.firstUncommitted(); next != null; next = leader.firstUncommitted()) {
            if (!hasMajority(leader, branch.voters) || !(next.isData() || hasMajority(leader, next.voters()))) break;
            branch.commit(leader.term(), next);
            leader.onCommitted(branch.endIndex());
            leader.log().storage().extendTo(branch.endIndex());
            leader.log().onCommitIndex(branch.endIndex());
        }
        for (var log : followers(leader, branch.voters)) {
            if (log == leader.log()) continue;
            log.onLeaderMessage(leader);
            replicate(log, leader);
            leader.onResponse(log.node(), sentNs);
        }
    }

    private boolean hasMajority(LeaderTerm leader, List<Integer> voterSet) {
        return followers(leader, voterSet).size() > voterSet.size() / 2;
    }

    private void replicate(SimMetadataLog log, LeaderTerm leader) {
        var source = leader.log().storage();
        var branch = leader.log().branch();
        if (log.branch() != branch) log.storage().moveTo(branch, log.branch().commonIndex(branch));
        if (log.storage().endIndex() < source.snapshotIndex()) {
            simulation.trace(() -> "node %d installs a snapshot of the metadata log".formatted(log.node()));
            log.installSnapshot(source);
        }
        log.storage().extendTo(source.endIndex());
    }

    /// Runs the timers of all voters.
    private void tick() {
        simulation.eventQueue().schedule(TICK_NS, this::tick);
        tickCount++;
        for (var log : List.copyOf(openLogs.values())) if (log.isRunning()) tick(log);
    }

    private void tick(SimMetadataLog log) {
        var leader = log.leaderTerm();
        if (log.failsToWrite()) {
            simulation.trace(() -> "node %d cannot write its metadata log".formatted(log.node()));
            log.fail("the disk is full or has failed");
        } else if (leader == null) {
            if (log.isElectionDue()) runElection(log, false);
        } else if (!log.branch().voters.contains(log.node())
                && !log.storage().voters().contains(log.node())) {
            // it has committed a change of the voters that its predecessor proposed
            log.stepDown("it is not a voter any more");
        } else if (leader.hasLostMajority(
                log.storage().voters(), simulation.eventQueue().nowNs())) {
            // the voter notices it after a random delay
            if (random.nextInt(RARE_EVENT_ONE_IN) == 0) log.stepDown("it does not hear of a majority");
        } else {
            if ((tickCount + log.node()) % TICKS_PER_HEARTBEAT == 0) sendHeartbeats(leader);
            if (leader.firstUncommitted() != null) scheduleCommit(leader);
        }
    }

    /// The leader sends its term and commit index to the other voters. They respond unless they know a later term.
    private void sendHeartbeats(LeaderTerm leader) {
        int self = leader.log().node();
        long sentNs = simulation.eventQueue().nowNs();
        for (int node : leader.log().storage().voters()) {
            if (node == self || simulation.network().isBlocked(self, node)) continue;
            send(self, node, () -> {
                var receiver = openLogs.get(node);
                if (receiver == null) return;
                simulation.eventQueue().schedule(receiver.writeNs(), () -> {
                    if (handleHeartbeat(receiver, leader)) send(node, self, () -> leader.onResponse(node, sentNs));
                });
            });
        }
    }

    /// Handles a heartbeat. Returns false if the voter does not run or knows a later term.
    private boolean handleHeartbeat(SimMetadataLog log, LeaderTerm leader) {
        if (!log.isRunning() || !log.canSync()) return false;
        boolean hasLaterTerm = log.storage().term() > leader.term();
        if (!canFollow(log, leader.log())) {
            if (log.isOnlyVoter() ? log.hasCommittedAsLeader() : !hasLaterTerm) {
                log.markDiverged();
                leader.log().sendMessageTo(log.node());
            }
            return false;
        }
        if (hasLaterTerm) return false;
        log.onLeaderMessage(leader);
        replicate(log, leader);
        log.onCommitIndex(leader.log().commitIndex());
        return true;
    }

    private void send(int from, int to, Runnable message) {
        long delayNs = simulation.network().latencyNs() + simulation.network().extraDelayNs(from, to);
        simulation.eventQueue().schedule(delayNs, () -> {
            if (!simulation.network().isCut(from, to)) message.run();
        });
    }

    /// Starts an election without waiting for the election timeout.
    void scheduleElection(SimMetadataLog log) {
        simulation.eventQueue().schedule(simulation.network().latencyNs(), () -> {
            if (log.isRunning()) runElection(log, true);
        });
    }

    /// A leader that shuts down or cannot write asks another voter to start an election, which may fail.
    ///
    /// @param nodes one of these, if possible
    void transferLeadership(LeaderTerm leader, List<Integer> nodes) {
        var candidates = followers(leader, leader.log().branch().voters).stream()
                .filter(log -> log != leader.log() && nodes.contains(log.node()))
                .toList();
        if (candidates.isEmpty()) return;
        var successor = candidates.get(random.nextInt(candidates.size()));
        runElection(successor, true);
        if (leader.hasEnded() || successor.storage().term() <= leader.term()) return;
        // A leader whose disk hangs cannot vote, but steps down when its successor refuses a heartbeat.
        send(successor.node(), leader.log().node(), () -> {
            if (!leader.hasEnded() && leader.log().isRunning()) leader.log().stepDown("its successor refuses it");
        });
    }

    /// @param leaderHasLeft whether the leader is known to be gone; otherwise voters that had contact with it
    ///                      recently do not vote
    private void runElection(SimMetadataLog log, boolean leaderHasLeft) {
        log.restartElectionTimer();
        var voters = log.branch().voters;
        if (!voters.contains(log.node()) || !log.canSync()) return;
        var supporters = voters.stream()
                .filter(node -> areConnected(log, node))
                .map(openLogs::get)
                .filter(Objects::nonNull)
                .filter(voter -> voter == log || leaderHasLeft || !voter.hasLiveLeader())
                .filter(SimMetadataLog::canSync)
                .filter(voter -> supports(voter, log))
                .toList();
        if (supporters.size() <= voters.size() / 2) return;
        long known = Math.max(
                log.branch().term,
                supporters.stream()
                        .mapToLong(voter -> voter.storage().term())
                        .max()
                        .orElseThrow());
        int gone = (int) voters.stream()
                .filter(node -> isGone.test(node) && !areConnected(log, node))
                .count();
        var decision = log.decideElection(supporters.size() + gone, known);
        if (decision == FirstElection.Decision.WAIT) return;
        long term = 1
                + (decision == FirstElection.Decision.SKIP_TERMS
                        ? SkippedTerms.after(known, log.host().clock().wallMs())
                        : known);
        // with a disk that has gone back, a majority may lack committed entries
        if (supporters.stream().anyMatch(voter -> voter.branch() != log.branch()))
            log.storage()
                    .moveTo(
                            log.branch().upTo(log.storage().endIndex()),
                            log.storage().endIndex());
        log.branch().term = term;
        boolean isSplit = !leaderHasLeft && voters.size() > 1 && random.nextInt(RARE_EVENT_ONE_IN) == 0;
        if (isSplit) {
            simulation.trace(() -> "votes are split, and the metadata log has no leader in term " + term);
            supporters.forEach(voter -> voter.onTerm(term));
        } else {
            makeLeader(log, supporters);
        }
    }

    private static boolean supports(SimMetadataLog voter, SimMetadataLog candidate) {
        if (voter.branch() != candidate.branch()) {
            if (voter.isOnlyVoter()) {
                candidate.sendMessageTo(voter.node());
                return false;
            }
            if (voter.lastTerm() != candidate.lastTerm()) return voter.lastTerm() < candidate.lastTerm();
        }
        return voter.storage().endIndex() <= candidate.storage().endIndex();
    }

    private void makeLeader(SimMetadataLog log, List<SimMetadataLog> supporters) {
        var branch = log.branch();
        commitSurvivingEntries(log);
        log.storage().extendTo(branch.endIndex());
        var leader = new LeaderTerm(log, branch.term, simulation.eventQueue().nowNs(), branch.voters);
        branch.latestLeader = leader;
        log.onElected(leader);
        for (var voter : supporters) if (voter != log) voter.onLeaderMessage(leader);
        simulation.trace(() -> "node %d leads the metadata log in term %d".formatted(log.node(), leader.term()));
        scheduleCommit(leader);
    }

    /// Commits those uncommitted entries of the previous leader that have reached the log of the new one: a random
    /// number, or all if both are the same process.
    private void commitSurvivingEntries(SimMetadataLog next) {
        var previous = next.branch().latestLeader;
        if (previous == null) return;
        var uncommitted = previous.uncommitted();
        int maxCount = previous.log().node() == next.node() ? uncommitted.size() : previous.replicatedCount();
        int count = previous.log() == next ? uncommitted.size() : random.nextInt(maxCount + 1);
        uncommitted.subList(0, count).forEach(entry -> next.branch().commit(previous.term(), entry));
    }
}
