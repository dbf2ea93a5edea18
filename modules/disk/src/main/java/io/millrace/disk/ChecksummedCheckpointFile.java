package io.millrace.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [CheckpointFile] with a checksum at the end of each line, for numbers that could cause data loss when
/// they are corrupt.
public final class ChecksummedCheckpointFile {

    private static final Logger LOG = LoggerFactory.getLogger(ChecksummedCheckpointFile.class);

    private ChecksummedCheckpointFile() {}

    /// The fields of each entry, without the checksums.
    ///
    /// @throws java.nio.file.NoSuchFileException when there is no file
    /// @throws IOException when the file is malformed or corrupt
    public static List<String[]> read(Disk disk, Path path, int fieldCount) throws IOException {
        var entries = new ArrayList<String[]>();
        for (var fields : CheckpointFile.read(disk, path, fieldCount + 1)) {
            var entry = Arrays.copyOf(fields, fieldCount);
            if (!checksum(String.join(" ", entry)).equals(fields[fieldCount])) {
                throw new IOException("%s: wrong checksum in line '%s'".formatted(path, String.join(" ", fields)));
            }
            entries.add(entry);
        }
        return entries;
    }

    /// Like [#read], for a file that the caller can do without: empty if it is missing or corrupt.
    public static Optional<List<String[]>> readIfIntact(Disk disk, Path path, int fieldCount)
            throws TransientDiskException {
        if (!disk.exists(path)) return Optional.empty();
        try {
            return Optional.of(read(disk, path, fieldCount));
        } catch (TransientDiskException e) {
            throw e;
        } catch (IOException e) {
            LOG.warn("{} is corrupt, and is not used: {}", path, e.getMessage());
            return Optional.empty();
        }
    }

    /// Replaces the file atomically, and waits until it is on the disk.
    public static void replace(Disk disk, Path path, Collection<String> lines) throws IOException {
        CheckpointFile.write(disk, path, withChecksums(lines));
    }

    /// Replaces the file without a sync. After a crash there is the old file, the new one, or one that [#read]
    /// rejects.
    public static void replaceWithoutSync(Disk disk, Path path, Collection<String> lines) throws IOException {
        var temporary = path.resolveSibling(path.getFileName() + AtomicTextFile.TEMPORARY_SUFFIX);
        var text = CheckpointFile.format(withChecksums(lines));
        AtomicTextFile.overwrite(disk, temporary, StandardCharsets.UTF_8.encode(text));
        disk.rename(temporary, path);
    }

    private static List<String> withChecksums(Collection<String> lines) {
        return lines.stream().map(line -> line + " " + checksum(line)).toList();
    }

    /// The CRC-32C of a text, in hexadecimal digits.
    public static String checksum(String line) {
        var crc = new CRC32C();
        crc.update(line.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }
}
