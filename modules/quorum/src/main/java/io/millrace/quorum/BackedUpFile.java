package io.millrace.quorum;

import io.millrace.certificate.SecretFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A small file of a node whose format has no field for a checksum, and its backup, which has one. Only the
/// owner can read them.
///
/// People and earlier releases change the file without its backup. So the backup counts only if the file is
/// missing, invalid, or differs in a single bit.
public record BackedUpFile(Path path) {

    private static final Logger LOG = LoggerFactory.getLogger(BackedUpFile.class);

    /// Restores the file if it is damaged, and else brings the backup up to date.
    ///
    /// @param isValid whether a content has the format of the file
    public void repair(Predicate<byte[]> isValid) throws IOException {
        byte[] content = read(path);
        byte[] backup = readBackup();
        if (Arrays.equals(content, backup)) return;
        if (content.length > 0 && isValid.test(content) && !differInOneBit(content, backup)) {
            try {
                backUp(content);
            } catch (IOException e) {
                LOG.warn("{} has no backup until the next start: {}", path, e.toString());
            }
        } else if (backup.length > 0) {
            LOG.warn("{} is missing or corrupt: it is restored from {}", path, backupPath());
            SecretFile.write(path, backup);
            Files.setLastModifiedTime(path, Files.getLastModifiedTime(backupPath()));
        }
    }

    /// Replaces the file and its backup, and waits until both are on the disk.
    public void write(String text) throws IOException {
        // after a crash, the old backup must not undo a change of one bit
        Files.deleteIfExists(backupPath());
        SecretFile.write(path, text);
        backUp(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Replaces the backup.
    public void backUp(byte[] content) throws IOException {
        SecretFile.write(
                backupPath(),
                ByteBuffer.allocate(content.length + Integer.BYTES)
                        .put(content)
                        .putInt(crc(content))
                        .array());
    }

    /// The content of the backup; empty if it is missing or corrupt.
    public byte[] readBackup() throws IOException {
        byte[] stored = read(backupPath());
        if (stored.length < Integer.BYTES) return new byte[0];
        byte[] content = Arrays.copyOf(stored, stored.length - Integer.BYTES);
        return ByteBuffer.wrap(stored).getInt(content.length) == crc(content) ? content : new byte[0];
    }

    /// Whether a program has written the file after its backup. A disk that corrupts a file does not change its
    /// time.
    boolean isEdited() throws IOException {
        return Files.exists(path)
                && Files.exists(backupPath())
                && Files.getLastModifiedTime(path).compareTo(Files.getLastModifiedTime(backupPath())) > 0;
    }

    private Path backupPath() {
        return path.resolveSibling(path.getFileName() + ".backup");
    }

    private static byte[] read(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    }

    private static boolean differInOneBit(byte[] one, byte[] other) {
        var difference = BitSet.valueOf(one);
        difference.xor(BitSet.valueOf(other));
        return one.length == other.length && difference.cardinality() == 1;
    }

    private static int crc(byte[] content) {
        var crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }
}
