package io.millrace.log;

import io.millrace.log.compaction.DeleteHorizons;
import io.millrace.model.OffsetRange;
import io.millrace.model.SegmentAge;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Passes the age of records from a log to the logs that copy it. Belongs to the log's loop.
///
/// Invariant: no record of a segment is newer than the segment's last append. The time that an age spends on its
/// way does not count, so it only delays a deletion.
public final class SegmentAges {

    /// A crash may take a lower age from a copied segment; a higher age is saved when the copy is complete.
    private static final long MIN_SAVED_AGE_MS = 5_000;

    private final LogComponents components;
    private final DeleteHorizons horizons;

    SegmentAges(LogComponents components, DeleteHorizons horizons) {
        this.components = components;
        this.horizons = horizons;
    }

    /// The age of the segment with `offset`, and so of all that one read returns from there.
    public SegmentAge at(long offset) {
        var segment = components.segments().segmentFor(offset);
        long nowNs = components.partitionDir().clock().monotonicNs();
        return new SegmentAge(
                new OffsetRange(segment.baseOffset(), segment.endOffset()),
                TimeUnit.NANOSECONDS.toMillis(nowNs - segment.firstAppendNs()),
                TimeUnit.NANOSECONDS.toMillis(nowNs - segment.lastAppendNs()),
                segment == components.segments().active()
                        ? SegmentAge.UNKNOWN_CLOCK
                        : horizons.clockMsBefore(segment.endOffset()));
    }

    /// Adds a batch to the counters and the append times of the active segment.
    ///
    /// @param age null if the batch is new
    void addToActiveSegment(RecordBatch batch, @Nullable SegmentAge age, long nowNs) throws IOException {
        var active = components.segments().active();
        if (age == null) active.onAppend(nowNs, nowNs, nowNs);
        else active.onAppend(before(nowNs, age.firstAgeMs()), before(nowNs, age.lastAgeMs()), nowNs);
        active.addBatch(batch);
        if (batch.hasDeleteHorizon())
            horizons.onCopied(batch, age == null ? SegmentAge.UNKNOWN_CLOCK : age.horizonClockMs());
        if (age != null
                && age.lastAgeMs() >= MIN_SAVED_AGE_MS
                && batch.endOffset() == age.offsets().end()) components.writeAppendTimesLater();
    }

    private static long before(long nowNs, long ageMs) {
        return nowNs - TimeUnit.MILLISECONDS.toNanos(ageMs);
    }
}
