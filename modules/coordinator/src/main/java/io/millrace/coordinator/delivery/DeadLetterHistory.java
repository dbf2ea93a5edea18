package io.millrace.coordinator.delivery;

import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.model.OffsetRange;

/// Remembers which finished records have become dead letters, so that a late acceptance of them is not confirmed.
/// The stored state does not tell, so nothing is known of the records that earlier leaders have finished.
final class DeadLetterHistory {

    /// With more, all dead letters so far are forgotten.
    private static final int MAX_BYTES = 64 << 10;

    private final OffsetSet finishedEarlier;
    private OffsetSet dead = OffsetSet.EMPTY;

    /// Nothing is known of the records before it.
    private long firstKnown;

    /// @param finishedEarlier the records from `startOffset` on that are finished already
    DeadLetterHistory(long startOffset, OffsetSet finishedEarlier) {
        this.firstKnown = startOffset;
        this.finishedEarlier = finishedEarlier;
    }

    void add(long first, long end) {
        if (dead.maxBytes() > MAX_BYTES) {
            firstKnown = Math.max(firstKnown, dead.end());
            dead = OffsetSet.EMPTY;
        }
        dead = dead.with(first, end);
    }

    /// Whether one of the records is known to be a dead letter.
    boolean hasAny(OffsetRange offsets) {
        return dead.nextPresent(offsets.first()) < offsets.end();
    }

    /// Whether the outcome is known of all of these records that `runs` has finished.
    boolean knowsAll(OffsetRange offsets, RecordRuns runs) {
        long firstFinished = offsets.first() < runs.start()
                ? offsets.first()
                : runs.finished().nextPresent(offsets.first());
        return firstFinished >= Math.min(firstKnown, offsets.end())
                && finishedEarlier.nextPresent(offsets.first()) >= offsets.end();
    }
}
