package io.millrace.log;

import io.millrace.log.config.LogConfig;
import io.millrace.log.segment.DeferredFileDeletion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The log start offset, and the deletion of what comes before it. The offset can be in the middle of a batch
/// or segment. Belongs to the log's loop.
final class LogStart {

    private final LogComponents components;
    private long offset;
    private long checkpointedOffset;

    /// The directory sync after a deletion that was made to free space is still pending.
    private volatile boolean isFreeingSpace;

    /// Whether a power failure may bring back deleted segments, also those of an earlier process.
    private boolean hasUnsyncedDeletions = true;

    LogStart(LogComponents components, long offset) {
        this.components = components;
        this.offset = offset;
        truncateEpochs();
    }

    long offset() {
        return offset;
    }

    /// The start offset after a restart, even one that follows a power failure: [#offset], or its previous
    /// value until the checkpoint is written.
    long checkpointedOffset() {
        if (checkpointedOffset != offset) {
            var partitionDir = components.partitionDir();
            checkpointedOffset = Math.min(offset, partitionDir.checkpoints().writtenStartOffset(partitionDir.name()));
        }
        return checkpointedOffset;
    }

    /// The base offset of the segment that contains the start offset.
    long segmentBaseOffset() {
        return Math.min(offset, components.segments().segmentFor(offset).baseOffset());
    }

    /// Moves the start offset. Returns files that can be deleted.
    List<Path> moveTo(long newOffset) throws IOException {
        offset = newOffset;
        truncateEpochs();
        var quarantineFiles = components.quarantine().truncateFromStart(newOffset);
        components
                .partitionDir()
                .checkpoints()
                .setStartOffset(components.partitionDir().name(), newOffset);
        return quarantineFiles;
    }

    /// Epochs before the first segment are not needed, and could be wrong where records are missing in between.
    private void truncateEpochs() {
        components.epochs().truncateFromStart(segmentBaseOffset());
    }

    /// Removes the oldest segment, which must not be the active one. Returns files that can be deleted; the
    /// segment's own files follow with [#takeRemovedFiles].
    List<Path> removeOldest() throws IOException {
        long end = components.segments().removeOldest().endOffset();
        return end > offset ? moveTo(end) : new ArrayList<>();
    }

    /// The files of removed segments, once the log start offset after them is on the disk. If they were deleted
    /// earlier, a power failure could bring back some and not others.
    List<Path> takeRemovedFiles() throws IOException {
        var files = components.segments().takeRemovedFiles(checkpointedOffset());
        hasUnsyncedDeletions |= !files.isEmpty();
        return files;
    }

    /// When the disk is too full to write the log start offset, deletes removed segments all the same: the
    /// oldest first, and each only after the deletion of the previous one is synced. So what a power failure
    /// brings back has no gap.
    void freeSpace(LogConfig config) throws IOException {
        var partitionDir = components.partitionDir();
        if (isFreeingSpace
                || !partitionDir.diskSpace().isFull()
                || !components.segments().hasRemovedSegments()) return;
        // the first sync makes this durable too
        hasUnsyncedDeletions |= !components.segmentCheckpoint().entries().isEmpty();
        components.segmentCheckpoint().delete();
        isFreeingSpace = true;
        var files =
                hasUnsyncedDeletions ? List.<Path>of() : components.segments().takeOldestRemovedFiles();
        hasUnsyncedDeletions = false;
        DeferredFileDeletion.deleteAfterDirectorySync(files, partitionDir, config, () -> isFreeingSpace = false);
    }
}
