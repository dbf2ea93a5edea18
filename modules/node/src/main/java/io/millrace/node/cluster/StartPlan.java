package io.millrace.node.cluster;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ReplicaCommand.DisputedEpoch;
import io.millrace.metadata.command.ReplicaCommand.ReportLostReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReportReturnedReplicas;
import io.millrace.metadata.command.ReplicaCommand.RequestComparison;
import io.millrace.metadata.command.ReplicaCommand.ReturnedReplica;
import io.millrace.metadata.command.StoreCommand.SkipIds;
import io.millrace.metadata.history.GuessedHistory;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.common.Uuid;

/// Decides what a node does with its disks after it has registered, and before it opens a log. A pure function;
/// [StartSteps] carries the result out (docs/decisions/0090).
///
/// Invariant: no replica is deleted because the quorum has forgotten its assignment, and no log is compared with a
/// log that has other records in the same leader epoch.
///
/// @param stored      the metadata that this node had, unless its Raft log continues that; otherwise empty
/// @param hasDiverged whether its last run has ended because the quorum had other metadata
/// @param current     the metadata of the quorum
record StartPlan(int node, Uuid incarnation, ClusterImage stored, boolean hasDiverged, ClusterImage current) {

    /// A command has a limited size.
    private static final int MAX_REPORTED_TOGETHER = 10_000;

    private static final Pattern DELETING_SETTINGS =
            Pattern.compile("(log\\.)?(retention\\..*|cleanup\\.policy|unclean\\.leader\\.election\\.enable)");

    /// Each step may be repeated after a crash.
    sealed interface Step {}

    record Refuse(String reason) implements Step {}

    record Report(ControllerCommand command) implements Step {}

    /// Reports replicas whose log directory is gone. Afterwards they may begin anew.
    record ReportLostDirectory(ReportLostReplicas command) implements Step {}

    /// Sets the other partitions of known topics aside. A forgotten topic id is never used again, but the number
    /// of a forgotten partition is.
    record SetAsideAllBut(Set<PartitionId> kept) implements Step {}

    /// The cluster may be about to delete the records of these topics: by a setting that an operator had replaced,
    /// or because the object store has other records at their offsets.
    record CopyRecords(Set<Uuid> topics) implements Step {}

    record DeleteLostMetadata() implements Step {}

    /// @param returned the replicas whose log directory is back
    /// @param lost     the replicas whose log directory is gone
    List<Step> steps(List<ReturnedReplica> returned, List<PartitionId> lost) {
        var unknownVoters = stored.properties().voters().stream()
                .filter(voter -> !current.hasEverHadNode(voter))
                .toList();
        if (!hasDiverged
                && !unknownVoters.isEmpty()
                && current.properties().voters().size() == 1)
            return List.of(new Refuse("the controller has a disk from before the voters %s joined: start them first"
                    .formatted(unknownVoters)));
        var steps = new ArrayList<>(isMetadataLost() ? afterLoss() : withoutKnownLoss());
        for (var part : inParts(returned)) steps.add(new Report(new ReportReturnedReplicas(node, incarnation, part)));
        for (var part : inParts(lost))
            steps.add(new ReportLostDirectory(new ReportLostReplicas(node, incarnation, part)));
        return steps;
    }

    private boolean isMetadataLost() {
        var guess = new GuessedHistory(current);
        return hasDiverged
                || History.of(current).descendsFrom(stored) == History.Ancestry.NO
                || !select(stored, (id, state) -> guess.mayHaveForgotten(id, state) && isTakenAway(id))
                        .isEmpty();
    }

    private List<Step> afterLoss() {
        var steps = new ArrayList<Step>();
        if (stored.isOnlyVoter(node)) {
            // a partition that is being copied from its only replica here must not go on empty
            var unfinished = select(
                    current,
                    (_, state) -> state.isReassigning() && state.original().equals(List.of(node)));
            for (var part : inParts(unfinished)) steps.add(new Report(new ReportLostReplicas(node, incarnation, part)));
            // it has elected itself, so its epochs may also be those of other records
            steps.add(keep((_, state) -> state.replicas().equals(List.of(node))));
            steps.add(new CopyRecords(topics(this::hasOtherObjects)));
        } else {
            // other replicas would be deleted, or truncated as the targets of moves
            steps.add(keep((_, state) ->
                    state.original().contains(node) || state.eligibleLeaders().contains(node)));
            steps.add(new CopyRecords(topics(this::hasLostSettings)));
        }
        if (current.level().includes(ClusterLevel.VERIFIED_REPLICAS))
            for (var part : inParts(forgottenEpochs())) steps.add(new Report(new RequestComparison(part)));
        if (History.isRecorded(current))
            steps.add(new Report(new SkipIds(node, stored.properties().nextProducerId(), 0)));
        steps.add(new DeleteLostMetadata());
        return steps;
    }

    /// A replica may only be deleted if the history shows that its partition has moved, with all its records.
    private List<Step> withoutKnownLoss() {
        boolean hasCopy = !stored.clusterId().isEmpty();
        if (current.isOnlyVoter(node)
                || (!hasCopy && current.properties().voters().contains(node))) return List.of();
        if (!hasCopy || History.of(current).mayHaveLostSince(stored))
            return List.of(keep((id, state) -> state.replicas().contains(node) && !isTakenAway(id)));
        if (stored.properties().forkId() == current.properties().forkId()) return List.of();
        // the copy lags, so the fork may have lost an assignment that the copy lacks too
        return List.of(keep((id, _) -> isAssigned(current, id) || isAssigned(stored, id)));
    }

    /// Whether this node had a replica that it has to delete now, or to copy anew.
    private boolean isTakenAway(PartitionId id) {
        var before = stored.partition(id).orElse(null);
        var now = current.partition(id).orElse(null);
        if (before == null || now == null) return false;
        return now.replicas().contains(node)
                ? before.original().contains(node) && now.adding().contains(node)
                : before.replicas().contains(node);
    }

    private boolean isAssigned(ClusterImage image, PartitionId id) {
        return image.partition(id)
                .filter(state -> state.replicas().contains(node))
                .isPresent();
    }

    private List<DisputedEpoch> forgottenEpochs() {
        return select(current, (id, now) -> now.leaderEpoch() < storedEpoch(id)).stream()
                .map(id -> new DisputedEpoch(id, storedEpoch(id)))
                .toList();
    }

    private int storedEpoch(PartitionId id) {
        return stored.partition(id).map(PartitionState::leaderEpoch).orElse(-1);
    }

    private boolean hasOtherObjects(Topic topic) {
        return !stored.remoteLogs()
                .ofTopic(topic.id())
                .equals(current.remoteLogs().ofTopic(topic.id()));
    }

    private boolean hasLostSettings(Topic topic) {
        return !deletingSettings(stored, topic).equals(deletingSettings(current, topic));
    }

    private Set<Uuid> topics(Predicate<Topic> condition) {
        return stored.topics().stream()
                .filter(topic -> current.topic(topic.id()).isPresent())
                .filter(condition)
                .map(Topic::id)
                .collect(Collectors.toSet());
    }

    private static Map<String, String> deletingSettings(ClusterImage image, Topic topic) {
        var settings = new HashMap<>(image.config(ConfigResource.ALL_BROKERS));
        settings.putAll(image.config(ConfigResource.topic(topic.name())));
        settings.keySet().removeIf(DELETING_SETTINGS.asMatchPredicate().negate());
        return settings;
    }

    private Step keep(BiPredicate<PartitionId, PartitionState> isKept) {
        return new SetAsideAllBut(select(current, isKept));
    }

    private static Set<PartitionId> select(ClusterImage image, BiPredicate<PartitionId, PartitionState> condition) {
        var selected = new LinkedHashSet<PartitionId>();
        for (var topic : image.topics()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                var id = new PartitionId(topic.id(), index);
                if (condition.test(id, topic.partitions().get(index))) selected.add(id);
            }
        }
        return selected;
    }

    private static <T> List<List<T>> inParts(Collection<T> items) {
        return items.stream()
                .gather(Gatherers.windowFixed(MAX_REPORTED_TOGETHER))
                .toList();
    }
}
