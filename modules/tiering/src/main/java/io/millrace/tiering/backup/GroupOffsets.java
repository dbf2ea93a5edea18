package io.millrace.tiering.backup;

import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.model.PartitionId;
import io.millrace.tiering.cut.CommitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Where a group continues: the committed offsets of a consumer group, or the state of a share group.
public record GroupOffsets(String group, boolean isShareGroup, List<Entry> offsets) {

    /// @param partition  of a topic or a view
    /// @param metadata   what the consumer has committed with the offset
    /// @param skippedEnd a share group has begun at this offset, and never got the records before it; else 0
    /// @param state      all that a share group has stored; null if only the other fields are known
    public record Entry(
            PartitionId partition,
            long offset,
            String metadata,
            long skippedEnd,
            @Nullable ShareState state) {

        public Entry(PartitionId partition, long offset, String metadata, long skippedEnd) {
            this(partition, offset, metadata, skippedEnd, null);
        }

        public Entry(PartitionId partition, ShareState state) {
            this(partition, state.startOffset(), "", state.progress().skippedEnd(), state);
        }

        /// Of a share group.
        public ShareState shareState() {
            return state != null
                    ? state
                    : new ShareState(0, 0, offset, 0, List.of(), new Progress(OffsetSet.EMPTY, skippedEnd));
        }

        /// Of a group that has skipped nothing.
        public Entry(PartitionId partition, long offset, String metadata) {
            this(partition, offset, metadata, 0);
        }
    }

    public GroupOffsets {
        offsets = List.copyOf(offsets);
    }

    static GroupOffsets ofConsumerGroup(String group, List<CommitSet.Offset> offsets) {
        var entries = offsets.stream()
                .map(offset -> new Entry(offset.partition(), offset.offset(), offset.metadata()))
                .toList();
        return new GroupOffsets(group, false, entries);
    }

    /// The offsets of the consumer groups among `groups`, by name.
    static Map<String, List<CommitSet.Offset>> committed(Collection<GroupOffsets> groups) {
        var byName = new TreeMap<String, List<CommitSet.Offset>>();
        for (var group : groups)
            if (!group.isShareGroup)
                byName.put(
                        group.group,
                        group.offsets.stream()
                                .map(entry -> new CommitSet.Offset(entry.partition(), entry.offset(), entry.metadata()))
                                .toList());
        return byName;
    }
}
