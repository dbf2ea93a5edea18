package io.millrace.coordinator.sharestate;

import java.util.List;

/// The stored state of a share group in one partition.
///
/// @param epoch         increases when the group's offsets are reset; writes with another epoch are refused
/// @param leaderEpoch   that of the last partition leader that read or wrote the state; earlier leaders are
///                      refused
/// @param startOffset   every record before it is in a final state; [#UNKNOWN_OFFSET] before the first delivery
/// @param completeCount the records from `startOffset` on that are in a final state
/// @param batches       from `startOffset` on, in order, without overlap; records in between and after them were
///                      never delivered
public record ShareState(int epoch, int leaderEpoch, long startOffset, int completeCount, List<StateBatch> batches) {

    /// The start offset is chosen by `share.auto.offset.reset` at the first delivery.
    public static final long UNKNOWN_OFFSET = -1;

    /// Stands for a number of complete records that a writer does not know.
    public static final int UNKNOWN_COUNT = -1;

    /// The state before the first delivery.
    public static ShareState initial(int epoch, int leaderEpoch, long startOffset) {
        return new ShareState(epoch, leaderEpoch, startOffset, 0, List.of());
    }

    /// The state after a change by a partition leader.
    ///
    /// The start offset never decreases, and final states remain. So a write that arrives again, or late, takes
    /// back nothing that was acknowledged after it.
    ///
    /// @param newStart [#UNKNOWN_OFFSET] keeps the start offset
    /// @param newCount [#UNKNOWN_COUNT] keeps the number of complete records
    /// @param changes  in any order; later ones replace earlier ones
    ShareState after(int newLeaderEpoch, long newStart, int newCount, List<StateBatch> changes) {
        long start = Math.max(startOffset, newStart);
        int count = newCount == UNKNOWN_COUNT ? completeCount : newCount;
        return new ShareState(
                epoch,
                Math.max(leaderEpoch, newLeaderEpoch),
                start,
                count,
                StateBatches.from(start, StateBatches.merge(batches, changes)));
    }
}
