package io.millrace.logdir.commit;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import io.millrace.disk.TransientDiskException;
import io.millrace.model.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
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
/// 4. Every byte of a record in the files belongs to a [Pass]. Zeros overwrite only released frames, and only
///    after a frame on the disk says that they are released.
///
/// Not thread-safe.
public final class WriteAheadLog {

    public static final String FILE_PREFIX = "write-ahead.";

    /// Zeros are written only for at least so many frames like the last one. For fewer, writing them takes longer
    /// than it saves.
    private static final int MIN_PREALLOCATED_FRAMES = 4;

    /// Commits wait while so many zeros are copied into the page cache.
    private static final int MAX_ERASED_BYTES = 128 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(WriteAheadLog.class);

    /// One file, and the number of its last frame.
    private static final class WalFile {
        final Path path;
        final DiskFile file;
        long endBytes;
        long lastFrame;

        /// The size of the file with its zeros. Further zeros begin here, so they never overwrite a frame.
        long allocatedBytes;

        WalFile(Path path, DiskFile file, long allocatedBytes) {
            this.path = path;
            this.file = file;
            this.allocatedBytes = allocatedBytes;
        }
    }

    /// The records that one use of a file has left in it, before `endBytes`. A later use overwrites its beginning.
    private static final class Pass {
        final WalFile file;
        final long startNs;
        long endBytes;
        long lastFrame;

        Pass(WalFile file, long startNs, long endBytes) {
            this.file = file;
            this.startNs = startNs;
            this.endBytes = endBytes;
        }
    }

    private final Disk disk;
    private final Clock clock;
    private final Path dir;
    private final GroupCommitConfig config;
    private final WalFrame frame;
    private final ByteBuffer zeros;
    private final ArrayDeque<WalFile> freeFiles = new ArrayDeque<>();
    private final ArrayDeque<WalFile> fullFiles = new ArrayDeque<>();
    private final List<WalFile> unsyncedFiles = new ArrayList<>();

    /// The oldest first. [WalEraser] removes those that have reached [GroupCommitConfig#maxAgeMs].
    private final ArrayDeque<Pass> passes = new ArrayDeque<>();

    /// Null until the current file gets a record.
    private @Nullable Pass currentPass;

    private WalFile currentFile;
    private int fileCount;
    private long nextFrame;
    private long syncedFrame;
    private long oldestFrame;

    /// The `oldestFrame` in the last frame that was written, and in the last frame that was synced.
    private long writtenOldestFrame;

    private long syncedOldestFrame;

    /// Whether the current file ends with a frame whose write has failed.
    private boolean hasFailedWrite;

    /// Continues after the frames that [WalReplay] found and applied: none before `firstFrame` is needed any
    /// more.
    ///
    /// @param salt          the salt of all frames ([WalSalt])
    /// @param existingFiles the existing files, in the order of their newest frames
    WriteAheadLog(
            Disk disk,
            Clock clock,
            Path dir,
            GroupCommitConfig config,
            Uuid salt,
            List<Path> existingFiles,
            long firstFrame)
            throws IOException {
        this.disk = disk;
        this.clock = clock;
        this.dir = dir;
        this.config = config;
        this.frame = new WalFrame(salt, config.frameBytes());
        this.zeros = ByteBuffer.allocateDirect(config.preallocationBytes());
        this.nextFrame = firstFrame;
        this.syncedFrame = firstFrame - 1;
        this.oldestFrame = firstFrame;
        for (var path : existingFiles) {
            long sizeBytes = disk.sizeBytes(path);
            var file = new WalFile(path, disk.openToAppend(path), sizeBytes);
            freeFiles.add(file);
            passes.add(new Pass(file, clock.monotonicNs(), sizeBytes));
        }
        this.fileCount = existingFiles.size();
        this.currentFile = freeFiles.isEmpty() ? createFile() : freeFiles.poll();
        if (!existingFiles.isEmpty()) reset();
    }

    /// Releases all frames, and records that on the disk.
    void reset() throws IOException {
        release(nextFrame - 1);
        recordRelease();
    }

    private WalFile createFile() throws IOException {
        int number = 0;
        while (disk.exists(dir.resolve(FILE_PREFIX + number))) number++;
        var path = dir.resolve(FILE_PREFIX + number);
        var file = disk.openToAppend(path);
        try {
            disk.syncDirectory(dir);
        } catch (IOException e) {
            file.close();
            throw e;
        }
        fileCount++;
        return new WalFile(path, file, 0);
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
        syncedOldestFrame = writtenOldestFrame;
    }

    /// Writes the current frame. If only a part of it is written, that is invalid, and the next frame overwrites
    /// it.
    private void flush() throws IOException {
        try {
            var bytes = frame.complete(nextFrame, syncedFrame, oldestFrame);
            if (currentFile.endBytes + bytes.remaining() > config.fileBytes()) startNextFile();
            int size = bytes.remaining();
            // before the write, which may fail after a part of the bytes
            if (frame.hasRecords()) extendPass(currentFile.endBytes + size);
            hasFailedWrite = true;
            currentFile.file.write(bytes, currentFile.endBytes);
            hasFailedWrite = false;
            writtenOldestFrame = oldestFrame;
            currentFile.endBytes += size;
            currentFile.lastFrame = nextFrame;
            if (!unsyncedFiles.contains(currentFile)) unsyncedFiles.add(currentFile);
            nextFrame++;
            if (currentFile.endBytes > currentFile.allocatedBytes) preallocate(size);
        } finally {
            frame.clear();
        }
    }

    private void extendPass(long endBytes) {
        if (currentPass == null) {
            currentPass = new Pass(currentFile, clock.monotonicNs(), 0);
            passes.add(currentPass);
        }
        currentPass.endBytes = Math.max(currentPass.endBytes, endBytes);
        currentPass.lastFrame = nextFrame;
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
        currentPass = null;
    }

    /// Whether the files may have bytes of records, needed or not.
    boolean hasRecords() {
        return !passes.isEmpty();
    }

    /// When the oldest of these records was written, or when this process found it. Needs [#hasRecords].
    long oldestRecordsNs() {
        return passes.getFirst().startNs;
    }

    /// Whether the frames with the oldest records are released, so that [#eraseOldestRecords] may be called. If not,
    /// lets commits continue in another file, because only full files are reclaimed.
    boolean tryRetireOldestRecords() throws IOException {
        var oldest = passes.getFirst();
        if (oldest.equals(currentPass)) {
            // that frame may be valid all the same, and the next frame has the same number
            if (hasFailedWrite) recordRelease();
            if (!isFull()) startNextFile();
            return false;
        }
        return oldest.lastFrame < oldestFrame || !fullFiles.contains(oldest.file);
    }

    /// Overwrites a part of the oldest records with zeros, from the end, so that the file begins with a frame or
    /// with zeros at any time. The file keeps its blocks.
    ///
    /// @return the file to sync; null if later frames have overwritten the rest
    @Nullable
    Path eraseOldestRecords() throws IOException {
        var oldest = passes.getFirst();
        long firstBytes = oldest.file.endBytes;
        for (var later : passes)
            if (!later.equals(oldest) && later.file.equals(oldest.file))
                firstBytes = Math.max(firstBytes, later.endBytes);
        // a write that has failed may not have made the file grow
        oldest.endBytes = Math.min(oldest.endBytes, disk.sizeBytes(oldest.file.path));
        if (oldest.endBytes <= firstBytes) {
            passes.removeFirst();
            return null;
        }
        if (syncedOldestFrame < oldestFrame) {
            recordRelease();
            return oldest.file.path;
        }
        int bytes = (int) Math.min(oldest.endBytes - firstBytes, Math.min(zeros.capacity(), MAX_ERASED_BYTES));
        oldest.file.file.write(zeros.slice(0, bytes), oldest.endBytes - bytes);
        oldest.endBytes -= bytes;
        return oldest.file.path;
    }

    /// Any commit does this too. Until then, a start would replay what is left of the released frames.
    private void recordRelease() throws IOException {
        flush();
        sync();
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
