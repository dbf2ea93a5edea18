package io.millrace.coordinator.group.state;

import io.millrace.model.PartitionId;
import io.millrace.model.statemachine.Ephemeral;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The changes of a group's [SplitProgress].
public sealed interface SplitRecord extends GroupRecord, Ephemeral {

    /// @param next null if the wait is over
    record WaitChanged(String group, SplitProgress.@Nullable Wait next) implements SplitRecord {}

    record ScanChanged(String group, PartitionId parent, SplitProgress.Scan scan) implements SplitRecord {}

    record PositionAssumed(String group, PartitionId parent, long offset) implements SplitRecord {}

    record ParentBegun(String group, PartitionId parent, long timeMs) implements SplitRecord {}

    /// @param taker null to withdraw the offer
    record OfferChanged(
            String group, PartitionId child, @Nullable String taker) implements SplitRecord {}

    record ActivityChanged(String group, SplitProgress.Activity activity) implements SplitRecord {}

    record ProbeScheduled(String group, long timeMs) implements SplitRecord {}

    /// @param parents of the member whose fetch it is
    record FetchPaused(String group, List<PartitionId> parents, long timeMs) implements SplitRecord {}

    /// @param partitions all that are held up in the topic now
    record HeldUp(String group, String topic, List<Integer> partitions) implements SplitRecord {}

    /// For reports: these partitions no longer wait for a commit.
    record TimedOut(String group, String topic, List<Integer> partitions) implements SplitRecord {}

    /// For reports: the fetches of these partitions seem to be paused for another group.
    record ClientIdShared(String group, String topic, List<Integer> partitions) implements SplitRecord {}

    /// For reports: if partitions were still held up, the last member has left without them.
    record Abandoned(String group) implements SplitRecord {}
}
