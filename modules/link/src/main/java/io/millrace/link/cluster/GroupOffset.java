package io.millrace.link.cluster;

import io.millrace.coordinator.sharestate.ShareState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Where a group goes on in a partition: the committed offset of a consumer group, or the start offset of a share
/// group.
///
/// @param isOwn      whether a consumer group is known to have committed it in that cluster, and not a link
/// @param skippedEnd see [io.millrace.wire.SkippedEndField]
/// @param state      see [io.millrace.queue.sharestate.ShareStateField]; null if only the offset is known
public record GroupOffset(
        TopicPartition partition,
        long offset,
        String metadata,
        boolean isOwn,
        long skippedEnd,
        @Nullable ShareState state) {

    /// The same position in another topic, but no further than `end`.
    public GroupOffset in(String topic, long end) {
        var renamed = new TopicPartition(topic, partition.partition());
        return new GroupOffset(
                renamed, Math.min(offset, end), metadata, isOwn, skippedEnd, state == null ? null : state.before(end));
    }

    /// One past the last record that the group is known to have got.
    public long end() {
        return state == null ? offset : state.endOffset();
    }

    public GroupOffset with(@Nullable ShareState newState) {
        return new GroupOffset(partition, offset, metadata, isOwn, skippedEnd, newState);
    }

    public static Map<TopicPartition, GroupOffset> byPartition(List<GroupOffset> offsets) {
        var found = new HashMap<TopicPartition, GroupOffset>();
        for (var offset : offsets) found.put(offset.partition(), offset);
        return found;
    }
}
