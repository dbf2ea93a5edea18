package io.millrace.metadata.controller;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.metadata.placement.TargetSelection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Gives the partitions of a topic as many replicas as its `replication.factor` was set to, by reassignments.
///
/// [TargetSelection] chooses the nodes of new replicas; as far as there are too few, the balancing adds them
/// later. Of too many replicas, the last ones go, but not the leader, and those first that are not in sync.
final class ReplicationFactorChange {

    private final List<PlacementNode> nodes;

    private ReplicationFactorChange(ClusterImage image) {
        this.nodes = PlacementNode.withReplicas(image);
    }

    /// Adds the reassignments to the records of a config change.
    static ControllerResult addTo(ClusterImage image, ControllerResult altered) {
        var changes = altered.records().stream()
                .filter(record -> record instanceof ConfigSet set && isFactor(set))
                .map(ConfigSet.class::cast)
                .toList();
        if (changes.isEmpty()) return altered;
        var changed = image.after(altered.records(), image.index());
        var factorChange = new ReplicationFactorChange(changed);
        var reassignments = new ArrayList<Reassignment>();
        for (var set : changes) {
            var topic = changed.topic(set.resource().name()).orElseThrow();
            reassignments.addAll(factorChange.reassign(topic, Integer.parseInt(set.value())));
        }
        var started = ReassignmentRules.reassign(changed, new ReassignPartitions(reassignments));
        var records = new ArrayList<MetadataRecord>(altered.records());
        records.addAll(started.records());
        return new ControllerResult(List.copyOf(records), altered.response());
    }

    /// Why the nodes cannot hold the replicas that these settings add to a topic; empty if they can.
    static Optional<ConfigSchema.ConfigError> admit(
            ClusterImage image, String name, Map<String, String> settings, HeapBudget budget) {
        var key = TopicSettings.REPLICATION_FACTOR.name();
        var factor = settings.get(key);
        if (factor == null
                || factor.equals(image.config(ConfigResource.topic(name)).get(key))
                || Integer.parseInt(factor) <= 0) return Optional.empty();
        var change = new ReplicationFactorChange(image);
        var added = new ArrayList<Integer>();
        for (var state : image.topic(name).orElseThrow().partitions())
            for (int node : change.replicas(state, Integer.parseInt(factor)))
                if (!state.replicas().contains(node)) added.add(node);
        return budget.admit(name, 0, added)
                .map(reason -> new ConfigSchema.ConfigError(Errors.POLICY_VIOLATION, reason));
    }

    /// Not if the topic gets the default, which only adds replicas.
    private static boolean isFactor(ConfigSet set) {
        return set.resource().kind() == ConfigResource.Kind.TOPIC
                && set.name().equals(TopicSettings.REPLICATION_FACTOR.name())
                && Integer.parseInt(set.value()) > 0;
    }

    private List<Reassignment> reassign(Topic topic, int factor) {
        var reassignments = new ArrayList<Reassignment>();
        for (int i = 0; i < topic.partitions().size(); i++) {
            var state = topic.partitions().get(i);
            if (state.target().size() == factor) continue;
            reassignments.add(new Reassignment(new TopicPartitionRef(topic.name(), i), replicas(state, factor)));
        }
        return reassignments;
    }

    /// The preferred leader first.
    private List<Integer> replicas(PartitionState state, int factor) {
        var replicas = new ArrayList<>(state.target());
        while (replicas.size() > factor) {
            int removed = replicas.reversed().stream()
                    .min(Comparator.comparing((Integer id) -> id == state.leader())
                            .thenComparing(id -> state.inSync().contains(id)))
                    .orElseThrow();
            replicas.removeIf(id -> id == removed);
        }
        var active = nodes.stream().filter(PlacementNode::isActive).toList();
        while (replicas.size() < factor) {
            var others =
                    nodes.stream().filter(node -> replicas.contains(node.id())).toList();
            var added = TargetSelection.select(active, others, 0);
            if (added.isEmpty()) break;
            added.get().addReplica();
            replicas.add(added.get().id());
        }
        return replicas;
    }
}
