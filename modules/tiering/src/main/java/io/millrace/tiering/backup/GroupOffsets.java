package io.millrace.tiering.backup;

import io.millrace.model.PartitionId;
import java.util.List;

/// Where a group continues: the committed offsets of a consumer group, or the start offsets of a share group.
public record GroupOffsets(String group, boolean isShareGroup, List<Entry> offsets) {

    /// @param partition of a topic or a view
    /// @param metadata  what the consumer has committed with the offset
    public record Entry(PartitionId partition, long offset, String metadata) {}

    public GroupOffsets {
        offsets = List.copyOf(offsets);
    }
}
