package io.millrace.log;

import io.millrace.disk.OpenFileCache;
import io.millrace.disk.PinnedFile;
import io.millrace.log.segment.Segment;
import io.millrace.logdir.Durability;
import io.millrace.logdir.PartitionDir;
import io.millrace.logdir.commit.GroupCommit;
import io.millrace.logdir.commit.LogCommitState;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The end of a log, from append to disk: buffers appended batches, writes them, and has them committed.
/// Belongs to the log's loop.
///
/// What holds after every method:
/// 1. `durableEnd <= writtenEnd <= ` the end of the active segment.
/// 2. Batches that are appended but not written are in `writeBuffer`. They belong to the active segment, at the
///    end of the log.
final class LogTail {

    private final PartitionDir partitionDir;
    private final Segments segments;
    private final GroupCommit groupCommit;
    private final LogCommitState commitState;
    private final WriteBuffer writeBuffer = new WriteBuffer();
    private final OpenFileCache.Entry activeFileEntry = this::closeActiveFile;
    private OpenFileCache openFiles;
    private Durability durability;
    private long writtenEnd;

    /// Records before this offset are durable without a commit. They became so with `durability=page-cache`, and
    /// stay so when the setting changes to `fsync`.
    private long previouslyDurableEnd;

    /// @param loop         the log's loop
    /// @param durablePoint everything before this offset is durable already
    LogTail(
            LogComponents components,
            Durability durability,
            long durablePoint,
            GroupCommit groupCommit,
            Executor loop) {
        this.partitionDir = components.partitionDir();
        this.segments = components.segments();
        this.durability = durability;
        this.groupCommit = groupCommit;
        this.commitState = new LogCommitState(partitionDir, loop, durablePoint);
        this.writtenEnd = segments.active().endOffset();
        this.openFiles = partitionDir.logDir().openFileLimit().cacheOf(loop);
    }

    /// One past the last record that can be read.
    long writtenEnd() {
        return writtenEnd;
    }

    /// One past the last record that is durable as the topic's [Durability] defines it.
    long durableEnd() {
        if (durability == Durability.PAGE_CACHE) return writtenEnd;
        return Math.min(writtenEnd, Math.max(previouslyDurableEnd, commitState.committedEnd()));
    }

    /// Sets the listener that runs on the log's loop whenever a commit has advanced [#durableEnd], or
    /// [#notifyOnLoop] is called.
    void setDurableListener(Runnable listener) {
        commitState.setListener(listener);
    }

    /// Runs the listener on the log's loop. Any thread.
    void notifyOnLoop() {
        commitState.notifyOnEventLoop();
    }

    /// Keeps a view of the batch's bytes until the next [#write].
    void add(RecordBatch batch) {
        writeBuffer.add(batch.bytes(), batch.sizeBytes());
    }

    /// Whether the buffer should be written before the end of this event loop iteration.
    boolean isFull() {
        return writeBuffer.isFull();
    }

    /// The bytes of the active segment that are not in its file yet.
    int unwrittenBytes() {
        return writeBuffer.sizeBytes();
    }

    /// Discards the buffered batches.
    void discardBuffered() {
        writeBuffer.clear();
    }

    /// Writes the buffered batches with one call, and requests their commit. Returns the number of bytes.
    int write() throws IOException {
        if (writeBuffer.isEmpty()) return 0;
        var active = segments.active();
        int size = writeBuffer.sizeBytes();
        var file = active.files().openFile();
        onFileUsed();
        var copy = durability == Durability.FSYNC && groupCommit.staysSmallWith(size) ? writeBuffer.toArray() : null;
        writeBuffer.writeTo(file.file());
        writtenEnd = active.endOffset();
        partitionDir.diskSpace().onWritten(size);
        int fromBytes = active.sizeBytes() - size;
        if (durability == Durability.FSYNC) requestCommit(active, file, fromBytes, copy);
        else
            partitionDir
                    .logDir()
                    .writeBack()
                    .onAppended(partitionDir.path(), active.baseOffset(), fromBytes, active.sizeBytes());
        return size;
    }

    /// Requests the commit of what was written from `fromBytes` on. If open files are scarce the file is
    /// closed, and opened again for the commit.
    ///
    /// @param copy of the written bytes, which is kept until their commit; null if they are read back
    private void requestCommit(Segment active, PinnedFile file, int fromBytes, byte @Nullable [] copy) {
        if (openFiles.isLimitReached()) {
            groupCommit.submitSegments(commitState, List.of(active.files().recordFile()), writtenEnd);
            closeActiveFile();
        } else {
            if (copy != null) file.rememberWrite(fromBytes, copy);
            groupCommit.submit(commitState, file, active.baseOffset(), fromBytes, active.sizeBytes(), writtenEnd);
        }
    }

    /// Requests the commit of everything that is not known to be on the disk.
    ///
    /// @param recoveryPoint everything before this offset is on the disk
    void commitUnsynced(long recoveryPoint) {
        if (writtenEnd > durableEnd()) commitSince(recoveryPoint);
    }

    private void commitSince(long recoveryPoint) {
        groupCommit.submitSegments(commitState, segments.recordFilesSince(recoveryPoint), writtenEnd);
    }

    /// Changes the `durability` setting. What was durable remains so.
    void setDurability(Durability newDurability, long recoveryPoint) {
        var oldDurability = durability;
        durability = newDurability;
        if (oldDurability != Durability.PAGE_CACHE || newDurability != Durability.FSYNC) return;
        previouslyDurableEnd = writtenEnd;
        commitSince(recoveryPoint);
    }

    /// The open files of this loop's logs.
    OpenFileCache openFiles() {
        return openFiles;
    }

    /// Registers the active segment's file as open and recently used.
    void onFileUsed() {
        openFiles.onActiveSegmentUsed(activeFileEntry);
    }

    /// Closes the active segment's file; it is opened again when needed.
    void closeActiveFile() {
        segments.active().files().close();
        openFiles.remove(activeFileEntry);
    }

    /// The log is being handed to a file thread. On its loop.
    void detachFromLoop() {
        openFiles.remove(activeFileEntry);
        onLoopEnded();
    }

    /// The loop has ended.
    void onLoopEnded() {
        openFiles = partitionDir.logDir().openFileLimit().newUnsharedCache();
    }

    /// The log is back on its loop.
    void attachToLoop(Executor loop) {
        openFiles = partitionDir.logDir().openFileLimit().cacheOf(loop);
    }

    /// The segment with this `baseOffset` is about to be truncated at `positionBytes`, and the log to end at
    /// `end`. The write-ahead log has to record that first.
    void beforeTruncation(long baseOffset, int positionBytes, long end) throws IOException {
        groupCommit.prepareTruncation(commitState, baseOffset, positionBytes, end);
    }

    /// The log was truncated to `end`.
    void afterTruncation(long end) throws IOException {
        onFileUsed();
        writtenEnd = end;
        previouslyDurableEnd = Math.min(previouslyDurableEnd, end);
        groupCommit.completeTruncation(commitState);
    }

    /// All records were deleted, and the log continues at `start`.
    void afterFullTruncation(long start) throws IOException {
        onFileUsed();
        writtenEnd = start;
        previouslyDurableEnd = start;
        groupCommit.completeTruncation(commitState);
    }

    /// The write-ahead log may contain records of this log, even if this object has written none.
    void assumeInWal() {
        commitState.assumeWalEntries();
    }

    /// Everything is synced in the segments, so the write-ahead log does not need this log's records any more.
    void onAllSynced() throws IOException {
        groupCommit.onClosed(commitState);
    }

    /// See [GroupCommit#onDormant].
    void onDormant() {
        groupCommit.onDormant(commitState);
    }

    /// Withdraws what waits to be committed, because the log is closed. Waits for the commit in progress.
    void stopCommitting() {
        groupCommit.dropPending(commitState);
    }

    /// The same, without waiting for the commit in progress.
    void stopCommittingLater() {
        groupCommit.dropPendingSoon(commitState);
    }

    /// Ensures that no record of the log is replayed from the write-ahead log. Blocks.
    void deleteFromWal() throws IOException {
        groupCommit.onDeleted(commitState);
    }
}
