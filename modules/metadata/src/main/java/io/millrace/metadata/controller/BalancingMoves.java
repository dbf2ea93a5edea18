package io.millrace.metadata.controller;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ReplicaCommand.MoveReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.command.ReplicaCommand.ReplicaChange;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Decides how the moves that balance the cluster and the reassignments of clients work together.
///
/// Neither reverts the other: a move is dropped if the replicas have changed since it was planned, and a topic
/// that gets another number of replicas from a client keeps that number.
final class BalancingMoves {

    /// The topics that are created with a `min.insync.replicas` of their own.
    private static final List<String> WITH_MIN_IN_SYNC =
            List.of(TopicNameRules.TRANSACTION_STATE, TopicNameRules.SHARE_GROUP_STATE, TopicNameRules.DELAYED_RECORDS);

    private BalancingMoves() {}

    static ControllerResult start(ClusterImage image, MoveReplicas command) {
        var current = command.moves().stream()
                .filter(move -> isCurrent(image, move))
                .map(move -> new Reassignment(move.partition(), move.to()))
                .toList();
        var started = ReassignmentRules.reassign(image, new ReassignPartitions(current));
        for (var topic : WITH_MIN_IN_SYNC)
            if (mustRaiseMinInSync(image, topic, current)) started = withDefaultMinInSync(image, topic, started);
        return started;
    }

    /// Whether the topic was created with `min.insync.replicas=1`, because there were too few nodes, and now gets
    /// enough copies for more.
    private static boolean mustRaiseMinInSync(ClusterImage image, String topic, List<Reassignment> moves) {
        var settings = image.config(ConfigResource.topic(topic));
        return "1".equals(settings.get(TopicSettings.MIN_INSYNC_REPLICAS.name()))
                && moves.stream()
                        .anyMatch(move -> move.partition().topic().equals(topic)
                                && move.target() != null
                                && MinInSyncReplicas.defaultFor(move.target().size()) > 1);
    }

    /// Adds that the topic has the default again, which grows with the number of copies.
    private static ControllerResult withDefaultMinInSync(ClusterImage image, String topic, ControllerResult started) {
        var unset = new ConfigUnset(ConfigResource.topic(topic), TopicSettings.MIN_INSYNC_REPLICAS.name());
        var records = new ArrayList<MetadataRecord>(started.records());
        records.add(unset);
        return ConfigChangeEffects.addTo(image, new ControllerResult(List.copyOf(records), started.response()));
    }

    private static boolean isCurrent(ClusterImage image, ReplicaChange move) {
        return image.topic(move.partition().topic())
                .flatMap(topic -> topic.partition(move.partition().partition()))
                .filter(state -> state.target().equals(move.from()))
                .isPresent();
    }

    /// Adds the `replication.factor` of topics to the records of a client's reassignment.
    static ControllerResult keepFactors(ClusterImage image, ControllerResult reassigned) {
        var factors = new TreeMap<String, Integer>();
        for (var record : reassigned.records()) {
            if (!(record instanceof PartitionChanged(var id, int index, var next))) continue;
            var topic = image.topic(id).orElseThrow();
            int factor = next.target().size();
            if (factor != factorOf(topic, index)) factors.put(topic.name(), factor);
        }
        if (factors.isEmpty()) return reassigned;
        var records = new ArrayList<MetadataRecord>(reassigned.records());
        factors.forEach((topic, factor) -> records.add(new ConfigSet(
                ConfigResource.topic(topic), TopicSettings.REPLICATION_FACTOR.name(), Integer.toString(factor))));
        return new ControllerResult(List.copyOf(records), reassigned.response());
    }

    private static int factorOf(Topic topic, int partition) {
        return topic.partitions().get(partition).target().size();
    }
}
