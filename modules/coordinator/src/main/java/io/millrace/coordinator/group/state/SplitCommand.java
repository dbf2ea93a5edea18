package io.millrace.coordinator.group.state;

import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.activity.ParentReading;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// The commands of a group that waits at splits. They come from its timer and its tasks.
public sealed interface SplitCommand extends GroupCommand {

    String group();

    /// Checks which splits the group has passed.
    record CheckSplits(String group) implements SplitCommand {}

    /// @param empty offsets at which the parent has no record that the group would get
    record ParentScanned(String group, PartitionId parent, OffsetRange empty) implements SplitCommand {}

    /// @param ends without the partitions whose leaders have not answered
    record ReadersProbed(String group, List<ProbedParent> parents, Map<PartitionId, Long> ends)
            implements SplitCommand {}

    /// @param isAtLastRecord whether the group lacks only one record before the split
    record ProbedParent(Uuid topicId, Split split, ParentReading reading, boolean isAtLastRecord) {

        public PartitionId id() {
            return new PartitionId(topicId, split.parent());
        }
    }
}
