package io.millrace.log.segment;

import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.util.List;

/// Passes the batch headers of an offset range to a visitor, to rebuild state from batches that were validated
/// before.
public final class BatchHeaderReplay {

    public interface Visitor {
        void visit(Segment segment, RecordBatch batch) throws IOException;
    }

    private BatchHeaderReplay() {}

    /// Visits, in order, the batches that end after `from` and begin before `end`. Control batches are passed
    /// with their records, others as headers only. Does not verify checksums.
    ///
    /// @throws IOException when there is invalid data before `end`
    public static void replay(List<Segment> segments, long from, long end, Visitor visitor) throws IOException {
        for (int i = 0; i < segments.size(); i++) {
            boolean isBefore = i + 1 < segments.size() && segments.get(i + 1).baseOffset() <= from;
            var segment = segments.get(i);
            if (isBefore || segment.baseOffset() >= end) continue;
            var cursor = segment.cursorAtOrBefore(from);
            while (cursor.next() && cursor.header().baseOffset() < end) {
                if (cursor.header().endOffset() <= from) continue;
                visitor.visit(segment, cursor.header().isMarker() ? cursor.readBatch() : cursor.header());
            }
            if (!cursor.problem().isEmpty() && cursor.nextOffset() < end) {
                throw new CorruptSegmentException(
                        segment.baseOffset(),
                        "corrupt segment %s at position %d: %s"
                                .formatted(segment, cursor.positionBytes(), cursor.problem()));
            }
            if (i + 1 < segments.size()) segment.files().close();
        }
    }
}
