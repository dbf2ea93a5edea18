package io.millrace.logdir.commit;

import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.disk.TransientDiskException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A random value at the start of every frame of the write-ahead log. It is generated when the log directory
/// is created, and is never sent to clients.
///
/// The files contain record data as producers sent it, and after the newest frame there may be the rest of an
/// old one. Without the salt, a producer could forge records that recovery takes for valid frames.
final class WalSalt {

    /// The name of the file that contains the salt.
    static final String FILE = "write-ahead-mark";

    private static final Logger LOG = LoggerFactory.getLogger(WalSalt.class);

    private WalSalt() {}

    /// The salt of the log directory `dir`. A new one is on the disk when this method returns, before the
    /// first frame is written.
    ///
    /// @param ids generates the salt of a new log directory
    /// @throws IOException when neither the file nor the write-ahead log has the salt: the log may contain
    ///         acknowledged records, and cannot be read without it
    static Uuid readOrCreate(Disk disk, Path dir, Supplier<Uuid> ids) throws IOException {
        var file = dir.resolve(FILE);
        var stored = ChecksummedCheckpointFile.readIfIntact(disk, file, 1).isPresent() ? read(disk, dir) : null;
        var salt = findInFrames(disk, dir, stored).orElseGet(ids);
        if (salt.equals(stored)) return salt;
        ChecksummedCheckpointFile.replace(disk, file, List.of(salt.toString()));
        return salt;
    }

    /// A file of the write-ahead log begins with a frame, and never with bytes of a producer. Empty if nothing was
    /// written or stored yet.
    ///
    /// @param stored the salt in the file, which may be an earlier version of it
    private static Optional<Uuid> findInFrames(Disk disk, Path dir, @Nullable Uuid stored) throws IOException {
        boolean isWritten = false;
        for (var name : disk.list(dir)) {
            var path = dir.resolve(name);
            if (!name.startsWith(WriteAheadLog.FILE_PREFIX) || disk.sizeBytes(path) == 0) continue;
            var start = ByteBuffer.allocate(WalFrame.HEADER_BYTES);
            try (var file = disk.openToRead(path)) {
                file.readFully(start, 0);
            }
            var salt = new Uuid(start.getLong(0), start.getLong(Long.BYTES));
            if (salt.equals(stored)) return Optional.of(salt);
            isWritten |= !endsInFirstFrame(WalFrame.parseHeader(start.flip(), salt), disk.sizeBytes(path));
            if (salt.equals(Uuid.ZERO_UUID)
                    || WalReader.find(disk, List.of(path), salt).lastFrameNumber() == 0) continue;
            LOG.warn("{} is missing, corrupt or out of date: it is restored from {}", dir.resolve(FILE), path);
            return Optional.of(salt);
        }
        if (isWritten && stored == null) throw new IOException(errorMessage(dir.resolve(FILE), "missing or damaged"));
        return Optional.ofNullable(stored);
    }

    /// Whether a full disk or a crash has cut the first write short. No salt would find a frame in such a file.
    private static boolean endsInFirstFrame(WalFrame.@Nullable Header first, long sizeBytes) {
        return sizeBytes < (first == null ? WalFrame.BLOCK_BYTES : first.blockBytes());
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
