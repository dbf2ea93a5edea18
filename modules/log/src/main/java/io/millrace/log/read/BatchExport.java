package io.millrace.log.read;

import io.millrace.disk.DiskFile;
import io.millrace.disk.PinnedFile;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.log.segment.BatchCursor;
import io.millrace.log.segment.ResumableBatchCursor.CorruptBatchException;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentView;
import io.millrace.logdir.BackgroundFile;
import io.millrace.logdir.LogDirContext;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads and verifies consecutive batches of one segment, so that they can be copied elsewhere as a range of its
/// file. Created on the log's loop, then used by one file thread at a time, and closed once.
public final class BatchExport implements AutoCloseable {

    private final Segment segment;
    private final SegmentView view;
    private final OffsetRange offsets;
    private final AbortedTransactionLookup aborted;
    private final LogDirContext logDir;
    private @Nullable PinnedFile file;
    private long firstPositionBytes;
    private long positionBytes;
    private long nextOffset;

    /// @param offsets ends at the end of a batch
    public BatchExport(
            Segment segment,
            SegmentView view,
            OffsetRange offsets,
            AbortedTransactionLookup aborted,
            LogDirContext logDir) {
        this.segment = segment;
        this.view = view;
        this.offsets = offsets;
        this.aborted = aborted;
        this.logDir = logDir;
        this.nextOffset = offsets.first();
    }

    /// Passes the next batches to `consumer`, until they have `maxBytes` or more. A batch is valid during that
    /// call.
    ///
    /// @throws CorruptBatchException if a batch is not as it was written
    public void read(int maxBytes, Consumer<RecordBatch> consumer) throws IOException {
        var cursor = BatchCursor.contents(open(), positionBytes, view.limitBytes(), view.baseOffset());
        long untilBytes = positionBytes + maxBytes;
        while (positionBytes < untilBytes && !isDone()) {
            if (!cursor.next() || cursor.header().baseOffset() >= offsets.end()) {
                if (!cursor.problem().isEmpty()) throw corrupt(cursor.problem());
                nextOffset = offsets.end();
                return;
            }
            var batch = cursor.readBatch();
            boolean isInOrder = batch.endOffset() <= offsets.end()
                    && (batch.baseOffset() >= nextOffset || positionBytes == firstPositionBytes);
            var flaw = isInOrder ? BatchParser.validateStored(batch) : "it has the offsets of another batch";
            if (!flaw.isEmpty()) throw corrupt(flaw);
            consumer.accept(batch);
            positionBytes = cursor.endPositionBytes();
            nextOffset = batch.endOffset();
        }
    }

    private DiskFile open() throws IOException {
        if (file != null) return file.file();
        var opened = new BackgroundFile(view.open(), logDir.commitPriority(), logDir.clock());
        file = new PinnedFile(opened);
        var cursor = view.cursorAtOrBefore(opened, offsets.first());
        positionBytes = cursor.positionBytes();
        while (cursor.next() && cursor.header().endOffset() <= offsets.first())
            positionBytes = cursor.endPositionBytes();
        firstPositionBytes = positionBytes;
        return opened;
    }

    private CorruptBatchException corrupt(String flaw) {
        return new CorruptBatchException("%s at position %d: %s".formatted(view.path(), positionBytes, flaw));
    }

    /// The aborted transactions with records or a marker in this range, in the order of their markers.
    public List<AbortedTransaction> abortedTransactions(OffsetRange range) throws IOException {
        return aborted.find(range.first(), range.end());
    }

    /// Whether all batches have been read.
    public boolean isDone() {
        return nextOffset >= offsets.end();
    }

    /// The end of what has been read.
    public long nextOffset() {
        return nextOffset;
    }

    public OffsetRange offsets() {
        return offsets;
    }

    /// The segment's file; only after a [#read].
    public PinnedFile file() {
        return Objects.requireNonNull(file, "nothing has been read");
    }

    /// Where the first batch begins in the file; only after a [#read].
    public long firstPositionBytes() {
        return firstPositionBytes;
    }

    /// Only the log's loop may access the segment.
    public Segment segment() {
        return segment;
    }

    public AbortedTransactionLookup abortedTransactionLookup() {
        return aborted;
    }

    @Override
    public void close() {
        if (file != null) file.unpin();
    }
}
