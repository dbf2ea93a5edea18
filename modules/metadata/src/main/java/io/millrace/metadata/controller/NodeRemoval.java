package io.millrace.metadata.controller;

import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord.NodeRemoved;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.metadata.placement.TargetSelection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/// Decides the permanent removal of a node from the cluster. A running node must be empty: its replicas have moved
/// to other nodes, and it is not a voter any more. Those of a stopped node are assigned to other nodes here.
///
/// Invariant: afterwards no partition has a replica on the node, and the removal never leaves committed records on
/// fewer nodes than `min.insync.replicas` asks for. Otherwise the loss of one more disk could lose them.
public final class NodeRemoval {

    private final ClusterImage image;
    private final int removedId;

    /// With the image after the removal.
    private final LeaderAndIsrRules isrRules;

    /// The nodes that may get its replicas, with the replicas that they have.
    private final Map<Integer, PlacementNode> nodes = new TreeMap<>();

    private NodeRemoval(ClusterImage image, int removedId) {
        this.image = image;
        this.removedId = removedId;
        this.isrRules = new LeaderAndIsrRules(image.after(List.of(new NodeRemoved(removedId)), image.index()));
        for (var node : PlacementNode.allOf(image)) if (node.id() != removedId) nodes.put(node.id(), node);
        for (var topic : image.topics())
            for (var partition : topic.partitions()) withoutRemoved(partition).forEach(PlacementNode::addReplica);
    }

    static ControllerResult unregister(ClusterImage image, UnregisterNode command) {
        int id = command.id();
        var node = image.node(id).orElse(null);
        if (node == null) return ControllerResult.responseOnly(NodeRules.notRegisteredError(id));
        // a node is also fenced while it starts or stops, and votes then: the removal would end its process
        if (!node.isActive() && command.contacts().isNeededForMajority(id, image))
            return rejected(
                    "Node %d is starting or stopping, and the metadata quorum has no majority without it; try again when it and the other voters are up."
                            .formatted(id));
        if (!node.isFenced()) return removeRunning(image, id);
        var removal = new NodeRemoval(image, id);
        var offline = removal.findOfflinePartitions();
        if (!offline.isEmpty())
            return rejected(
                    "No running node has all records of %s; start node %d again, or give up the records that only stopped nodes have: %s"
                            .formatted(names(offline), id, recoveryCommand(offline)));
        var scarce = removal.findScarcePartition();
        if (scarce.isPresent())
            return rejected(
                    "Too few other nodes have all records of %2$s; start node %1$d again, or let a new node copy them: 'millrace node replace %1$d NEW'. Without that, others copy them after cluster.balance.grace.ms, by default 30 minutes."
                            .formatted(id, scarce.get()));
        var records = new ArrayList<>(removal.isrRules.applyToAll(removal::withoutRemovedNode));
        records.add(new NodeRemoved(id));
        return new ControllerResult(records, new Done());
    }

    /// Why a stopped node cannot be removed now, as a clause without semicolons; empty if it can be.
    public static Optional<String> findObstacle(ClusterImage image, int id) {
        var removal = new NodeRemoval(image, id);
        var offline = removal.findOfflinePartitions();
        if (!offline.isEmpty())
            return Optional.of("no running node has all records of %s, so start node %d again, or give them up: %s"
                    .formatted(names(offline), id, recoveryCommand(offline)));
        return removal.findScarcePartition()
                .map(partition -> "too few other nodes have all records of %s, so start node %d again, or replace it"
                        .formatted(partition, id));
    }

    private static String names(List<TopicPartitionRef> partitions) {
        var first = partitions.getFirst();
        var others = partitions.size() == 1 ? "" : " and %d more".formatted(partitions.size() - 1);
        return first.topic() + "-" + first.partition() + others;
    }

    private static String recoveryCommand(List<TopicPartitionRef> partitions) {
        var first = partitions.getFirst();
        return partitions.size() == 1
                ? "millrace topic recover-partition %s %d".formatted(first.topic(), first.partition())
                : "millrace topic recover-partition --all";
    }

    private static ControllerResult removeRunning(ClusterImage image, int id) {
        long replicas = image.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.replicas().contains(id))
                .count();
        // others get replicas at any time
        boolean isEmptied = NodeSettings.of(image, id).isEmptied();
        // the voters are not known before their first change is complete: this node may be the only one
        var voters = image.properties().voters();
        boolean mayBeVoter = voters.isEmpty() || voters.contains(id);
        if (isEmptied && replicas == 0 && mayBeVoter)
            return rejected(
                    "Node %1$d is empty, but still a voter of the metadata quorum. Another running node takes its place within seconds; if there is none, start one that is down, or let a new one join."
                            .formatted(id));
        if (!isEmptied || replicas > 0)
            return rejected(
                    "Node %1$d is still running, and has %2$d replicas; to move them to other nodes and then remove it, type `millrace node remove %1$d`."
                            .formatted(id, replicas));
        return new ControllerResult(List.of(new NodeRemoved(id)), new Done());
    }

    private static ControllerResult rejected(String message) {
        return ControllerResult.refused(Errors.INVALID_REQUEST, message);
    }

    /// The partitions that need the node, and have no leader from which other nodes could copy their records.
    private List<TopicPartitionRef> findOfflinePartitions() {
        return findPartitions((topic, state) -> !state.hasLeader() && (isNeeded(state) || wouldBeScarce(topic, state)))
                .toList();
    }

    /// The first partition whose committed records would be on too few nodes, as `topic-partition`.
    private Optional<String> findScarcePartition() {
        return findPartitions(this::wouldBeScarce).findFirst().map(partition -> names(List.of(partition)));
    }

    private Stream<TopicPartitionRef> findPartitions(BiPredicate<Topic, PartitionState> condition) {
        return image.topics().stream()
                .sorted(Comparator.comparing(Topic::name))
                .flatMap(topic -> IntStream.range(0, topic.partitions().size())
                        .filter(i -> condition.test(topic, topic.partitions().get(i)))
                        .mapToObj(i -> new TopicPartitionRef(topic.name(), i)));
    }

    /// Only a replica with all committed records matters. The others must be as many as have to be in sync now, or
    /// all that the partition has afterwards. That is fewer if no node can replace this one: another node that
    /// only restarts must not make the removal less safe.
    private boolean wouldBeScarce(Topic topic, PartitionState state) {
        var complete = LeaderAndIsrRules.completeReplicas(state);
        if (!complete.remove(removedId)) return false;
        int replicas =
                withReplacement(topic, state, findReplacement(state)).original().size();
        return complete.size() < Math.min(MinInSyncReplicas.of(image, topic.name(), state), replicas);
    }

    private boolean isNeeded(PartitionState state) {
        if (!state.replicas().contains(removedId)) return false;
        boolean isLast = state.replicas().size() == 1 && findReplacement(state).isEmpty();
        return isLast || LeaderAndIsrRules.completeReplicas(state).equals(Set.of(removedId));
    }

    private PartitionState withoutRemovedNode(Topic topic, PartitionState state) {
        if (!state.replicas().contains(removedId)) return state;
        var replacement = findReplacement(state);
        replacement.ifPresent(PlacementNode::addReplica);
        return withReplacement(topic, state, replacement);
    }

    /// The partition without the node, and with a replica on another node instead if there is one. A reassignment
    /// in progress goes on. If there is no other node, a replica that it adds or removes takes the place, so that
    /// the partition has as many replicas as before.
    private PartitionState withReplacement(Topic topic, PartitionState state, Optional<PlacementNode> replacement) {
        var id = replacement.map(PlacementNode::id);
        var target =
                replace(state.target(), id.or(() -> state.removing().stream().findFirst()));
        var original =
                replace(state.original(), id.or(() -> state.adding().stream().findFirst()));
        return isrRules.withReplicas(topic, state, original, target);
    }

    /// `replicas` with the replacement in the place of the removed node, or without the node.
    private List<Integer> replace(List<Integer> replicas, Optional<Integer> replacement) {
        return replicas.stream()
                .flatMap(id -> id == removedId ? replacement.stream() : Stream.of(id))
                .toList();
    }

    /// None is needed for a replica that leaves the partition anyway.
    private Optional<PlacementNode> findReplacement(PartitionState state) {
        if (state.removing().contains(removedId)) return Optional.empty();
        var active = nodes.values().stream().filter(PlacementNode::isActive).toList();
        return TargetSelection.select(active, withoutRemoved(state), 0);
    }

    /// The other nodes with a replica of the partition.
    private List<PlacementNode> withoutRemoved(PartitionState state) {
        return state.replicas().stream()
                .filter(nodes::containsKey)
                .map(id -> Objects.requireNonNull(nodes.get(id)))
                .toList();
    }
}
