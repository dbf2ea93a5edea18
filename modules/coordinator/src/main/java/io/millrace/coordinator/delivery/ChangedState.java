package io.millrace.coordinator.delivery;

import io.millrace.coordinator.sharestate.StateBatch;
import java.util.List;

/// What of the state of a share group in a partition has to be stored.
///
/// @param startOffset   the current start offset
/// @param completeCount how many records from `startOffset` on are in a final state
/// @param batches       the records whose state has changed, in order; they replace what was stored
public record ChangedState(long startOffset, int completeCount, List<StateBatch> batches) {}
