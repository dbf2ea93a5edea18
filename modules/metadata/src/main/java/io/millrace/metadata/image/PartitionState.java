package io.millrace.metadata.image;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The replicas, ISR and leader of a partition.
///
/// @param replicas        the assigned nodes, the preferred leader first; during a reassignment the target
///                        replicas, followed by those that leave
/// @param inSync          the ISR: the replicas that have every record below the high watermark and keep up with
///                       the leader
/// @param eligibleLeaders replicas outside the ISR that still have every record below the high watermark,
///     because it has not advanced since they left the ISR (KIP-966: eligible leader replicas); also the replica
///     of an unconfirmed partition, see [#isUnconfirmed]
/// @param leader          a node of `inSync`, or [#NO_LEADER]
/// @param leaderEpoch     incremented with every change of the leader or the replicas, and with every restart of
///                       the leader
/// @param partitionEpoch  incremented with every change of this state
/// @param move            the reassignment in progress, or [ReplicaMove#NONE]
/// @param verification    which logs have yet to be compared, and when records were given up
public record PartitionState(
        List<Integer> replicas,
        List<Integer> inSync,
        List<Integer> eligibleLeaders,
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        ReplicaMove move,
        Verification verification) {

    public static final int NO_LEADER = -1;

    public PartitionState {
        replicas = NodeIds.copyOf(replicas);
        inSync = NodeIds.copyOf(inSync);
        if (inSync.equals(replicas)) inSync = replicas;
        eligibleLeaders = NodeIds.copyOf(eligibleLeaders);
    }

    /// A partition with nothing to verify.
    public PartitionState(
            List<Integer> replicas,
            List<Integer> inSync,
            List<Integer> eligibleLeaders,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            ReplicaMove move) {
        this(replicas, inSync, eligibleLeaders, leader, leaderEpoch, partitionEpoch, move, Verification.NONE);
    }

    /// A partition whose replicas are not being reassigned.
    public PartitionState(
            List<Integer> replicas,
            List<Integer> inSync,
            List<Integer> eligibleLeaders,
            int leader,
            int leaderEpoch,
            int partitionEpoch) {
        this(replicas, inSync, eligibleLeaders, leader, leaderEpoch, partitionEpoch, ReplicaMove.NONE);
    }

    /// A new partition: the first replica leads, and all replicas are in sync.
    public static PartitionState ofReplicas(List<Integer> replicas) {
        return new PartitionState(replicas, replicas, List.of(), replicas.getFirst(), 0, 0);
    }

    /// This new partition, given that `minInSync` replicas must be in sync for its high watermark to advance. If
    /// fewer are in sync, nothing can be committed yet. The other replicas then have every committed record and
    /// are eligible leaders, so the partition does not depend on one disk.
    public PartitionState withInitialEligibleLeaders(int minInSync) {
        return inSync.size() >= minInSync ? this : withEligibleLeaders(replicas, minInSync);
    }

    /// This state with the eligible leaders that follow from its ISR: none while the high watermark can advance,
    /// else the other replicas of `complete`.
    ///
    /// @param complete  the replicas that have every record below the high watermark
    /// @param minInSync how many replicas must be in sync for the high watermark to advance
    public PartitionState withEligibleLeaders(Collection<Integer> complete, int minInSync) {
        var eligible = inSync.size() >= minInSync
                ? List.<Integer>of()
                : replicas.stream()
                        .filter(id -> complete.contains(id) && !inSync.contains(id))
                        .toList();
        return new PartitionState(replicas, inSync, eligible, leader, leaderEpoch, partitionEpoch, move, verification);
    }

    /// Whether this is a new partition with one replica, whose node has not confirmed yet that it leads. The
    /// leader acknowledges nothing and shows no records before that. So there are none to lose, and the partition
    /// can begin anew on another node.
    ///
    /// The sign for it is that the replica is both in the ISR and an eligible leader. No other one is.
    public boolean isUnconfirmed() {
        return !eligibleLeaders.isEmpty() && eligibleLeaders.equals(inSync);
    }

    /// This state of a partition with one replica, as [#isUnconfirmed].
    public PartitionState asUnconfirmed() {
        return new PartitionState(replicas, inSync, inSync, leader, leaderEpoch, partitionEpoch, move, verification);
    }

    /// The state after the leader of this [#isUnconfirmed] partition has confirmed it.
    public PartitionState confirmed() {
        return new PartitionState(replicas, inSync, List.of(), leader, leaderEpoch, partitionEpoch, move, verification)
                .asSuccessorOf(this);
    }

    /// This state with as much of `next` as applies to its replicas.
    public PartitionState with(Verification next) {
        var limited = next.limitedTo(replicas, inSync, eligibleLeaders);
        return new PartitionState(
                replicas, inSync, eligibleLeaders, leader, leaderEpoch, partitionEpoch, move, limited);
    }

    /// This state, with the note that committed records were given up when its leader epoch began.
    public PartitionState asUnclean(ClusterLevel level) {
        if (!level.includes(ClusterLevel.VERIFIED_REPLICAS)) return this;
        return with(new Verification(verification.unverified(), List.of(), leaderEpoch));
    }

    /// Whether a replica is known to have all committed records, so that it can lead at once.
    public boolean isVerified(int replica) {
        return inSync.contains(replica)
                || (eligibleLeaders.contains(replica)
                        && !verification.unverified().contains(replica));
    }

    /// Whether a log may have committed records that were given up. An epoch that has not begun here is of a quorum
    /// that a recovery has replaced, and that has skipped more epochs than the recovery.
    ///
    /// @param lastEpoch the leader epoch of its last record
    public boolean supersedes(int lastEpoch) {
        int uncleanEpoch = verification.uncleanEpoch();
        return uncleanEpoch >= 0 && (lastEpoch < uncleanEpoch || lastEpoch > leaderEpoch);
    }

    /// Whether a recovery has given up the records of the replicas that are not eligible, and no epoch has followed.
    public boolean awaitsLeaderAfterRecovery() {
        return !hasLeader() && verification.uncleanEpoch() == leaderEpoch;
    }

    public boolean hasLeader() {
        return leader != NO_LEADER;
    }

    /// Whether the replicas are being reassigned.
    public boolean isReassigning() {
        return move.isInProgress();
    }

    /// The replicas that a reassignment adds; they have not all caught up yet.
    public List<Integer> adding() {
        if (!isReassigning()) return List.of();
        return target().stream().filter(id -> !original().contains(id)).toList();
    }

    /// The replicas that leave when the reassignment completes.
    public List<Integer> removing() {
        return move.removing();
    }

    /// The replicas that the partition has when no reassignment is in progress any more.
    public List<Integer> target() {
        if (move.removing().isEmpty()) return replicas;
        return replicas.stream().filter(id -> !move.removing().contains(id)).toList();
    }

    /// The replicas before the reassignment in progress; without one, the current replicas.
    public List<Integer> original() {
        return isReassigning() ? move.original() : replicas;
    }

    /// The same state with the next leader epoch.
    public PartitionState nextEpoch() {
        return inEpoch(leaderEpoch + 1);
    }

    /// This new partition with another first leader epoch than 0.
    public PartitionState startingIn(int epoch) {
        return withEpochs(epoch, 0);
    }

    /// The same state with a later leader epoch.
    public PartitionState inEpoch(int laterEpoch) {
        return withEpochs(laterEpoch, partitionEpoch + 1);
    }

    /// This state with the epochs that it has as successor of `before`. The leader epoch is incremented if the
    /// leader or the replicas changed, because a leader relies on a fixed set of replicas during its epoch.
    public PartitionState asSuccessorOf(PartitionState before) {
        int epoch = before.leaderEpoch + (leader == before.leader && replicas.equals(before.replicas) ? 0 : 1);
        return withEpochs(epoch, before.partitionEpoch + 1);
    }

    /// This state as successor of `before`, with a new leader epoch even if the leader is the same.
    public PartitionState inNewEpochAfter(PartitionState before) {
        return withEpochs(before.leaderEpoch + 1, before.partitionEpoch + 1);
    }

    /// This state with another in-sync replica as leader.
    public PartitionState withLeader(int leader) {
        return new PartitionState(
                        replicas, inSync, eligibleLeaders, leader, leaderEpoch, partitionEpoch, move, verification)
                .asSuccessorOf(this);
    }

    PartitionState withEpochs(int leaderEpoch, int partitionEpoch) {
        return new PartitionState(
                replicas, inSync, eligibleLeaders, leader, leaderEpoch, partitionEpoch, move, verification);
    }

    // A failover compares all states several times, before the generated methods would be compiled.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PartitionState state
                && partitionEpoch == state.partitionEpoch
                && leaderEpoch == state.leaderEpoch
                && leader == state.leader
                && inSync.equals(state.inSync)
                && replicas.equals(state.replicas)
                && eligibleLeaders.equals(state.eligibleLeaders)
                && Objects.equals(move, state.move)
                && Objects.equals(verification, state.verification);
    }

    @Override
    public int hashCode() {
        return (replicas.hashCode() * 31 + leaderEpoch) * 31 + partitionEpoch;
    }
}
