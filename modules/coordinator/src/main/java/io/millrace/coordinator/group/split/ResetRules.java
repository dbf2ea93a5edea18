package io.millrace.coordinator.group.split;

import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.SplitGate;
import io.millrace.model.PartitionId;
import java.util.HashMap;
import java.util.Map;

/// Marks the offsets with which an administrator puts a group inside a child and before one of its splits. The group
/// has to wait for that child. A group that gets there by its own commits has waited already.
final class ResetRules {

    private ResetRules() {}

    /// The same reset, with [SplitGate#REWOUND] in such offsets. An administrator's own metadata stays.
    static CommitOffsets markRewound(CommitOffsets reset, ClusterView cluster) {
        var positions = new HashMap<PartitionId, Long>();
        for (var each : reset.offsets())
            if (each.partition() >= 0) positions.put(new PartitionId(each.topicId(), each.partition()), each.offset());
        var marked = reset.offsets().stream()
                .map(each -> !hasOwnMetadata(each) && isRewound(each, positions, cluster) ? mark(each) : each)
                .toList();
        return new CommitOffsets(
                reset.token(),
                reset.group(),
                reset.generation(),
                reset.memberRef(),
                marked,
                reset.unknownGroupError(),
                reset.retentionMs(),
                reset.producer(),
                true);
    }

    private static boolean hasOwnMetadata(OffsetToCommit offset) {
        var metadata = offset.metadata();
        return metadata != null && !metadata.isEmpty() && !metadata.equals(SplitGate.PROVISIONAL);
    }

    private static boolean isRewound(OffsetToCommit child, Map<PartitionId, Long> positions, ClusterView cluster) {
        var topic = cluster.topic(child.topicId());
        if (topic == null || child.offset() <= 0) return false;
        return topic.splits().before(child.partition()).stream().anyMatch(split -> {
            var position = positions.get(new PartitionId(topic.id(), split.parent()));
            return position != null && !split.isPassedAt(position);
        });
    }

    private static OffsetToCommit mark(OffsetToCommit offset) {
        return new OffsetToCommit(
                offset.topic(),
                offset.topicId(),
                offset.partition(),
                offset.offset(),
                offset.leaderEpoch(),
                SplitGate.REWOUND);
    }
}
