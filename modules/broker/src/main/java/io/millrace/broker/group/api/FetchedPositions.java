package io.millrace.broker.group.api;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.UndoImage;
import io.millrace.request.KnownPositions;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;

/// Handles the offsets from which a consumer is about to read: remembers them for [StaleCommits], and removes the
/// leader epochs that would send the consumer back.
///
/// Some applications always commit epoch 0. In a topic that continues the epochs of another log, a consumer would
/// take such an offset for a truncation (KIP-320), and go back to the end of epoch 0.
final class FetchedPositions {

    private FetchedPositions() {}

    /// Returns `response`.
    static OffsetFetchResponseGroup onFetched(
            ClusterImage image, KnownPositions positions, OffsetFetchResponseGroup response) {
        if (response.errorCode() != Errors.NONE.code()) return response;
        for (var fetched : response.topics()) {
            var topic = image.readableTopic(fetched.topicId())
                    .or(() -> image.readableTopic(fetched.name()))
                    .orElse(null);
            if (topic == null) continue;
            boolean continuesEpochs = continuesEpochs(image, image.sourceId(topic.id()));
            for (var partition : fetched.partitions()) {
                if (partition.errorCode() != Errors.NONE.code()) continue;
                positions.put(response.groupId(), topic, partition.partitionIndex(), partition.committedOffset());
                if (continuesEpochs && partition.committedLeaderEpoch() == 0) partition.setCommittedLeaderEpoch(-1);
            }
        }
        return response;
    }

    private static boolean continuesEpochs(ClusterImage image, Uuid topic) {
        return ReservedTopics.isRestored(topic)
                || image.links().mirror(topic) != null
                || image.topic(topic)
                        .flatMap(found -> UndoImage.lastDeletion(image, found.name()))
                        .filter(deletion -> !deletion.saved().readers().isEmpty())
                        .isPresent();
    }
}
