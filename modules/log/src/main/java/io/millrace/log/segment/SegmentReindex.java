package io.millrace.log.segment;

import io.millrace.model.record.RecordBatch;
import java.io.IOException;

/// Rebuilds the counters and indexes of a segment from the batches in its file, starting where
/// [Segment#rewindTo] left off.
public final class SegmentReindex {

    public interface Visitor {
        void visit(RecordBatch batch) throws IOException;
    }

    private final Segment segment;
    private final long stopOffset;
    private final Visitor visitor;

    private SegmentReindex(Segment segment, long stopOffset, Visitor visitor) {
        this.segment = segment;
        this.stopOffset = stopOffset;
        this.visitor = visitor;
    }

    /// Adds batches up to the first one that is invalid or ends after `stopOffset`, and passes each to `visitor`:
    /// control batches with their record, others as a header only.
    ///
    /// @param trustedEnd batches before this offset were durable: their checksums are not verified
    /// @return why a batch is invalid; empty when the end of the file or `stopOffset` was reached
    public static String run(Segment segment, long trustedEnd, long stopOffset, Visitor visitor) throws IOException {
        return new SegmentReindex(segment, stopOffset, visitor).run(trustedEnd);
    }

    private String run(long trustedEnd) throws IOException {
        int limit = segment.files().recordBytes();
        var file = segment.files().openFile().file();
        var trusted = BatchCursor.headers(file, segment.sizeBytes(), limit, segment.baseOffset());
        var problem = addBatches(trusted, trustedEnd, false);
        if (!problem.isEmpty() || segment.endOffset() >= stopOffset || segment.sizeBytes() >= limit) return problem;
        if (trusted.header().endOffset() > stopOffset) return "";
        long next = Math.max(segment.baseOffset(), segment.endOffset());
        return addBatches(BatchCursor.contents(file, segment.sizeBytes(), limit, next), Long.MAX_VALUE, true);
    }

    /// Adds batches up to the first one that ends after `end`.
    private String addBatches(BatchCursor cursor, long end, boolean checksCrc) throws IOException {
        while (cursor.next()) {
            var batch = cursor.header();
            boolean skipsEnd = segment.endOffset() < end && batch.baseOffset() > end;
            if (skipsEnd)
                return "offset %d follows %d, but there was a batch up to %d"
                        .formatted(batch.baseOffset(), segment.endOffset(), end);
            if (batch.endOffset() > end || batch.endOffset() > stopOffset) return "";
            boolean isTooFar = batch.lastOffset() - segment.baseOffset() > Integer.MAX_VALUE;
            if (isTooFar) return "offset %d is too large for the segment".formatted(batch.lastOffset());
            if (checksCrc && !cursor.crcMatches()) return "wrong checksum";
            segment.addBatch(batch);
            visitor.visit(batch.isMarker() ? cursor.readBatch() : batch);
        }
        return cursor.problem();
    }
}
