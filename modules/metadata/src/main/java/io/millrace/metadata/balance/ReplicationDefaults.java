package io.millrace.metadata.balance;

import io.millrace.config.ConfigValues;
import io.millrace.config.CoordinatorSettings;
import io.millrace.config.ServerSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.placement.NodeSettings;

/// How many copies topics get that have no replication factor of their own.
///
/// @param topics       `default.replication.factor`
/// @param offsets      that of `__consumer_offsets`
/// @param transactions that of `__transaction_state` and `__delayed_records`
/// @param shareState   that of `__share_group_state`
public record ReplicationDefaults(int topics, int offsets, int transactions, int shareState) {

    /// @param server the settings of the controller's node, with the defaults that depend on the number of nodes
    public static ReplicationDefaults of(ConfigValues server) {
        return new ReplicationDefaults(
                server.get(ServerSettings.REPLICATION_FACTOR),
                server.get(CoordinatorSettings.OFFSETS_REPLICATION),
                server.get(CoordinatorSettings.TRANSACTION_REPLICATION),
                server.get(CoordinatorSettings.SHARE_REPLICATION));
    }

    /// How many copies each partition of the topic should have in a cluster of `nodes` nodes: its own
    /// `replication.factor`, else the default, but at most one per node.
    int factorOf(ClusterImage image, Topic topic, int nodes) {
        int own = ownFactor(image, topic);
        int factor = own > 0 ? own : defaultFactor(topic.name());
        return Math.clamp(factor, 1, Math.max(1, nodes));
    }

    /// The number of partitions with fewer replicas than their replication factor. Replicas that a reassignment adds
    /// do not count yet. Only a factor that was chosen for a topic may ask for more replicas than there are nodes.
    public long countPartitionsMissingReplicas(ClusterImage image) {
        long count = 0;
        int nodes = NodeSettings.countTakingReplicas(image);
        for (var topic : image.topics()) {
            int factor = Math.max(ownFactor(image, topic), factorOf(image, topic, nodes));
            count += topic.partitions().stream()
                    .filter(state -> state.original().size() < factor)
                    .count();
        }
        return count;
    }

    /// Not positive if the topic has the default.
    private static int ownFactor(ClusterImage image, Topic topic) {
        return image.ownPolicy(topic.name()).chosenReplicationFactor();
    }

    private int defaultFactor(String topic) {
        return switch (topic) {
            case TopicNameRules.CONSUMER_OFFSETS -> offsets;
            case TopicNameRules.TRANSACTION_STATE, TopicNameRules.DELAYED_RECORDS -> transactions;
            case TopicNameRules.SHARE_GROUP_STATE -> shareState;
            default -> topics;
        };
    }
}
