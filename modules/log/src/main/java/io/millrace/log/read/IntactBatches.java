package io.millrace.log.read;

import io.millrace.disk.DiskFile;
import io.millrace.log.segment.BatchCursor;
import io.millrace.log.segment.SegmentView;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;

/// Verifies batches that are about to be sent to readers: checksums, and what no checksum covers because leaders
/// write it, the base offset and the leader epoch. Both never go back from batch to batch, so a wrong one
/// contradicts the batch before it or the one after it.
final class IntactBatches {

    private final DiskFile file;
    private final int fromBytes;
    private final SegmentView view;

    /// The end position and the end offset of the intact batches so far.
    private int endBytes;

    private long endOffset;

    /// The last of them: where it begins, its leader epoch, and whether its offsets and its epoch are higher than
    /// expected. Only the next batch shows whether they are right then.
    private int lastBytes;

    private int leaderEpoch = -1;
    private boolean isAfterGap;
    private boolean hasNewEpoch;

    private IntactBatches(SegmentView view, DiskFile file, int fromBytes, long offset) {
        this.view = view;
        this.file = file;
        this.fromBytes = fromBytes;
        this.endBytes = fromBytes;
        this.endOffset = offset;
    }

    /// Verifies the batches from `fromBytes` on, at least one and about `lengthBytes`. Blocks.
    ///
    /// @param view   the segment
    /// @param offset the offset that is read first
    /// @return where the first corrupt batch begins, or the last verified one ends
    static int end(SegmentView view, DiskFile file, int fromBytes, int lengthBytes, long offset) throws IOException {
        return new IntactBatches(view, file, fromBytes, offset).verify(lengthBytes);
    }

    private int verify(int lengthBytes) throws IOException {
        var cursor = BatchCursor.contents(file, fromBytes, view.limitBytes(), view.baseOffset());
        while (endBytes - fromBytes < lengthBytes && cursor.next()) {
            if (!canFollow(cursor.header())) return endBefore(cursor.header());
            if (!cursor.crcMatches()) return endBytes;
            add(cursor);
        }
        boolean isRefuted = cursor.problem().isEmpty() && cursor.next() && !canFollow(cursor.header());
        return isRefuted || !cursor.problem().isEmpty() ? endBefore(cursor.header()) : endBytes;
    }

    private boolean canFollow(RecordBatch batch) {
        return batch.endOffset() <= view.endOffset() && batch.partitionLeaderEpoch() >= leaderEpoch;
    }

    /// Where the intact batches end, if `next` cannot follow them: before the last one if that is the wrong one.
    private int endBefore(RecordBatch next) {
        boolean isOffsetWrong = isAfterGap && next.baseOffset() < endOffset;
        boolean isEpochWrong = hasNewEpoch && next.partitionLeaderEpoch() < leaderEpoch;
        return isOffsetWrong || isEpochWrong ? lastBytes : endBytes;
    }

    private void add(BatchCursor cursor) {
        var batch = cursor.header();
        isAfterGap = batch.baseOffset() > endOffset;
        hasNewEpoch = endBytes == fromBytes || batch.partitionLeaderEpoch() > leaderEpoch;
        leaderEpoch = batch.partitionLeaderEpoch();
        lastBytes = (int) cursor.positionBytes();
        endOffset = batch.endOffset();
        endBytes = (int) cursor.endPositionBytes();
    }
}
