package io.millrace.coordinator.delay;

import io.millrace.model.PartitionId;

/// Chooses the partition of `__delayed_records` in which the records for a partition wait.
public final class DelayLogPlacement {

    private DelayLogPlacement() {}

    /// The partitions of a topic are spread over those of `__delayed_records`. The result never changes.
    public static int indexOf(PartitionId target, int partitions) {
        long topic =
                target.topicId().getMostSignificantBits() ^ target.topicId().getLeastSignificantBits();
        return Math.floorMod((int) (topic ^ (topic >>> 32)) + target.index(), partitions);
    }
}
