package io.millrace.broker.group;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.request.KnownPositions;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Makes the consumer groups that `retention.consumers` names begin at the first record of a partition, and
/// also the groups that had members or offsets in a deleted topic of the same name.
///
/// A client without a valid offset goes where its `auto.offset.reset` says, by default to the end. It then commits
/// that offset, and the records before it would be deleted as consumed. So the client gets the first offset
/// instead, which is not committed.
public final class FirstOffsets {
    private final PartitionEnds starts;

    /// @param starts finds the first offsets of partitions
    public FirstOffsets(PartitionEnds starts) {
        this.starts = starts;
    }

    /// Changes the offsets in a response that are missing, or before the start of their log. If a missing offset
    /// cannot be found, the response gets an error after which all clients ask again.
    public Promise<OffsetFetchResponseGroup> fillIn(RequestContext context, OffsetFetchResponseGroup response) {
        if (response.errorCode() != Errors.NONE.code()) return Promise.completed(response);
        var image = context.image();
        var kept = keptPartitions(image, context.connectionState().positions(), response);
        if (kept.isEmpty()) return Promise.completed(response);
        // a restore may end during the look-up, and its first record is not where the group was
        var open = kept.keySet().stream()
                .filter(id -> !ReservedTopics.contains(image, image.sourceId(id.topicId())))
                .toList();
        return starts.find(context.shard(), open).map(found -> {
            boolean isKnown = true;
            for (var entry : kept.entrySet())
                for (var partition : entry.getValue()) isKnown &= raise(partition, found.get(entry.getKey()));
            return isKnown
                    ? response
                    : response.setErrorCode(context.countError(Errors.COORDINATOR_LOAD_IN_PROGRESS)
                            .code());
        });
    }

    /// Returns whether the partition has an offset now.
    private static boolean raise(OffsetFetchResponsePartitions partition, PartitionEnds.@Nullable End start) {
        if (start != null && start.code() == Errors.NONE && partition.committedOffset() < start.offset())
            partition.setCommittedOffset(start.offset()).setCommittedLeaderEpoch(-1);
        return partition.committedOffset() >= 0;
    }

    /// The partitions of the response whose records are kept for its group. A request may name a partition twice.
    private static Map<PartitionId, List<OffsetFetchResponsePartitions>> keptPartitions(
            ClusterImage image, KnownPositions positions, OffsetFetchResponseGroup response) {
        var kept = new LinkedHashMap<PartitionId, List<OffsetFetchResponsePartitions>>();
        for (var fetched : response.topics()) {
            var topic = image.readableTopic(fetched.topicId())
                    .or(() -> image.readableTopic(fetched.name()))
                    .orElse(null);
            if (topic == null || !appliesTo(response.groupId(), topic, image)) continue;
            if (positions.hasStartedAfter(topic.id()) && hadNoOffsets(response.groupId(), topic, image)) continue;
            for (var partition : fetched.partitions()) {
                int index = partition.partitionIndex();
                if (partition.errorCode() == Errors.NONE.code()
                        && topic.partition(index).isPresent())
                    kept.computeIfAbsent(new PartitionId(topic.id(), index), _ -> new ArrayList<>())
                            .add(partition);
            }
        }
        return kept;
    }

    static boolean appliesTo(String group, Topic topic, ClusterImage image) {
        return isKeptFor(group, topic, image) || wasReading(group, topic, image);
    }

    /// A topic that is being restored has no leaders, so the group waits until the restore has set its offsets.
    private static boolean wasReading(String group, Topic topic, ClusterImage image) {
        var id = image.sourceId(topic.id());
        return image.topic(id)
                .flatMap(source -> UndoImage.lastDeletion(image, source.name()))
                .filter(deletion -> deletion.saved().wasReadBy(group))
                .filter(deletion ->
                        ReservedTopics.isRestored(id) ? ReservedTopics.contains(image, id) : deletion.isRecent(image))
                .isPresent();
    }

    /// The position of such a group has ended with the members that were running, unless records are kept for it.
    private static boolean hadNoOffsets(String group, Topic topic, ClusterImage image) {
        return !isKeptFor(group, topic, image)
                && UndoImage.predecessorWithReaders(image, topic)
                        .filter(deletion -> deletion.saved().hadNoOffsets(group))
                        .isPresent();
    }

    /// @param topic may be a view
    private static boolean isKeptFor(String group, Topic topic, ClusterImage image) {

        return image.topic(image.sourceId(topic.id()))
                .filter(source -> image.ownPolicy(source.name()).waitsFor(group))
                .isPresent();
    }
}
