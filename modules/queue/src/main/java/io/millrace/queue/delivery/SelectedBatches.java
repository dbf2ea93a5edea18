package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.BatchSelection;
import io.millrace.log.read.LogSlice;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordOffsets;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.wire.ZeroCopyRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Passes batches to a [BatchSelection], and cuts off those before the first and after the last record that the
/// member gets.
final class SelectedBatches {
    /// Records that the member does not get are sent between others up to this size, because another request costs
    /// more.
    private static final int MAX_UNUSED_BYTES = 64 << 10;

    private final BatchSelection selection;
    private final long knownEnd;
    private boolean isAtUnknownGaps;

    /// @param knownEnd it stops at a later batch in which records are missing
    SelectedBatches(BatchSelection selection, long knownEnd) {
        this.selection = selection;
        this.knownEnd = knownEnd;
    }

    /// The bytes to send; null if the member gets nothing.
    @Nullable
    BaseRecords cut(VisibleRecords.Batches batches) throws IOException, MalformedRecords {
        return switch (batches) {
            case VisibleRecords.InFile(var slice) -> cut(slice);
            case VisibleRecords.InMemory(var selected) -> cut(selected, selection);
        };
    }

    /// Whether it has stopped because it is not known at which offsets the next batch has records.
    boolean isAtUnknownGaps() {
        return isAtUnknownGaps;
    }

    private @Nullable BaseRecords cut(LogSlice slice) throws IOException {
        var used = new UsedBytes();
        var batches = slice.batches();
        while (!selection.isFull() && batches.next() && !batches.header().isRedriven()) {
            var batch = batches.header();
            var offsets = new OffsetRange(batch.baseOffset(), batch.endOffset());
            if (batch.isControl() || batch.recordCount() == 0 || slice.isAborted(batch)) {
                selection.skip(offsets);
                continue;
            }
            isAtUnknownGaps = batch.recordCount() < offsets.count() && offsets.end() > knownEnd;
            if (isAtUnknownGaps
                    || !used.add(selection.add(offsets), batches.positionBytes(), batches.endPositionBytes())) break;
        }
        if (used.isEmpty()) return null;
        var bytes = slice.fileSlice();
        bytes.skip(used.first);
        bytes.limit(used.end - used.first);
        return new ZeroCopyRecords(bytes.remainingBytes(), bytes);
    }

    /// The same for records in memory. The selection skips the offsets between them, so they are finished.
    private static @Nullable BaseRecords cut(ByteBuffer selected, BatchSelection selection) throws MalformedRecords {
        var used = new UsedBytes();
        int position = 0;
        while (!selection.isFull() && position < selected.limit()) {
            var batch = new RecordBatch(selected, position);
            int end = position + batch.sizeBytes();
            if (batch.isControl()) selection.skip(new OffsetRange(batch.baseOffset(), batch.endOffset()));
            else if (!used.add(addRecords(batch, selection), position, end)) break;
            position = end;
        }
        return used.isEmpty() ? null : MemoryRecords.readableRecords(selected.slice(used.first, used.end - used.first));
    }

    /// Gives the member records of a batch in which others may be missing. Returns whether that is any record.
    private static boolean addRecords(RecordBatch batch, BatchSelection selection) throws MalformedRecords {
        // it was copied as a whole, because all its records match
        if (batch.isCompressed()) return selection.add(new OffsetRange(batch.baseOffset(), batch.endOffset()));
        var parts = new ArrayList<OffsetRange>();
        long end = Math.max(batch.baseOffset(), selection.firstOffset());
        for (var run : RecordOffsets.of(batch)) {
            // the batch may begin before what the member can get
            if (run.end() <= end) continue;
            parts.add(new OffsetRange(Math.max(run.first(), end), run.end()));
            end = run.end();
        }
        boolean isAny = !parts.isEmpty() && selection.addParts(parts);
        // compaction may have removed the last records; the next read must not begin there
        if (end < batch.endOffset() && !selection.isFull()) selection.skip(new OffsetRange(end, batch.endOffset()));
        return isAny;
    }

    /// The bytes from the first to the last batch of which the member gets records.
    private static final class UsedBytes {

        private int first = -1;
        private int end;

        /// Adds the next batch. Returns false if so many others would be sent that further ones are not worth it.
        boolean add(boolean isUsed, int batchFirst, int batchEnd) {
            if (!isUsed) return isEmpty() || batchEnd - end <= MAX_UNUSED_BYTES;
            if (isEmpty()) first = batchFirst;
            end = batchEnd;
            return true;
        }

        boolean isEmpty() {
            return first < 0;
        }
    }
}
