package io.millrace.log.compaction;

import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordBatch;

/// Delete horizons that a log has copied from another log, and how they translate to its own clock.
///
/// @param offsets from the first to the last of these batches
/// @param shiftMs by how much the own clock is ahead at most; negative if it is behind
public record CopiedHorizons(OffsetRange offsets, long shiftMs) {

    /// No horizon can be translated.
    public static final CopiedHorizons NONE = new CopiedHorizons(new OffsetRange(0, 0), Long.MIN_VALUE);

    boolean covers(long offset) {
        return offsets.first() <= offset && offset < offsets.end();
    }

    /// With a later batch.
    CopiedHorizons with(RecordBatch batch, long batchShiftMs) {
        long first = equals(NONE) ? batch.baseOffset() : Math.min(offsets.first(), batch.baseOffset());
        return new CopiedHorizons(new OffsetRange(first, batch.endOffset()), Math.max(shiftMs, batchShiftMs));
    }

    /// Without the batches before `offset`.
    CopiedHorizons from(long offset) {
        if (offset >= offsets.end()) return NONE;
        return new CopiedHorizons(new OffsetRange(Math.max(offset, offsets.first()), offsets.end()), shiftMs);
    }

    /// The horizon of a batch on the own clock; `Long.MAX_VALUE` if it is not known.
    long translatedMs(RecordBatch batch) {
        if (!batch.hasDeleteHorizon() || !covers(batch.baseOffset())) return Long.MAX_VALUE;
        long horizonMs = batch.deleteHorizonMs() + shiftMs;
        return horizonMs < 0 ? Long.MAX_VALUE : horizonMs;
    }
}
