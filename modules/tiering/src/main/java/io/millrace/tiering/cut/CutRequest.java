package io.millrace.tiering.cut;

import io.millrace.model.PartitionId;
import java.util.Map;

/// What the node that takes a backup asks of each node, in this order.
public sealed interface CutRequest {

    /// Holds back new commits. Answered by [HeldCommits].
    record Hold(long id) implements CutRequest {}

    /// Answered by a [CutSample].
    ///
    /// @param settledEnds   see [Rollback#stableEnd]; of the previous backup, for the partitions with transactions
    /// @param settledStarts no restore needs the deleted records before these; for the partitions whose objects
    ///                      had deleted records in the previous backup
    record Sample(Map<PartitionId, Long> settledEnds, Map<PartitionId, Long> settledStarts) implements CutRequest {}

    /// Answered by whether the hold has lasted until now.
    record Release(long id) implements CutRequest {}
}
