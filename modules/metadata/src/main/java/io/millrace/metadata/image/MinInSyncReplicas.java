package io.millrace.metadata.image;

import io.millrace.config.TopicSettings;
import java.util.List;
import java.util.Map;

/// Determines how many replicas of a partition must be in sync to accept produce requests with acks=all, and for
/// the high watermark to advance.
///
/// Leaders and the controller both use this method, with the image as only input. A replica that leaves the ISR
/// below this number is known to have all committed records only if both use the same number.
public final class MinInSyncReplicas {

    private MinInSyncReplicas() {}

    /// The value of [#of(ClusterImage, String, int)] for a partition. A reassignment changes it only when it
    /// completes.
    ///
    /// @param topic the topic's name
    public static int of(ClusterImage image, String topic, PartitionState state) {
        return of(image, topic, state.original().size());
    }

    /// The topic's `min.insync.replicas`, else the cluster's, else by the number of replicas: 1 of 1 or 2, 2 of 3
    /// or 4, 3 of 5 or more. A setting above the number of replicas counts as that number, as in Kafka.
    ///
    /// @param topic    the topic's name
    /// @param replicas the partition's number of replicas
    public static int of(ClusterImage image, String topic, int replicas) {
        return of(image, image.config(ConfigResource.topic(topic)), replicas);
    }

    /// The value of [#of] for a topic that is being created.
    ///
    /// @param settings the topic's own settings
    public static int ofNewTopic(ClusterImage image, Map<String, String> settings, int replicas) {
        return of(image, settings, replicas);
    }

    /// Whether an ISR needs no demoted replica in addition. Nodes that are about to stop or cannot write do not count.
    public static boolean isMetBy(ClusterImage image, List<Integer> inSync, int minInSync) {
        return inSync.stream()
                        .flatMap(id -> image.node(id).stream())
                        .filter(Node::isServing)
                        .count()
                >= minInSync;
    }

    /// The default for this number of replicas.
    public static int defaultFor(int replicas) {
        return Math.clamp((replicas + 1) / 2, 1, 3);
    }

    private static int of(ClusterImage image, Map<String, String> settings, int replicas) {
        var name = TopicSettings.MIN_INSYNC_REPLICAS.name();
        var topicValue = settings.get(name);
        var value =
                topicValue == null ? image.config(ConfigResource.ALL_BROKERS).get(name) : topicValue;
        if (value == null) return defaultFor(replicas);
        return Math.min(TopicSettings.MIN_INSYNC_REPLICAS.parse(value), replicas);
    }
}
