package io.millrace.log.compaction;

import io.millrace.disk.Disk;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.Segment;
import io.millrace.logdir.CommitPriority;
import io.millrace.logdir.PartitionDir;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A compacted segment while it is being written: a log file and its indexes that will replace one or more old
/// segments. Until it is published, its files have names that recovery deletes.
public final class CleanedSegment {

    private static final int BUFFER_BYTES = 256 << 10;

    private final Disk disk;
    private final CommitPriority commitPriority;
    private final List<ClosedSegment> replaced;
    private final Segment segment;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

    /// Null when the old segments have no aborted transactions.
    private final @Nullable CleanedTransactionIndex transactionIndex;

    private long unsyncedBytes;
    private boolean isChanged;

    public CleanedSegment(PartitionDir partitionDir, List<ClosedSegment> replaced, int indexIntervalBytes)
            throws IOException {
        this.disk = partitionDir.disk();
        this.commitPriority = partitionDir.logDir().commitPriority();
        this.replaced = replaced;
        this.transactionIndex = CleanedTransactionIndex.create(disk, replaced);
        this.segment = Segment.createCleaned(
                disk, partitionDir.path(), replaced.getFirst().baseOffset(), indexIntervalBytes);
        this.isChanged = replaced.size() > 1;
    }

    /// Appends a batch. Its buffer may be reused afterwards.
    ///
    /// @param isChanged whether the batch differs from the one in the old segments
    public void append(RecordBatch batch, boolean isChanged) throws IOException {
        var bytes = batch.bytes();
        if ((long) segment.sizeBytes() + bytes.remaining() > Integer.MAX_VALUE) {
            throw new IOException("compacted segment %s would exceed 2 GiB".formatted(segment));
        }
        segment.addBatch(batch);
        if (transactionIndex != null) transactionIndex.onBatch(batch.lastOffset(), batch.recordCount() > 0);
        unsyncedBytes += bytes.remaining();
        this.isChanged |= isChanged;
        if (bytes.remaining() > buffer.remaining()) write();
        if (bytes.remaining() > buffer.remaining()) {
            write(bytes);
        } else {
            buffer.put(bytes);
        }
    }

    /// Records that a batch of the old segments is removed.
    void onBatchRemoved(RecordBatch batch) throws IOException {
        if (transactionIndex != null) transactionIndex.onBatch(batch.lastOffset(), false);
        isChanged = true;
    }

    private void write() throws IOException {
        if (buffer.position() == 0) return;
        write(buffer.flip());
        buffer.clear();
    }

    private void write(ByteBuffer bytes) throws IOException {
        segment.files().openFile().file().append(new ByteBuffer[] {bytes}, 1);
    }

    /// Syncs the file if at least `bytes` are unsynced, so that no large sync remains at the end.
    public void syncIfLarger(long bytes) throws IOException {
        if (unsyncedBytes < bytes) return;
        write();
        commitPriority.awaitCommit();
        segment.files().openFile().file().sync();
        unsyncedBytes = 0;
    }

    /// Closes the segment and syncs its files. It gets the append times and the modification time of the
    /// segments it replaces.
    public void finish() throws IOException {
        write();
        segment.closeForAppends();
        segment.files().close();
        segment.files().sync();
        var last = replaced.getLast();
        disk.setModifiedMs(segment.toClosedSegment().path(), disk.modifiedMs(last.path()));
        segment.setAppendTimes(replaced.getFirst().firstAppendNs(), last.lastAppendNs());
        if (transactionIndex == null) return;
        replaced.getFirst().segment().transactionIndex().beforeReplacement();
        segment.transactionIndex().replaceWith(transactionIndex.finish());
    }

    /// Removes the files.
    public void discard() throws IOException {
        segment.files().close();
        segment.files().delete();
        if (transactionIndex != null) transactionIndex.discard();
    }

    /// Whether it differs from the segments it replaces.
    public boolean isChanged() {
        return isChanged;
    }

    public List<ClosedSegment> replaced() {
        return replaced;
    }

    public Segment segment() {
        return segment;
    }
}
