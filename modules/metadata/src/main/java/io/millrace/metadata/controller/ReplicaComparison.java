package io.millrace.metadata.controller;

import io.millrace.metadata.command.ReplicaCommand.ComparedLogs;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/// Chooses the leader of a partition by the logs of its replicas. That is necessary if all eligible leaders that
/// are up have restarted, since a disk may come back in an earlier state, and for an automatic unclean election.
///
/// Invariant: with one such disk, the better log of any two eligible leaders has all committed records. So does
/// every log that covers it. With less evidence, a leader is chosen only after a waiting time, and never a
/// replica that is known to lack committed records (docs/decisions/0066).
public final class ReplicaComparison {

    private final ClusterImage image;
    private final PartitionId id;
    private final PartitionState state;
    private final Map<Integer, LogPosition> logs;

    /// @param id   of a partition without a leader
    /// @param logs what live nodes have reported in its current leader epoch, by node id
    public ReplicaComparison(ClusterImage image, PartitionId id, Map<Integer, LogPosition> logs) {
        this.image = image;
        this.id = id;
        this.state = image.partition(id).orElseThrow();
        this.logs = logs;
    }

    /// Whether a comparison may give a partition the leader that it lacks.
    ///
    /// @param allowsUnclean the topic's `unclean.leader.election.enable`
    public static boolean isNeeded(ClusterImage image, PartitionId id, boolean allowsUnclean) {
        var state = image.partition(id).orElseThrow();
        var candidates = allowsUnclean ? state.replicas() : state.eligibleLeaders();
        return !state.hasLeader()
                && image.level().includes(ClusterLevel.VERIFIED_REPLICAS)
                && !image.remoteLogs().awaitingBackup().contains(id.topicId())
                && candidates.stream()
                        .flatMap(node -> image.node(node).stream())
                        .anyMatch(node -> !node.isFenced());
    }

    /// Empty while nothing can be decided.
    ///
    /// @param hasWaited whether the absent replicas have had their time to start
    public Optional<ComparedLogs> decide(boolean allowsUnclean, boolean hasWaited) {
        boolean isFinal = hasWaited || absent().stream().allMatch(this::isLost);
        var eligible = present(state.eligibleLeaders()::contains);
        if (!eligible.isEmpty()) return decideCleanly(eligible, isFinal);
        var all = present(_ -> true);
        return allowsUnclean && isFinal && !all.isEmpty() ? result(best(all), true, List.of()) : Optional.empty();
    }

    private Optional<ComparedLogs> decideCleanly(List<Integer> eligible, boolean isFinal) {
        var bestEligible = log(best(eligible));
        var contenders = present(node ->
                eligible.contains(node) ? !bestEligible.isAheadOf(log(node)) : mayReplace(log(node), bestEligible));
        long committed = contenders.stream()
                .mapToLong(node -> log(node).highWatermark())
                .max()
                .orElseThrow();
        var stale = eligible.stream()
                .filter(node -> log(node).endOffset() < committed)
                .toList();
        boolean isEligibleAbsent = eligible.size() < state.eligibleLeaders().size();
        if (stale.equals(eligible) && isEligibleAbsent) return result(PartitionState.NO_LEADER, false, stale);
        boolean isProven = eligible.size() > 1 && !stale.equals(eligible);
        if (!isProven && !isFinal) return Optional.empty();
        boolean mayHaveLaterLeaders = History.of(image).mayHaveLostLeadersSince(bestEligible.lastEpoch(), state);
        var missed = isProven && !mayHaveLaterLeaders ? List.<Integer>of() : absent();
        // an absent replica may still restore the end of a corrupt log, so its offsets must not be used again
        boolean keepsOffsets = isEligibleAbsent && log(best(contenders)).endOffset() < committed;
        int leader = best(keepsOffsets ? eligible : contenders);
        return Optional.of(new ComparedLogs(id, state.partitionEpoch(), leader, false, stale, missed));
    }

    /// Whether a replica that is not eligible may lead instead of the best eligible leader. Its further records
    /// may be committed although it does not know that. But such a doubt is no reason to bring back deleted
    /// records, or to move the offset at which a link has ended.
    private boolean mayReplace(LogPosition other, LogPosition eligible) {
        if (!other.isAheadOf(eligible) || state.supersedes(other.lastEpoch())) return false;
        if (other.highWatermark() > eligible.endOffset()) return true;
        var fork = image.links().partition(id).fork();
        boolean isCopied =
                image.links().mirror(id.topicId()) != null || (fork != null && fork.offset() >= eligible.endOffset());
        return other.isIntact() && other.covers(eligible) && other.startOffset() >= eligible.startOffset() && !isCopied;
    }

    /// Of equal logs, the first replica is preferred.
    private int best(List<Integer> nodes) {
        return nodes.stream()
                .reduce((best, next) -> log(next).isAheadOf(log(best)) ? next : best)
                .orElseThrow();
    }

    private boolean hasLog(int node) {
        return !logs.getOrDefault(node, LogPosition.UNAVAILABLE).equals(LogPosition.UNAVAILABLE);
    }

    /// Waiting for such a replica is useless: it begins anew only when the partition has a leader.
    private boolean isLost(int node) {
        return LogPosition.UNAVAILABLE.equals(logs.get(node))
                && !state.eligibleLeaders().contains(node);
    }

    private LogPosition log(int node) {
        return Objects.requireNonNull(logs.get(node));
    }

    private List<Integer> present(Predicate<Integer> condition) {
        return state.replicas().stream().filter(this::hasLog).filter(condition).toList();
    }

    /// The replicas without a log to compare.
    public List<Integer> absent() {
        return state.replicas().stream().filter(node -> !hasLog(node)).toList();
    }

    private Optional<ComparedLogs> result(int leader, boolean isUnclean, List<Integer> stale) {
        return Optional.of(new ComparedLogs(id, state.partitionEpoch(), leader, isUnclean, stale, absent()));
    }
}
