package io.millrace.logdir.commit;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds and reads the frames of the write-ahead log after a crash.
///
/// The frames from the oldest needed one on count, up to the first gap. If a later frame says that a missing
/// frame was on the disk, that is corruption and not the end of the log: the frames after it count as well,
/// and the checksums of the record batches will show what is missing.
public final class WalReader {

    private static final Logger LOG = LoggerFactory.getLogger(WalReader.class);

    /// The location of a valid frame.
    private record FrameLocation(Path file, long positionBytes, WalFrame.Header header) {}

    /// Receives the entries of the frames in order.
    interface Visitor {
        void visit(WalEntry entry) throws IOException;
    }

    private final Disk disk;
    private final List<Path> files;
    private final List<FrameLocation> neededFrames;
    private final long lastFrameNumber;

    private WalReader(Disk disk, List<Path> files, List<FrameLocation> neededFrames, long lastFrameNumber) {
        this.disk = disk;
        this.files = files;
        this.neededFrames = neededFrames;
        this.lastFrameNumber = lastFrameNumber;
    }

    /// Finds the frames with this salt in the write-ahead log of the log directory `dir`.
    static WalReader find(Disk disk, Path dir, Uuid salt) throws IOException {
        var files = disk.list(dir).stream()
                .filter(name -> name.startsWith(WriteAheadLog.FILE_PREFIX))
                .map(dir::resolve)
                .toList();
        return find(disk, files, salt);
    }

    /// Finds the frames with this salt in `paths`.
    static WalReader find(Disk disk, List<Path> paths, Uuid salt) throws IOException {
        var frames = new ArrayList<FrameLocation>();
        for (var path : paths) find(disk, path, salt, frames);
        var files = new ArrayList<>(paths);
        frames.sort(Comparator.comparingLong(location -> location.header().number()));
        files.sort(Comparator.comparingLong(file -> newestFrame(file, frames)));
        long last = frames.isEmpty() ? 0 : frames.getLast().header().number();
        return new WalReader(disk, files, neededFrames(frames), last);
    }

    private static long newestFrame(Path file, List<FrameLocation> frames) {
        return frames.stream()
                .filter(location -> location.file().equals(file))
                .mapToLong(location -> location.header().number())
                .max()
                .orElse(0);
    }

    private static void find(Disk disk, Path path, Uuid salt, List<FrameLocation> found) throws IOException {
        try (var file = disk.openToRead(path)) {
            var window = new Window(file);
            long position = 0;
            while (position < file.sizeBytes()) {
                var header = validHeader(window, position, salt);
                if (header != null) found.add(new FrameLocation(path, position, header));
                position += header == null ? WalFrame.BLOCK_BYTES : header.blockBytes();
            }
        }
    }

    private static WalFrame.@Nullable Header validHeader(Window window, long position, Uuid salt) throws IOException {
        var header = WalFrame.parseHeader(window.bytes(position, WalFrame.HEADER_BYTES), salt);
        if (header == null || position + header.blockBytes() > window.sizeBytes()) return null;
        var frame = window.bytes(position, header.lengthBytes());
        return frame.remaining() == header.lengthBytes() && WalFrame.isValid(frame) ? header : null;
    }

    private static List<FrameLocation> neededFrames(List<FrameLocation> frames) {
        if (frames.isEmpty()) return List.of();
        long synced = frames.stream()
                .mapToLong(location -> location.header().syncedNumber())
                .max()
                .orElse(0);
        long expected = frames.getLast().header().oldestNumber();
        var needed = new ArrayList<FrameLocation>();
        for (var location : frames) {
            long number = location.header().number();
            if (number < expected) continue;
            if (number > expected && expected > synced) break;
            if (number > expected) {
                LOG.error("the write-ahead log is corrupt: frames {} to {} are missing", expected, number - 1);
            }
            needed.add(location);
            expected = number + 1;
        }
        return needed;
    }

    /// The files in the order of their newest frames.
    List<Path> files() {
        return files;
    }

    /// The highest frame number, whether the frame is needed or not; 0 when there are no frames.
    long lastFrameNumber() {
        return lastFrameNumber;
    }

    /// The size of the largest frame that counts, with padding; 0 when there is none.
    int maxFrameBytes() {
        return neededFrames.stream()
                .mapToInt(location -> Math.toIntExact(location.header().blockBytes()))
                .max()
                .orElse(0);
    }

    /// Passes the entries of all frames that count to `visitor`, in order.
    void forEachEntry(Visitor visitor) throws IOException {
        @Nullable Path path = null;
        @Nullable DiskFile file = null;
        try {
            for (var location : neededFrames) {
                if (file == null || !location.file().equals(path)) {
                    if (file != null) file.close();
                    path = location.file();
                    file = disk.openToRead(path);
                }
                var frame = ByteBuffer.allocate(location.header().lengthBytes());
                file.readFully(frame, location.positionBytes());
                for (var entry : WalFrame.parseEntries(frame.flip())) visitor.visit(entry);
            }
        } finally {
            if (file != null) file.close();
        }
    }

    /// A moving view of a file.
    private static final class Window {

        private static final int MAX_WINDOW_BYTES = 1 << 20;

        private final DiskFile file;
        private ByteBuffer bytes;
        private long startPosition;

        Window(DiskFile file) throws IOException {
            this.file = file;
            this.bytes = ByteBuffer.allocate((int) Math.min(MAX_WINDOW_BYTES, file.sizeBytes()))
                    .limit(0);
        }

        long sizeBytes() throws IOException {
            return file.sizeBytes();
        }

        /// Returns `count` bytes from `position` on, fewer at the end of the file.
        ByteBuffer bytes(long position, int count) throws IOException {
            if (position < startPosition || position + count > startPosition + bytes.limit()) {
                if (count > bytes.capacity()) bytes = ByteBuffer.allocate(count);
                bytes.clear();
                file.readFully(bytes, position);
                bytes.flip();
                startPosition = position;
            }
            int from = (int) (position - startPosition);
            return bytes.slice(from, Math.min(count, bytes.limit() - from));
        }
    }
}
