package io.millrace.coordinator.sharestate;

import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// A partition from which a share group consumes.
public record SharePartition(String group, Uuid topicId, int partition) {

    /// The name whose hash selects the partition of `__share_group_state`. Same rule as in Kafka.
    public String coordinatorKey() {
        return group + ":" + topicId + ":" + partition;
    }

    /// The opposite of [#coordinatorKey]; empty if `key` is not valid.
    public static Optional<SharePartition> ofCoordinatorKey(String key) {
        int afterTopic = key.lastIndexOf(':');
        int afterGroup = key.lastIndexOf(':', afterTopic - 1);
        if (afterGroup < 1) return Optional.empty();
        try {
            var topicId = Uuid.fromString(key.substring(afterGroup + 1, afterTopic));
            int partition = Integer.parseInt(key.substring(afterTopic + 1));
            return partition < 0
                    ? Optional.empty()
                    : Optional.of(new SharePartition(key.substring(0, afterGroup), topicId, partition));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
