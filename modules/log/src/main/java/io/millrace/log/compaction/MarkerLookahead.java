package io.millrace.log.compaction;

import io.millrace.disk.Disk;
import io.millrace.log.segment.BatchCursor;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.ResumableBatchCursor;
import io.millrace.log.segment.SegmentView;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds out for compaction whether a transaction was committed or aborted, by searching for its marker ahead
/// of the batch that is being compacted. It searches no farther than necessary, in bounded steps, and not at
/// all in a log without transactions.
public final class MarkerLookahead {

    /// How a transaction ended.
    enum Outcome {
        COMMITTED,
        ABORTED,

        /// Its marker is not in the closed segments before the last stable offset.
        UNKNOWN
    }

    /// The type of a control batch.
    enum ControlRecordType {
        COMMIT,
        ABORT,

        /// Not a transaction marker.
        OTHER
    }

    private record Marker(long offset, Outcome outcome) {}

    private static final int STEP_BATCHES = 4096;

    /// The most markers that are kept in memory. Later ones count as unknown for now.
    private static final int MAX_MARKERS = 1_000_000;

    private static final short ABORT = 0;
    private static final short COMMIT = 1;
    private static final int TYPE_POSITION = 2;

    private final Disk disk;
    private final List<ClosedSegment> segments;
    private final RecordReader reader;
    private final Map<Long, ArrayDeque<Marker>> markers = new HashMap<>();
    private int markerCount;
    private int segmentIndex;
    private long positionBytes;
    private long searchedEnd;

    /// @param segments closed segments before the last stable offset, in order; the caller iterates over the
    ///                 first of them
    public MarkerLookahead(Disk disk, List<ClosedSegment> segments, RecordReader reader) {
        this.disk = disk;
        this.segments = segments;
        this.reader = reader;
    }

    /// The type of a control batch; null when compaction has emptied it.
    static @Nullable ControlRecordType typeOf(RecordBatch control, RecordReader reader) throws MalformedRecords {
        @Nullable ControlRecordType[] type = new ControlRecordType[1];
        reader.read(control, record -> {
            var key = record.key();
            short typeId = key == null || key.remaining() < TYPE_POSITION + Short.BYTES
                    ? -1
                    : key.getShort(key.position() + TYPE_POSITION);
            type[0] = switch (typeId) {
                case ABORT -> ControlRecordType.ABORT;
                case COMMIT -> ControlRecordType.COMMIT;
                default -> ControlRecordType.OTHER;
            };
        });
        return type[0];
    }

    /// The outcome of the transaction that `batch` belongs to; null when [#searchFurther] must be called first.
    ///
    /// @param cursor positioned at `batch`
    @Nullable
    Outcome outcomeOf(RecordBatch batch, ResumableBatchCursor cursor) {
        if (searchedEnd < batch.endOffset()) {
            segmentIndex = cursor.segmentIndex();
            positionBytes = cursor.endPositionBytes();
            searchedEnd = batch.endOffset();
            markers.clear();
            markerCount = 0;
        }
        removeUpTo(batch.producerId(), batch.lastOffset());
        var known = markers.get(batch.producerId());
        if (known != null) return known.getFirst().outcome();
        return segmentIndex >= segments.size() || markerCount >= MAX_MARKERS ? Outcome.UNKNOWN : null;
    }

    /// The caller has processed this control batch.
    void onProcessed(RecordBatch control) {
        removeUpTo(control.producerId(), control.lastOffset());
    }

    private void removeUpTo(long producerId, long upTo) {
        var known = markers.get(producerId);
        while (known != null && !known.isEmpty() && known.getFirst().offset() <= upTo) {
            known.removeFirst();
            markerCount--;
        }
        if (known != null && known.isEmpty()) markers.remove(producerId);
    }

    /// Searches the next batch headers for markers.
    void searchFurther() throws IOException, MalformedRecords {
        var segment = segments.get(segmentIndex);
        try (var file = disk.openToRead(segment.path())) {
            long minOffset = Math.max(segment.baseOffset(), searchedEnd);
            var cursor = BatchCursor.headers(file, positionBytes, segment.sizeBytes(), minOffset);
            int left = STEP_BATCHES;
            while (left-- > 0 && cursor.next()) {
                searchedEnd = cursor.nextOffset();
                if (cursor.header().isMarker()) addMarker(SegmentView.readBatch(file, cursor));
            }
            if (!cursor.problem().isEmpty()) {
                throw new ResumableBatchCursor.CorruptBatchException(
                        "%s at position %d: %s".formatted(segment.path(), cursor.positionBytes(), cursor.problem()));
            }
            positionBytes = cursor.endPositionBytes();
        }
        if (positionBytes < segment.sizeBytes()) return;
        segmentIndex++;
        positionBytes = 0;
    }

    private void addMarker(RecordBatch control) throws MalformedRecords {
        if (markerCount >= MAX_MARKERS) return;
        var type = typeOf(control, reader);
        if (type == null || type == ControlRecordType.OTHER) return;
        var outcome = type == ControlRecordType.COMMIT ? Outcome.COMMITTED : Outcome.ABORTED;
        markers.computeIfAbsent(control.producerId(), _ -> new ArrayDeque<>())
                .add(new Marker(control.lastOffset(), outcome));
        markerCount++;
    }
}
