package io.millrace.metadata.controller;

import io.millrace.metadata.command.ReplicaCommand.ComparedLogs;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.ReplicaMove;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.Verification;
import io.millrace.metadata.placement.NodeFitness;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// Computes the new ISR, eligible leaders and leader of partitions after a change, such as a fenced node or a
/// changed config.
///
/// Invariant: every replica in `inSync` or `eligibleLeaders` has all records below the high watermark, so any of
/// them can become leader without losing acknowledged records. The reason: the leader advances the high watermark
/// only while at least [MinInSyncReplicas#of] replicas are in sync, and only to an offset that all of them have.
/// If a replica leaves the ISR and fewer remain, the high watermark stops. So this replica still has all committed
/// records, and stays eligible until enough replicas are in sync again.
///
/// That assumes that disks keep their records. So a replica whose node has restarted is not elected here, but by a
/// [ReplicaComparison].
///
/// Invariant: the leader is live and in sync, and no replica in sync has a better [NodeFitness].
/// A demoted node is better than a node that has resigned. Among equals, the current leader stays.
///
/// Invariant: a demoted follower is in sync only where the ISR would be too small without it.
///
/// Invariant: a partition gets no leader while its topic awaits a backup, see [AdoptedTopics].
final class LeaderAndIsrRules {

    /// Computes the next state of one partition; returns the same state if nothing changes.
    interface Rule {
        PartitionState next(Topic topic, PartitionState state);
    }

    private final ClusterImage image;
    private final LeaderEligibility eligibility;

    /// The results of [#withCurrentNodes], by topic. Most partitions have the same state as others of their topic.
    private final Map<Uuid, Map<PartitionState, PartitionState>> nextStates = new HashMap<>();

    /// @param image with the new nodes and settings
    LeaderAndIsrRules(ClusterImage image) {
        this.image = image;
        this.eligibility = new LeaderEligibility(image);
    }

    LeaderEligibility eligibility() {
        return eligibility;
    }

    /// Applies `rule` to all partitions and returns a record for each change, in an order that depends on the
    /// image alone.
    List<MetadataRecord> applyToAll(Rule rule) {
        return applyTo(image.topics(), rule);
    }

    /// The same for the partitions of some topics.
    List<MetadataRecord> applyTo(Collection<Topic> topics, Rule rule) {
        var records = new ArrayList<MetadataRecord>();
        topics.stream().sorted(Comparator.comparing(Topic::id)).forEach(topic -> {
            for (int i = 0; i < topic.partitions().size(); i++) {
                var state = topic.partitions().get(i);
                var next = rule.next(topic, state);
                if (!next.equals(state)) records.add(new PartitionChanged(topic.id(), i, next));
            }
        });
        return records;
    }

    /// The state after nodes or settings changed. A fenced node leaves the ISR, and may stay eligible.
    PartitionState withCurrentNodes(Topic topic, PartitionState state) {
        if (isSettled(state)) return state;
        return nextStates
                .computeIfAbsent(topic.id(), _ -> new HashMap<>())
                .computeIfAbsent(state, _ -> withIsr(topic, state, state.inSync()));
    }

    /// Whether all replicas are in sync and may lead, so that no setting changes the state. Most partitions are.
    private boolean isSettled(PartitionState state) {
        if (!state.hasLeader() || state.isReassigning() || !state.inSync().equals(state.replicas())) return false;
        for (int id : state.replicas()) if (eligibility.fitness(id) != NodeFitness.AVAILABLE) return false;
        return state.eligibleLeaders().isEmpty();
    }

    /// The state with exactly these replicas in sync, as far as they are live.
    PartitionState withIsr(Topic topic, PartitionState state, Collection<Integer> inSync) {
        return nextState(topic, state, Replicas.of(state), inSync, completeReplicas(state));
    }

    /// The state when `node` resigns. It leaves the ISR at once if enough other replicas stay
    /// in sync and one of them can lead, so that producers do not wait for it when it stops. Otherwise it stays in
    /// the ISR until it is fenced.
    PartitionState withResignedNode(Topic topic, PartitionState state, int node) {
        return withoutReplicas(topic, state, id -> id == node);
    }

    /// The state without some replicas in the ISR. They stay in it if too few others are in sync, or none of those
    /// can lead.
    PartitionState withoutReplicas(Topic topic, PartitionState state, IntPredicate leaves) {
        var others = state.inSync().stream().filter(id -> !leaves.test(id)).toList();
        boolean enoughOthers = others.size() >= MinInSyncReplicas.of(image, topic.name(), state);
        int best = eligibility.bestLeader(others, state.leader());
        boolean otherCanLead = eligibility.fitness(best).compareTo(NodeFitness.RESIGNED) < 0;
        return withIsr(topic, state, enoughOthers && otherCanLead ? others : state.inSync());
    }

    /// The state after `replica` may have lost records.
    PartitionState withLostReplica(Topic topic, PartitionState state, int replica) {
        var inSync = new HashSet<>(state.inSync());
        var complete = completeReplicas(state);
        inSync.remove(replica);
        complete.remove(replica);
        return nextState(topic, state, Replicas.of(state), inSync, complete);
    }

    /// The state after the disk of `replica` has returned, which had all committed records.
    PartitionState withCompleteReplica(Topic topic, PartitionState state, int replica) {
        var complete = completeReplicas(state);
        complete.add(replica);
        return withUnverified(topic, state, complete, List.of(replica));
    }

    /// The state in which these replicas are out of the ISR, and lead only after a [ReplicaComparison].
    PartitionState withUnverified(Topic topic, PartitionState state, Collection<Integer> replicas) {
        return withUnverified(topic, state, completeReplicas(state), replicas);
    }

    private PartitionState withUnverified(
            Topic topic, PartitionState state, Set<Integer> complete, Collection<Integer> replicas) {
        boolean canCompare = (state.awaitsLeaderAfterRecovery() ? complete : state.replicas()).size() > 1
                && image.level().includes(ClusterLevel.VERIFIED_REPLICAS);
        var verification = canCompare ? state.verification().withUnverified(replicas) : state.verification();
        var inSync =
                state.inSync().stream().filter(id -> !replicas.contains(id)).toList();
        return nextState(topic, state, new Replicas(state.replicas(), state.move(), verification), inSync, complete);
    }

    /// The state after a [ReplicaComparison].
    PartitionState withComparedLogs(Topic topic, PartitionState state, ComparedLogs result) {
        if (result.isUnclean()) return withUncleanLeader(topic, state, result.leader());
        var complete = completeReplicas(state);
        result.stale().forEach(complete::remove);
        var verification = state.verification().withUncompared(result.absent());
        var replicas = new Replicas(state.replicas(), state.move(), verification);
        return nextState(topic, state, replicas, List.of(result.leader()), complete);
    }

    /// The state after an unclean election. Records that only other replicas had are lost, so none of them is in
    /// sync or eligible any more.
    PartitionState withUncleanLeader(Topic topic, PartitionState state, int leader) {
        return nextState(topic, state, Replicas.of(state), List.of(leader), List.of(leader))
                .asUnclean(image.level());
    }

    /// The state after all records were given up: the partition has only new replicas, and the first one leads.
    PartitionState withNewReplicas(Topic topic, PartitionState state, List<Integer> replicas) {
        var leader = List.of(replicas.getFirst());
        return nextState(topic, state, new Replicas(replicas, ReplicaMove.NONE, Verification.NONE), leader, leader)
                .asUnclean(image.level());
    }

    /// The state with a reassignment from the replicas `original` to `target`. It is already complete if no
    /// records must be copied. It replaces a reassignment in progress: a replica that only that one has added
    /// stays until the end if it has all committed records, else it leaves now.
    PartitionState withReplicas(Topic topic, PartitionState state, List<Integer> original, List<Integer> target) {
        var complete = completeReplicas(state);
        var removing = state.replicas().stream()
                .filter(id -> !target.contains(id) && image.node(id).isPresent())
                .filter(id -> original.contains(id) || complete.contains(id))
                .toList();
        var replicas = Stream.concat(target.stream(), removing.stream()).toList();
        var move = new ReplicaMove(original, removing);
        return nextState(topic, state, new Replicas(replicas, move, state.verification()), state.inSync(), complete);
    }

    /// Whether a live replica other than `replica` has all records below the high watermark. While the partition
    /// awaits a [ReplicaComparison], that is unknown for restarted replicas.
    boolean hasOtherLiveCompleteReplica(PartitionState state, int replica) {
        return completeReplicas(state).stream()
                .filter(id -> state.hasLeader() || state.isVerified(id))
                .anyMatch(id -> id != replica && eligibility.isLive(id));
    }

    /// The replicas that have all records below the high watermark.
    static Set<Integer> completeReplicas(PartitionState state) {
        var complete = new HashSet<>(state.inSync());
        complete.addAll(state.eligibleLeaders());
        return complete;
    }

    /// The replicas of a partition, their reassignment, and what is known about their logs.
    private record Replicas(List<Integer> ids, ReplicaMove move, Verification verification) {

        static Replicas of(PartitionState state) {
            return new Replicas(state.replicas(), state.move(), state.verification());
        }
    }

    /// The next state. A reassignment completes in the same step in which its last condition is met, so the old
    /// replicas are needed until the new ones replace them.
    private PartitionState nextState(
            Topic topic,
            PartitionState state,
            Replicas replicas,
            Collection<Integer> candidates,
            Collection<Integer> complete) {
        var next = withLeaderAndIsr(topic, state, replicas, candidates, complete);
        if (next.isReassigning()
                && ReassignmentRules.isComplete(
                        next,
                        MinInSyncReplicas.of(image, topic.name(), next),
                        MinInSyncReplicas.of(image, topic.name(), next.target().size()))) {
            var target = new Replicas(next.target(), ReplicaMove.NONE, next.verification());
            next = withLeaderAndIsr(topic, next, target, next.inSync(), completeReplicas(next));
        }
        return next.equals(state) ? state : next.asSuccessorOf(state);
    }

    /// @param candidates replicas for the ISR; those that are not live are left out
    /// @param complete   replicas that have all records below the high watermark
    private PartitionState withLeaderAndIsr(
            Topic topic,
            PartitionState state,
            Replicas replicas,
            Collection<Integer> candidates,
            Collection<Integer> complete) {
        List<Integer> inSync = new ArrayList<>(replicas.ids());
        inSync.removeIf(id -> !candidates.contains(id) || !eligibility.isLive(id));
        int leader = eligibility.bestLeader(inSync, state.leader());
        if (!state.hasLeader() && image.remoteLogs().awaitingBackup().contains(topic.id())) {
            leader = PartitionState.NO_LEADER;
            inSync = List.of();
        } else if (leader == PartitionState.NO_LEADER) {
            // No live replica is in sync: elect an eligible one, which becomes the only member of the ISR.
            var unverified = replicas.verification().unverified();
            var verified = replicas.ids().stream().filter(id -> complete.contains(id) && !unverified.contains(id));
            leader = eligibility.bestLeader(verified.toList(), state.leader());
            inSync = leader == PartitionState.NO_LEADER ? List.of() : List.of(leader);
        }
        var next = new PartitionState(
                replicas.ids(),
                inSync,
                List.of(),
                leader,
                state.leaderEpoch(),
                state.partitionEpoch(),
                replicas.move());
        int minInSync = MinInSyncReplicas.of(image, topic.name(), next);
        for (int id : inSync) {
            // a leader that gives way to a demoted node has resigned, so commits should not wait for it either
            boolean hasResigned = id == state.leader() && eligibility.isDemoted(leader);
            if (id == leader || !(hasResigned || eligibility.isDemoted(id))) continue;
            var others = inSync.stream().filter(other -> other != id).toList();
            if (MinInSyncReplicas.isMetBy(image, others, minInSync))
                return withLeaderAndIsr(topic, state, replicas, others, complete);
        }
        // only the leader can confirm a new partition, see [IsrChangeRules]
        boolean isUnconfirmed = state.isUnconfirmed()
                && inSync.equals(state.inSync())
                && replicas.ids().equals(state.replicas());
        return isUnconfirmed
                ? next.asUnconfirmed()
                : next.withEligibleLeaders(complete, minInSync).with(replicas.verification());
    }
}
