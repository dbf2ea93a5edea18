package io.millrace.logdir;

import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.disk.TransientDiskException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/// A random value at the start of every frame of the write-ahead log. It is generated when the log directory
/// is created, and is never sent to clients.
///
/// The files contain record data as producers sent it, and after the newest frame there may be the rest of an
/// old one. Without the salt, a producer could forge records that recovery takes for valid frames.
final class WalSalt {

    /// The name of the file that contains the salt.
    static final String FILE = "write-ahead-mark";

    private WalSalt() {}

    /// The salt of the log directory `dir`. A new one is on the disk when this method returns, before the
    /// first frame is written.
    ///
    /// @param ids generates the salt of a new log directory
    /// @throws IOException when the file is corrupt, or missing although there is a write-ahead log: this may
    ///         contain acknowledged records, and cannot be read without the salt
    static Uuid readOrCreate(Disk disk, Path dir, Supplier<Uuid> ids) throws IOException {
        var file = dir.resolve(FILE);
        if (disk.exists(file)) return read(disk, dir);
        if (disk.list(dir).stream().anyMatch(name -> name.startsWith(WriteAheadLog.FILE_PREFIX))) {
            throw new IOException(errorMessage(file, "missing"));
        }
        var salt = ids.get();
        ChecksummedCheckpointFile.replace(disk, file, List.of(salt.toString()));
        return salt;
    }

    /// The salt of a log directory that has one.
    static Uuid read(Disk disk, Path dir) throws IOException {
        var file = dir.resolve(FILE);
        try {
            var lines = ChecksummedCheckpointFile.read(disk, file, 1);
            if (lines.size() == 1) return Uuid.fromString(lines.getFirst()[0]);
        } catch (TransientDiskException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(errorMessage(file, "damaged"), e);
        }
        throw new IOException(errorMessage(file, "damaged"));
    }

    private static String errorMessage(Path file, String problem) {
        return "%s is %s, and the write-ahead log cannot be read without it. Restore it from a backup, or delete it and"
                        .formatted(file, problem)
                + " the files %s*. Deleting them loses the records that only they contain: none if"
                        .formatted(WriteAheadLog.FILE_PREFIX)
                + " the node was shut down cleanly";
    }
}
