package io.millrace.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/// Reads small files as a whole, and replaces them atomically.
public final class AtomicTextFile {

    public static final String TEMPORARY_SUFFIX = ".tmp";

    private static final int MAX_BYTES = 64 << 20;

    private AtomicTextFile() {}

    /// The whole file.
    ///
    /// @throws java.nio.file.NoSuchFileException when there is none
    public static ByteBuffer readBytes(Disk disk, Path path) throws IOException {
        return readBytes(disk, path, MAX_BYTES);
    }

    /// The same for a file of up to `maxBytes`.
    public static ByteBuffer readBytes(Disk disk, Path path, int maxBytes) throws IOException {
        try (var file = disk.openToRead(path)) {
            long size = file.sizeBytes();
            if (size > maxBytes)
                throw new IOException("%s has %d bytes; the limit is %d".formatted(path, size, maxBytes));
            var bytes = ByteBuffer.allocate((int) size);
            file.readFully(bytes, 0);
            return bytes.flip();
        }
    }

    public static List<String> readLines(Disk disk, Path path) throws IOException {
        return StandardCharsets.UTF_8
                .decode(readBytes(disk, path))
                .toString()
                .lines()
                .toList();
    }

    /// Replaces the file atomically, and waits until it is on the disk. After a crash the file has either the
    /// old text or the new one.
    public static void replace(Disk disk, Path path, String text) throws IOException {
        replace(disk, path, StandardCharsets.UTF_8.encode(text));
    }

    /// The same for a file that only its owner may read.
    public static void replacePrivate(Disk disk, Path path, byte[] content) throws IOException {
        disk.createPrivate(path.resolveSibling(path.getFileName() + TEMPORARY_SUFFIX));
        replace(disk, path, ByteBuffer.wrap(content));
    }

    private static void replace(Disk disk, Path path, ByteBuffer content) throws IOException {
        var temporary = path.resolveSibling(path.getFileName() + TEMPORARY_SUFFIX);
        try (var file = disk.openToAppend(temporary)) {
            file.truncate(0);
            file.append(new ByteBuffer[] {content}, 1);
            file.sync();
        }
        disk.rename(temporary, path);
        var dir = path.getParent();
        if (dir != null) disk.syncDirectory(dir);
    }

    /// Overwrites the file in place, without a sync: after a crash it may have only a part of `bytes`.
    public static void overwrite(Disk disk, Path path, ByteBuffer bytes) throws IOException {
        try (var file = disk.openToAppend(path)) {
            file.truncate(0);
            file.append(new ByteBuffer[] {bytes}, 1);
        }
    }
}
