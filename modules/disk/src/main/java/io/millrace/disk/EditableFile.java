package io.millrace.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/// The format of a [RedundantFile] that people and other programs change without its backup. So the backup counts
/// only if the file is missing, invalid, or differs in a single bit. Only the backup has a checksum, and only the
/// owner can read the copies.
///
/// @param isValid whether a content has the format of the file
public record EditableFile(Predicate<byte[]> isValid) implements RedundantFile.Codec<ByteBuffer> {

    /// The file at `path`, in this format.
    public static RedundantFile<ByteBuffer> at(Disk disk, Path path, Predicate<byte[]> isValid) {
        return new RedundantFile<>(disk, path, new EditableFile(isValid));
    }

    /// Replaces a file and its backup, and waits until both are on the disk.
    public static void replace(Disk disk, Path path, String text) throws IOException {
        // after a crash, the old backup must not undo a change of one bit
        disk.delete(RedundantFile.backupOf(path));
        at(disk, path, _ -> true).write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }

    /// Whether a program has written a file after its backup. A disk that corrupts a file does not change its
    /// time.
    public static boolean isEdited(Disk disk, Path path) throws IOException {
        var backup = RedundantFile.backupOf(path);
        return disk.exists(path) && disk.exists(backup) && disk.modifiedMs(path) > disk.modifiedMs(backup);
    }

    @Override
    public ByteBuffer read(Disk disk, Path copy, boolean isBackup) throws IOException {
        byte[] stored = AtomicTextFile.readBytes(disk, copy).array();
        byte[] content = isBackup ? Arrays.copyOf(stored, Math.max(0, stored.length - Integer.BYTES)) : stored;
        if (content.length > 0 && (isBackup ? Arrays.equals(stored, withChecksum(content)) : isValid.test(content)))
            return ByteBuffer.wrap(content);
        throw new IOException(copy + " is corrupt");
    }

    @Override
    public void write(Disk disk, Path copy, boolean isBackup, ByteBuffer content) throws IOException {
        byte[] bytes = new byte[content.limit()];
        content.get(0, bytes);
        AtomicTextFile.replacePrivate(disk, copy, isBackup ? withChecksum(bytes) : bytes);
        // a restored file must not look edited
        if (isEdited(disk, copy)) disk.setModifiedMs(copy, disk.modifiedMs(RedundantFile.backupOf(copy)));
    }

    @Override
    public ByteBuffer choose(Optional<ByteBuffer> file, ByteBuffer backup) {
        return file.filter(content -> !differInOneBit(content, backup)).orElse(backup);
    }

    private static boolean differInOneBit(ByteBuffer one, ByteBuffer other) {
        var difference = BitSet.valueOf(one);
        difference.xor(BitSet.valueOf(other));
        return one.limit() == other.limit() && difference.cardinality() == 1;
    }

    private static byte[] withChecksum(byte[] content) {
        var crc = new CRC32C();
        crc.update(content);
        var stored = ByteBuffer.allocate(content.length + Integer.BYTES);
        return stored.put(content).putInt((int) crc.getValue()).array();
    }
}
