package io.millrace.replica.context;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.replica.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/// The settings of the topic that was looked up last. The partitions of a topic are opened one after the other,
/// and resolving its settings takes as long as the rest of that on the event loop. Belongs to that loop.
public final class LatestTopicConfig {

    private final ShardContext context;

    /// Of the image in which the settings were looked up.
    private long imageIndex;

    private String topic = "";
    private @Nullable TopicConfig config;

    public LatestTopicConfig(ShardContext context) {
        this.context = context;
    }

    public TopicConfig get(ClusterImage image, String name) {
        var known = config;
        if (known != null && image.index() == imageIndex && name.equals(topic)) return known;
        var resolved = context.config(image, name);
        // thousands of dormant replicas share it
        if (known != null && resolved.equals(known)) resolved = known;
        config = resolved;
        imageIndex = image.index();
        topic = name;
        return resolved;
    }
}
