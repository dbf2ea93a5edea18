package io.millrace.logdir.commit;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import io.millrace.disk.TransientDiskException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The write-ahead log of a log directory: a few files (`write-ahead.0`, `write-ahead.1`, ...) into which
/// small appends to many partitions are copied, so that one sync makes all of them durable.
///
/// Invariants:
/// 1. Every frame from `oldestFrame` on is in the files; earlier ones may be overwritten.
/// 2. A file is reused from its start, and only when all of its frames have been released. Until it has its full
///    size, it is extended with zeros ahead of small frames. So most writes go to blocks that are already
///    allocated, and a sync does not have to write metadata of the file system, which would double its time.
/// 3. After any failure, the entries that were not written are discarded. So the next frame has only whole
///    entries.
///
/// Not thread-safe.
public final class WriteAheadLog {

    public static final String FILE_PREFIX = "write-ahead.";

    /// Zeros are written only for at least so many frames like the last one. For fewer, writing them takes longer
    /// than it saves.
    private static final int MIN_PREALLOCATED_FRAMES = 4;

    private static final Logger LOG = LoggerFactory.getLogger(WriteAheadLog.class);

    /// One file, and the number of its last frame.
    private static final class WalFile {
        final DiskFile file;
        long endBytes;
        long lastFrame;

        /// The size of the file with its zeros. Further zeros begin here, so they never overwrite a frame.
        long allocatedBytes;

        WalFile(DiskFile file, long allocatedBytes) {
            this.file = file;
            this.allocatedBytes = allocatedBytes;
        }
    }

    private final Disk disk;
    private final Path dir;
    private final GroupCommitConfig config;
    private final WalFrame frame;
    private final ByteBuffer zeros;
    private final ArrayDeque<WalFile> freeFiles = new ArrayDeque<>();
    private final ArrayDeque<WalFile> fullFiles = new ArrayDeque<>();
    private final List<WalFile> unsyncedFiles = new ArrayList<>();
    private WalFile currentFile;
    private int fileCount;
    private long nextFrame;
    private long syncedFrame;
    private long oldestFrame;

    /// Continues after the frames that [WalReplay] found and applied: none before `firstFrame` is needed any
    /// more.
    ///
    /// @param salt          the salt of all frames ([WalSalt])
    /// @param existingFiles the existing files, in the order of their newest frames
    WriteAheadLog(Disk disk, Path dir, GroupCommitConfig config, Uuid salt, List<Path> existingFiles, long firstFrame)
            throws IOException {
        this.disk = disk;
        this.dir = dir;
        this.config = config;
        this.frame = new WalFrame(salt, config.frameBytes());
        this.zeros = ByteBuffer.allocateDirect(config.preallocationBytes());
        this.nextFrame = firstFrame;
        this.syncedFrame = firstFrame - 1;
        this.oldestFrame = firstFrame;
        for (var path : existingFiles) {
            long sizeBytes = disk.sizeBytes(path);
            freeFiles.add(new WalFile(disk.openToAppend(path), sizeBytes));
        }
        this.fileCount = existingFiles.size();
        this.currentFile = freeFiles.isEmpty() ? createFile() : freeFiles.poll();
        if (!existingFiles.isEmpty()) reset();
    }

    /// Releases all frames, and records that on the disk.
    void reset() throws IOException {
        release(nextFrame - 1);
        flush();
        sync();
    }

    private WalFile createFile() throws IOException {
        int number = 0;
        while (disk.exists(dir.resolve(FILE_PREFIX + number))) number++;
        var file = disk.openToAppend(dir.resolve(FILE_PREFIX + number));
        try {
            disk.syncDirectory(dir);
        } catch (IOException e) {
            file.close();
            throw e;
        }
        fileCount++;
        return new WalFile(file, 0);
    }

    /// The number of the frame for the next entry. If the entry does not fit, it goes into a later frame.
    long nextFrame() {
        return nextFrame;
    }

    /// Adds a range of a segment. Its bytes are read at once.
    void addData(
            byte[] partition, DiskFile segment, long baseOffset, int positionBytes, int lengthBytes, long endOffset)
            throws IOException {
        flushUnlessFits(partition, lengthBytes);
        try {
            frame.addData(partition, segment, baseOffset, positionBytes, lengthBytes, endOffset);
        } catch (IOException | RuntimeException e) {
            frame.clear();
            throw e;
        }
    }

    void addSynced(byte[] partition, long endOffset) throws IOException {
        flushUnlessFits(partition, 0);
        frame.addSynced(partition, endOffset);
    }

    void addTruncated(byte[] partition, long baseOffset, int positionBytes, long endOffset) throws IOException {
        flushUnlessFits(partition, 0);
        frame.addTruncated(partition, baseOffset, positionBytes, endOffset);
    }

    void addDeleted(byte[] partition) throws IOException {
        flushUnlessFits(partition, 0);
        frame.addDeleted(partition);
    }

    private void flushUnlessFits(byte[] partition, int dataBytes) throws IOException {
        if (!frame.fits(partition, dataBytes)) flush();
    }

    /// Makes all added entries durable.
    void sync() throws IOException {
        if (!frame.isEmpty()) flush();
        for (var walFile : unsyncedFiles) walFile.file.sync();
        onSynced();
    }

    /// Whether entries of this size need only one write to the current file, and one sync.
    boolean takesFrame(long entryBytes) {
        long bytes = WalFrame.roundUp(WalFrame.HEADER_BYTES + entryBytes);
        return !isFull()
                && frame.isEmpty()
                && unsyncedFiles.isEmpty()
                && bytes <= config.frameBytes()
                && currentFile.endBytes + bytes <= config.fileBytes();
    }

    /// Writes the entries that were added after [#takesFrame]. Sync the returned file, then call [#onSynced].
    DiskFile writeFrame() throws IOException {
        flush();
        return currentFile.file;
    }

    /// All written frames are on the disk.
    void onSynced() {
        unsyncedFiles.clear();
        syncedFrame = nextFrame - 1;
    }

    /// Writes the current frame. If only a part of it is written, that is invalid, and the next frame overwrites
    /// it.
    private void flush() throws IOException {
        try {
            var bytes = frame.complete(nextFrame, syncedFrame, oldestFrame);
            if (currentFile.endBytes + bytes.remaining() > config.fileBytes()) startNextFile();
            int size = bytes.remaining();
            currentFile.file.write(bytes, currentFile.endBytes);
            currentFile.endBytes += size;
            currentFile.lastFrame = nextFrame;
            if (!unsyncedFiles.contains(currentFile)) unsyncedFiles.add(currentFile);
            nextFrame++;
            if (currentFile.endBytes > currentFile.allocatedBytes) preallocate(size);
        } finally {
            frame.clear();
        }
    }

    /// Extends the current file with zeros, after a frame of `frameBytes` has made it grow. The size doubles at
    /// most, so that a log directory with few commits stays small, and is read quickly at a start.
    private void preallocate(int frameBytes) throws IOException {
        currentFile.allocatedBytes = currentFile.endBytes;
        long maxBytes = Math.min(currentFile.endBytes, config.fileBytes() - currentFile.endBytes);
        int bytes = (int) Math.min(config.preallocationBytes(), maxBytes);
        if (bytes / frameBytes < MIN_PREALLOCATED_FRAMES) return;
        try {
            currentFile.file.write(zeros.slice(0, bytes), currentFile.endBytes);
            currentFile.allocatedBytes += bytes;
        } catch (TransientDiskException e) {
            LOG.debug("{}: the write-ahead log is not preallocated; it grows with each frame", dir, e);
        }
    }

    private void startNextFile() throws IOException {
        var next = freeFiles.isEmpty() ? createFile() : freeFiles.poll();
        fullFiles.add(currentFile);
        currentFile = next;
    }

    /// Whether the maximum number of files is in use, so that no other file can be started.
    boolean isFull() {
        return freeFiles.isEmpty() && fileCount >= config.maxFiles();
    }

    /// Whether more full files wait to be released than the maximum.
    boolean isOverfull() {
        return fullFiles.size() > config.maxFiles();
    }

    /// How many full files wait to be released.
    int fullFileCount() {
        return fullFiles.size();
    }

    /// The last frame in the full files; -1 when there are none.
    long lastFullFrame() {
        return fullFiles.isEmpty() ? -1 : fullFiles.getLast().lastFrame;
    }

    /// Releases all frames up to `lastFrame`: they are not needed any more.
    void release(long lastFrame) {
        oldestFrame = Math.max(oldestFrame, lastFrame + 1);
        while (!fullFiles.isEmpty() && fullFiles.getFirst().lastFrame < oldestFrame) {
            var file = fullFiles.poll();
            file.endBytes = 0;
            freeFiles.add(file);
        }
    }

    /// Bytes of frames that recovery may still need.
    long sizeBytes() {
        long bytes = currentFile.endBytes;
        for (var file : fullFiles) bytes += file.endBytes;
        return bytes;
    }

    void close() throws IOException {
        currentFile.file.close();
        for (var file : freeFiles) file.file.close();
        for (var file : fullFiles) file.file.close();
    }
}
