package io.millrace.coordinator.delivery;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.StateBatch;
import java.util.ArrayList;
import java.util.List;

/// What of the state of a share group in a partition has to be stored.
///
/// @param startOffset   the current start offset
/// @param completeCount how many records from `startOffset` on are finished
/// @param batches       the unfinished records whose state has changed, in order; they replace what was stored
/// @param finished      the records that were finished meanwhile; they are added to what was stored
public record ChangedState(long startOffset, int completeCount, List<StateBatch> batches, OffsetSet finished) {
    /// All changes as batches, for a cluster that cannot store a set of offsets. Later batches replace earlier
    /// ones.
    public List<StateBatch> allAsBatches() {
        var all = new ArrayList<>(batches);
        for (var range : finished.ranges()) all.add(new StateBatch(range, DeliveryState.ACKNOWLEDGED, 1));
        return all;
    }
}
