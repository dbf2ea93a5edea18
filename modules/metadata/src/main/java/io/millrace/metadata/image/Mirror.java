package io.millrace.metadata.image;

import io.millrace.model.link.MirrorState;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// What makes a topic a copy of another topic. It stays after a promotion or failover, for the way back.
///
/// @param link       the id of its link, which may be deleted once the mirror is detached
/// @param savedTopic has the records that were last removed from this topic; empty if there are none
public record Mirror(Uuid link, Origin origin, MirrorState state, String savedTopic) {

    /// The topic that is copied.
    ///
    /// @param topicId  `Uuid.ZERO_UUID` if the source is too old to have topic ids
    /// @param clusters the ids of the clusters through which its records came, from the first to the source
    /// @param generation how often the two topics have changed roles. If both are detached mirrors of each other,
    ///                   the higher generation has taken over last
    public record Origin(String topic, Uuid topicId, List<String> clusters, int generation) {

        public Origin {
            clusters = List.copyOf(clusters);
        }

        public Origin(String topic, Uuid topicId, List<String> clusters) {
            this(topic, topicId, clusters, 0);
        }

        /// Whether the topic is the log in which the delayed records of the source wait.
        public boolean isDelayLog() {
            return topic.equals(TopicNameRules.DELAYED_RECORDS);
        }

        /// Whether a topic of this name at the source, with this id, is still the topic that is copied.
        public boolean mayHaveId(Uuid id) {
            return topicId.equals(id) || topicId.equals(Uuid.ZERO_UUID);
        }
    }

    /// A cluster through which the records came has another id now.
    public Mirror withRestoredCluster(String lost, String restored) {
        var clusters = origin.clusters().stream()
                .map(id -> id.equals(lost) ? restored : id)
                .toList();
        return new Mirror(
                link, new Origin(origin.topic(), origin.topicId(), clusters, origin.generation()), state, savedTopic);
    }

    public Mirror with(MirrorState newState) {
        return new Mirror(link, origin, newState, savedTopic);
    }
}
