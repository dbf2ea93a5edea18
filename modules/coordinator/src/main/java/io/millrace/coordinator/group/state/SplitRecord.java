package io.millrace.coordinator.group.state;

import io.millrace.model.PartitionId;
import io.millrace.model.statemachine.Ephemeral;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The changes of a group's [SplitProgress].
public sealed interface SplitRecord extends GroupRecord, Ephemeral {

    /// @param next null if the wait is over
    record WaitChanged(String group, SplitProgress.@Nullable Wait next) implements SplitRecord {}

    record ScanChanged(String group, PartitionId parent, SplitProgress.Scan scan) implements SplitRecord {}

    record StartChanged(String group, PartitionId partition, SplitProgress.Start start) implements SplitRecord {}

    /// Where partitions ended when a member began to read them or their ancestors.
    record EndsNoted(String group, Map<PartitionId, Long> ends) implements SplitRecord {}
}
