package io.millrace.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The file system operations that logs need. `LocalDisk` is the production implementation; tests and the
/// simulator replace it to inject faults.
///
/// Every method may block and may be called from any thread. A missing file causes a
/// [NoSuchFileException] unless the method says otherwise. What fails for a reason that passes
/// causes a [TransientDiskException]: when there is no space left to create or write something, its subtype
/// [DiskFullException].
public interface Disk {

    /// Opens an existing file, for reading only.
    DiskFile openToRead(Path file) throws IOException;

    /// Opens an existing file to verify what the disk itself holds: with direct I/O, if the system supports
    /// it, so that the page cache is neither used nor filled. Only [DiskFile#read] may be called. Unreadable
    /// bytes cause a [BadSectorException].
    default DiskFile openToScrub(Path file) throws IOException {
        return openToRead(file);
    }

    /// Opens a file for appending and reading; creates it when it does not exist.
    DiskFile openToAppend(Path file) throws IOException;

    /// Creates an empty file in place of any other. Only its owner may read it, if the system has permissions.
    default void createPrivate(Path file) throws IOException {
        delete(file);
        openToAppend(file).close();
    }

    /// Whether there is a file or directory at `path`. True also if the system cannot tell, for example for lack
    /// of permission: then the next access reports the reason, and nothing is taken for missing.
    boolean exists(Path path);

    /// Whether `path` exists and is a directory. True also if the system cannot tell.
    boolean isDirectory(Path path);

    /// The names of the files and directories in `directory`, sorted.
    List<String> list(Path directory) throws IOException;

    /// Creates `directory` and its missing parents.
    void createDirectories(Path directory) throws IOException;

    /// Takes the permissions of other users from a new data directory; those of its owner and its group stay. A
    /// directory that already has files is left as it is, since other programs may depend on it.
    ///
    /// @return false if other users can still enter the directory
    default boolean closeToOthers(Path directory) throws IOException {
        return true; // a disk without users
    }

    /// Renames a file or a directory atomically. A file replaces an existing one of the new name.
    void rename(Path from, Path to) throws IOException;

    /// Deletes a file or an empty directory; does nothing when it does not exist.
    void delete(Path path) throws IOException;

    /// Deletes a directory with all that is below it; does nothing when it does not exist. Follows no links.
    default void deleteTree(Path root) throws IOException {
        try {
            delete(root);
        } catch (DirectoryNotEmptyException _) {
            for (var name : list(root)) deleteTree(root.resolve(name));
            delete(root);
        }
    }

    /// Like [#delete], but the space of a large file is freed in the background, at the pace of its
    /// disk. Freeing it at once can delay the syncs of other files for all that time.
    default void deleteGradually(Path file, DiskPace pace) throws IOException {
        delete(file);
    }

    /// Makes all writes to these files durable, like [DiskFile#sync], and several files at the same time if the
    /// system can do that. Skips files that do not exist.
    default void syncFiles(List<Path> files) throws IOException {
        for (var path : files) {
            try (var file = openToRead(path)) {
                file.sync();
            } catch (NoSuchFileException e) {
                // it was deleted, so its writes are not needed
            }
        }
    }

    /// Syncs the directory, so that files created, renamed or deleted in it stay so after a power failure.
    void syncDirectory(Path directory) throws IOException;

    /// Syncs directories, several at the same time if the system can do that. Skips directories that do not exist.
    default void syncDirectories(List<Path> directories) throws IOException {
        for (var directory : directories) {
            try {
                syncDirectory(directory);
            } catch (NoSuchFileException e) {
                // it was deleted, so its entries are not needed
            }
        }
    }

    /// The time of the last modification, in milliseconds of the wall clock at that time.
    long modifiedMs(Path file) throws IOException;

    /// Sets the time of the last modification.
    void setModifiedMs(Path file, long wallMs) throws IOException;

    long sizeBytes(Path file) throws IOException;

    /// Free bytes in the file system of `path` that this process may use.
    long freeBytes(Path path) throws IOException;

    /// Size of the file system of `path`, in bytes.
    long totalBytes(Path path) throws IOException;

    /// The directory where the file system of `path` is mounted: `path` itself, or one above it. `path` need not
    /// exist. The root directory when the system does not tell.
    default Path mountPoint(Path path) throws IOException {
        return Path.of("/");
    }

    /// Identifies the current boot of the machine. A different value means that the page cache may have been
    /// lost since; empty when the system does not provide it.
    default String bootId() {
        return "";
    }

    /// Locks the file against other processes until the result is closed. Empty when it is locked already.
    Optional<Closeable> tryLock(Path file) throws IOException;

    /// Creates a file and removes its name, so that it is gone when it is closed.
    default DiskFile openUnnamed(Path path) throws IOException {
        var file = openToAppend(path);
        try {
            delete(path);
        } catch (IOException e) {
            file.close();
            throw e;
        }
        return new ForwardingDisk.ForwardingFile(file) {
            @Override
            public void close() throws IOException {
                closeDeleted(file);
            }
        };
    }

    /// Closes a file that has no name, perhaps in the background: freeing its space can wait for the disk.
    default void closeDeleted(DiskFile file) throws IOException {
        file.close();
    }
}
