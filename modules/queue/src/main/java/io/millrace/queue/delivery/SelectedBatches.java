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
import java.util.List;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Passes batches to a [BatchSelection], and cuts off those before the first and after the last record that the
/// member gets.
final class SelectedBatches {
    /// Records that the member does not get are sent between others up to this size, because another request costs
    /// more.
    private static final int MAX_UNUSED_BYTES = 64 << 10;

    /// A batch of which the member gets records.
    ///
    /// @param positionBytes where it begins in the bytes to send
    /// @param neededBytes   the part of its size that these records have, if all records are equally large
    record UsedBatch(
            OffsetRange offsets,
            int crc,
            int leaderEpoch,
            boolean isCompressed,
            boolean isLogAppendTime,
            int positionBytes,
            int sizeBytes,
            long neededBytes) {}

    private final BatchSelection selection;
    private final long knownEnd;
    private final int maxBytes;
    private final List<UsedBatch> used = new ArrayList<>();

    /// Where the first used batch begins, and where the last ends.
    private int firstBytes;

    private int endBytes;
    private int usedCount;
    private boolean isAtUnknownGaps;

    /// @param knownEnd it stops at a later batch in which records are missing
    /// @param maxBytes the member gets only a part of an uncompressed batch that is larger
    SelectedBatches(BatchSelection selection, long knownEnd, int maxBytes) {
        this.maxBytes = maxBytes;
        this.selection = selection;
        this.knownEnd = knownEnd;
    }

    /// The bytes to send; null if the member gets nothing.
    @Nullable
    BaseRecords cut(VisibleRecords.Batches batches) throws IOException, MalformedRecords {
        return switch (batches) {
            case VisibleRecords.InFile(var slice) -> cut(slice);
            case VisibleRecords.InMemory(var selected) -> cut(selected);
        };
    }

    /// The batches in the bytes to send that have records for the member.
    List<UsedBatch> used() {
        return used;
    }

    /// Whether it has stopped because it is not known at which offsets the next batch has records.
    boolean isAtUnknownGaps() {
        return isAtUnknownGaps;
    }

    private @Nullable BaseRecords cut(LogSlice slice) throws IOException {
        var batches = slice.batches();
        while (!selection.isFull() && batches.next() && !batches.header().isRedriven()) {
            var batch = batches.header();
            var offsets = new OffsetRange(batch.baseOffset(), batch.endOffset());
            if (batch.isControl() || batch.recordCount() == 0 || slice.isAborted(batch)) {
                selection.skip(offsets);
                continue;
            }
            isAtUnknownGaps = batch.recordCount() < offsets.count() && offsets.end() > knownEnd;
            if (isAtUnknownGaps) break;
            var offered = withinMaxBytes(batch, offsets);
            selection.add(offered);
            if (!add(batch, batches.positionBytes()) || offered.end() < offsets.end()) break;
        }
        if (used.isEmpty()) return null;
        var bytes = slice.fileSlice();
        bytes.skip(firstBytes);
        bytes.limit(endBytes - firstBytes);
        return new ZeroCopyRecords(bytes.remainingBytes(), bytes);
    }

    /// A quota allows a second's worth of bytes. With more, the member would have to pause for so long that its
    /// client gives up the acknowledgements.
    private OffsetRange withinMaxBytes(RecordBatch batch, OffsetRange offsets) {
        if (batch.isCompressed() || batch.sizeBytes() / TrimmedBatches.MIN_SHRINK_FACTOR <= maxBytes) return offsets;
        long count =
                Math.max(1, offsets.count() * Math.min(maxBytes, TrimmedBatches.MAX_TRIMMED_BYTES) / batch.sizeBytes());
        long first = Math.max(offsets.first(), selection.firstOffset());
        return new OffsetRange(offsets.first(), Math.min(offsets.end(), first + count));
    }

    /// The same for records in memory. The selection skips the offsets between them, so they are finished.
    private @Nullable BaseRecords cut(ByteBuffer selected) throws MalformedRecords {
        int position = 0;
        while (!selection.isFull() && position < selected.limit()) {
            var batch = new RecordBatch(selected, position);
            if (batch.isControl()) selection.skip(new OffsetRange(batch.baseOffset(), batch.endOffset()));
            else addRecords(batch);
            if (!add(batch, position)) break;
            position += batch.sizeBytes();
        }
        return used.isEmpty() ? null : MemoryRecords.readableRecords(selected.slice(firstBytes, endBytes - firstBytes));
    }

    /// Gives the member records of a batch in which others may be missing.
    private void addRecords(RecordBatch batch) throws MalformedRecords {
        // it was copied as a whole, because all its records match
        if (batch.isCompressed()) {
            selection.add(new OffsetRange(batch.baseOffset(), batch.endOffset()));
            return;
        }
        var parts = new ArrayList<OffsetRange>();
        long end = Math.max(batch.baseOffset(), selection.firstOffset());
        for (var run : RecordOffsets.of(batch)) {
            // the batch may begin before what the member can get
            if (run.end() <= end) continue;
            parts.add(new OffsetRange(Math.max(run.first(), end), run.end()));
            end = run.end();
        }
        if (!parts.isEmpty()) selection.addParts(parts);
        // compaction may have removed the last records; the next read must not begin there
        if (end < batch.endOffset() && !selection.isFull()) selection.skip(new OffsetRange(end, batch.endOffset()));
    }

    /// Notes what the selection has taken of the next batch. Returns false if so many unused bytes would be sent
    /// that further batches are not worth it.
    private boolean add(RecordBatch batch, int positionBytes) {
        int sizeBytes = batch.sizeBytes();
        int taken = selection.count() - usedCount;
        if (taken == 0) return used.isEmpty() || positionBytes + sizeBytes - endBytes <= MAX_UNUSED_BYTES;
        if (used.isEmpty()) firstBytes = positionBytes;
        endBytes = positionBytes + sizeBytes;
        usedCount += taken;
        used.add(new UsedBatch(
                new OffsetRange(batch.baseOffset(), batch.endOffset()),
                batch.crc(),
                batch.partitionLeaderEpoch(),
                batch.isCompressed(),
                batch.isLogAppendTime(),
                positionBytes - firstBytes,
                sizeBytes,
                (long) sizeBytes * taken / Math.max(taken, batch.recordCount())));
        return true;
    }
}
