package io.millrace.coordinator.group.state;

import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.activity.OffsetLookups;
import java.util.Map;

/// The commands of a group that waits at splits. They come from its timer and its tasks.
public sealed interface SplitCommand extends GroupCommand {

    String group();

    /// Checks which splits the group has passed.
    record CheckSplits(String group) implements SplitCommand {}

    /// @param empty offsets at which the parent has no record that the group would get
    record ParentScanned(String group, PartitionId parent, OffsetRange empty) implements SplitCommand {}

    /// @param ends without the partitions whose leaders have not answered
    record EndsFound(String group, Map<PartitionId, Long> ends) implements SplitCommand {}

    /// @param lookups of the client that reads the parent; none if the leader has not answered
    record LookupsFound(String group, PartitionId parent, OffsetLookups lookups) implements SplitCommand {}
}
