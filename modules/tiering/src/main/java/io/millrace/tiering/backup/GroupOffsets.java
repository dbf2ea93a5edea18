package io.millrace.tiering.backup;

import io.millrace.model.PartitionId;
import java.util.List;

/// Where a group continues: the committed offsets of a consumer group, or the start offsets of a share group.
public record GroupOffsets(String group, boolean isShareGroup, List<Entry> offsets) {

    /// @param partition  of a topic or a view
    /// @param metadata   what the consumer has committed with the offset
    /// @param skippedEnd a share group has begun at this offset, and never got the records before it; else 0
    public record Entry(PartitionId partition, long offset, String metadata, long skippedEnd) {

        /// Of a group that has skipped nothing.
        public Entry(PartitionId partition, long offset, String metadata) {
            this(partition, offset, metadata, 0);
        }
    }

    public GroupOffsets {
        offsets = List.copyOf(offsets);
    }
}
