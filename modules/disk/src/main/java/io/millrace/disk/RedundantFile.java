package io.millrace.disk;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A small file whose content cannot be derived from other files, and its backup beside it. It does no harm if
/// either copy is corrupt, missing or out of date. Used by one thread at a time.
///
/// @param <T> the content; copies agree if their contents are equal
public record RedundantFile<T>(Disk disk, Path path, Codec<T> codec) {

    public static final String BACKUP_SUFFIX = ".backup";

    private static final Logger LOG = LoggerFactory.getLogger(RedundantFile.class);

    /// The format of the copies, and which of them is later.
    public interface Codec<T> {

        /// Reads an existing copy, and throws if it is corrupt.
        T read(Disk disk, Path copy, boolean isBackup) throws IOException;

        /// Replaces a copy atomically, and waits until it is on the disk.
        void write(Disk disk, Path copy, boolean isBackup, T content) throws IOException;

        /// The content that counts if the file differs from an intact backup.
        ///
        /// @param file empty if it is missing or corrupt
        T choose(Optional<T> file, T backup) throws IOException;

        /// Usually the file is written first, since releases before 0.4 ignore a backup that is later.
        default boolean isBackupFirst() {
            return false;
        }
    }

    /// What was found on the disk.
    ///
    /// @param file    empty if it is missing or corrupt, like `backup`
    /// @param latest  the content that counts; empty without an intact copy
    /// @param failure why the content is lost; null if it is not, or was never written
    public record Copies<T>(
            Optional<T> file,
            Optional<T> backup,
            Optional<T> latest,
            @Nullable IOException failure) {

        /// Whether the copies have the same content, or none.
        public boolean agree() {
            return file.equals(backup);
        }

        /// Like [#latest], but throws if the content is lost.
        public Optional<T> latestOrThrow() throws IOException {
            if (failure != null) throw failure;
            return latest;
        }
    }

    /// Reads both copies, and writes nothing.
    public Copies<T> read() throws IOException {
        var failures = new ArrayList<IOException>();
        var file = read(path, false, failures);
        var backup = read(backupOf(path), true, failures);
        var latest = backup.isEmpty() || backup.equals(file) ? file : Optional.of(codec.choose(file, backup.get()));
        if (!latest.equals(file)) LOG.warn("{} is missing, corrupt or out of date: its backup is used", path);
        return new Copies<>(file, backup, latest, latest.isEmpty() && !failures.isEmpty() ? failures.getFirst() : null);
    }

    private Optional<T> read(Path copy, boolean isBackup, List<IOException> failures) throws TransientDiskException {
        try {
            return disk.exists(copy) ? Optional.of(codec.read(disk, copy, isBackup)) : Optional.empty();
        } catch (TransientDiskException e) {
            throw e;
        } catch (IOException e) {
            // the caller reports a failure of the file, and a malformed backup alone does not show a loss
            if (isBackup) LOG.warn("{} cannot be used: {}", copy, e.getMessage());
            if (!isBackup || e instanceof BadSectorException || e instanceof FileSystemException) failures.add(e);
            return Optional.empty();
        }
    }

    /// Reads both copies, and replaces each that lacks the latest content. A full disk leaves the backup as it is.
    public Copies<T> repair() throws IOException {
        var copies = read();
        var latest = copies.latest();
        try {
            if (!latest.equals(copies.backup())) writeBackup(latest.orElseThrow());
        } catch (TransientDiskException e) {
            LOG.warn("{} has no backup until it is written again: {}", path, e.getMessage());
        }
        if (!latest.equals(copies.file())) codec.write(disk, path, false, latest.orElseThrow());
        return copies;
    }

    /// Replaces both copies, and waits until they are on the disk.
    public void write(T content) throws IOException {
        if (codec.isBackupFirst()) writeBackup(content);
        codec.write(disk, path, false, content);
        if (!codec.isBackupFirst()) writeBackup(content);
    }

    /// Replaces only the backup.
    public void writeBackup(T content) throws IOException {
        codec.write(disk, backupOf(path), true, content);
    }

    /// Where the backup of a file is.
    public static Path backupOf(Path path) {
        return path.resolveSibling(path.getFileName() + BACKUP_SUFFIX);
    }
}
