package io.millrace.coordinator.delivery;

import io.millrace.model.OffsetRange;
import java.util.ArrayList;
import java.util.List;

/// The records that a member has got. Neighbours that were delivered equally often are joined.
final class AcquiredRuns {

    private final List<AcquiredRecords> all = new ArrayList<>();
    private int count;

    /// Whether the next records begin a new element.
    private boolean isAtBoundary;

    /// @param first after the records that were added before
    void add(long first, long end, int deliveryCount) {
        count += (int) (end - first);
        var last = all.isEmpty() || isAtBoundary ? null : all.getLast();
        isAtBoundary = false;
        if (last == null || last.offsets().end() != first || last.deliveryCount() != deliveryCount) {
            all.add(new AcquiredRecords(new OffsetRange(first, end), deliveryCount));
            return;
        }
        var joined = new OffsetRange(last.offsets().first(), end);
        all.set(all.size() - 1, new AcquiredRecords(joined, deliveryCount));
    }

    /// The last element is complete if it has so many records.
    void endBatch(int batchSize) {
        isAtBoundary = !all.isEmpty() && all.getLast().offsets().count() >= batchSize;
    }

    int count() {
        return count;
    }

    List<AcquiredRecords> all() {
        return all;
    }
}
