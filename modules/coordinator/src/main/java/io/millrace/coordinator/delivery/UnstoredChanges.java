package io.millrace.coordinator.delivery;

import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.StateBatch;
import java.util.ArrayList;

/// Remembers what has changed in [RecordRuns] since it was last stored.
final class UnstoredChanges {
    private final RecordRuns runs;
    private OffsetSet finished = OffsetSet.EMPTY;

    /// All changed runs overlap these offsets.
    private long first = Long.MAX_VALUE;

    private long end;
    private boolean isDue;

    UnstoredChanges(RecordRuns runs) {
        this.runs = runs;
    }

    /// Whether there is something that must be stored soon.
    boolean isDue() {
        return isDue;
    }

    /// The start offset has to be stored.
    void onStartChanged() {
        isDue = true;
    }

    /// @param isUrgent otherwise the change is stored with the next urgent change
    void onChanged(long changedFirst, long changedEnd, boolean isUrgent) {
        first = Math.min(first, changedFirst);
        end = Math.max(end, changedEnd);
        isDue |= isUrgent;
    }

    /// Called after the runs know it.
    void onFinished(long finishedFirst, long finishedEnd) {
        if (finishedEnd > runs.start()) finished = finished.with(finishedFirst, finishedEnd);
        isDue = true;
    }

    /// What was taken has not been stored: the next [#take] returns the whole state.
    void onAllChanged() {
        runs.setChanged(0, Long.MAX_VALUE, true);
        finished = runs.finished();
        onChanged(0, Long.MAX_VALUE, true);
    }

    /// Returns what has changed since the last call.
    ChangedState take(Moment now) {
        var batches = new ArrayList<StateBatch>();
        for (var run : runs.overlapping(first, end))
            if (run.isChanged()) batches.add(run.status().toStored(run.offsets(), now));
        runs.setChanged(first, end, false);
        int complete = (int) Math.min(Integer.MAX_VALUE, runs.finished().count(0, Long.MAX_VALUE));
        var changes = new ChangedState(runs.start(), complete, batches, finished.from(runs.start()));
        finished = OffsetSet.EMPTY;
        first = Long.MAX_VALUE;
        end = 0;
        isDue = false;
        return changes;
    }
}
