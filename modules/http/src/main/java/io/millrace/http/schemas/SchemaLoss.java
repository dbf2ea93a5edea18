package io.millrace.http.schemas;

import io.millrace.metadata.controller.RecoveredMetadata;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.link.MirrorState;
import java.util.Optional;

/// Tells from the metadata whether the topic `_schemas` may lack schemas whose ids clients have got.
final class SchemaLoss {

    private SchemaLoss() {}

    /// Empty if nothing can be lost. Otherwise a text that differs after each further loss: the metadata does not
    /// count losses, but each begins a leader epoch.
    ///
    /// @param hasUsedIds if not, the whole topic may have been lost, which only other topics show
    static Optional<String> history(ClusterImage image, boolean hasUsedIds) {
        return image.topic(SchemaTopic.NAME)
                .filter(schemas -> wasTruncated(image, schemas)
                        || (hasUsedIds
                                ? continuesCopy(image, schemas)
                                : image.topics().stream().anyMatch(topic -> continuesCopy(image, topic))))
                .map(schemas -> image.clusterId() + "/" + schemas.id() + "/"
                        + schemas.partitions().getFirst().leaderEpoch());
    }

    /// By an unclean election, or when it became a mirror.
    private static boolean wasTruncated(ClusterImage image, Topic topic) {
        var mirror = image.links().mirror(topic.id());
        return topic.partitions().getFirst().verification().uncleanEpoch() >= 0
                || (mirror != null && !mirror.savedTopic().isEmpty());
    }

    /// Whether a topic goes on from a copy that may have been behind. A restore, a recovery and a quorum that may
    /// have older disks all skip leader epochs.
    private static boolean continuesCopy(ClusterImage image, Topic topic) {
        var mirror = image.links().mirror(topic.id());
        return topic.partitions().getFirst().leaderEpoch() >= RecoveredMetadata.EPOCH_GAP
                || (mirror != null && mirror.state() == MirrorState.FAILED_OVER);
    }
}
