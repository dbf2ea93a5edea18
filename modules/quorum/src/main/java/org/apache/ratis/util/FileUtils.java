package org.apache.ratis.util;

import java.io.File;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.util.function.CheckedSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces the class of this name in Ratis, because it comes first on the class path. Ratis makes all changes of
/// its directories through it: segments of the log, votes, the configuration, snapshots.
///
/// Ratis syncs the contents of its files, except those of a snapshot from another voter, and never a directory.
/// After a power failure a vote could be forgotten, or the log could begin behind a snapshot that is not there.
///
/// Invariant: when a method returns, its change survives a power failure. Only log entries are synced by Ratis
/// itself.
public interface FileUtils {

    /// The log of Ratis' file operations.
    Logger LOG = LoggerFactory.getLogger(FileUtils.class);

    /// Does nothing. The class of Ratis lacks this method, so a call shows which class is loaded.
    static void requireReplacement() {}

    /// Runs an operation that may fail for a moment, such as locking a directory that is just being closed.
    static <T> T attempt(CheckedSupplier<T, IOException> operation, Supplier<?> name) throws IOException {
        try {
            return JavaUtils.attempt(operation, 5, TimeDuration.ONE_SECOND, name, LOG);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted: " + name.get(), e);
        }
    }

    /// Syncs the names in a directory.
    static void syncDirectory(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private static void syncParent(Path path) throws IOException {
        var parent = path.toAbsolutePath().getParent();
        if (parent != null) syncDirectory(parent);
    }

    /// Opens a file. If that creates it, its name is synced, but later writes are not.
    static FileChannel newFileChannel(File file, OpenOption... options) throws IOException {
        boolean isNew = !file.exists();
        var channel = FileChannel.open(file.toPath(), options);
        try {
            if (isNew) syncParent(file.toPath());
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /// Opens a file whose contents are synced when it is closed. Its name is not synced, because Ratis then
    /// [moves][#move] it.
    static OutputStream newOutputStreamForceAtClose(File file, OpenOption... options) throws IOException {
        var channel = FileChannel.open(file.toPath(), options);
        return new FilterOutputStream(Channels.newOutputStream(channel)) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
            }

            @Override
            public void close() throws IOException {
                try (channel) {
                    if (channel.isOpen()) channel.force(true);
                }
            }
        };
    }

    /// Opens a file for reading.
    static InputStream newInputStream(File file, OpenOption... options) throws IOException {
        return Files.newInputStream(file.toPath(), options);
    }

    /// Shortens a file.
    static void truncateFile(File file, long bytes) throws IOException {
        try (var channel = FileChannel.open(file.toPath(), StandardOpenOption.WRITE)) {
            channel.truncate(bytes);
            channel.force(true);
        }
    }

    /// Creates a directory, and those above it.
    static void createDirectories(File directory) throws IOException {
        createDirectories(directory.toPath());
    }

    /// The same as [#createDirectories(File)].
    static void createDirectories(Path directory) throws IOException {
        if (Files.isDirectory(directory)) return;
        var parent = directory.toAbsolutePath().getParent();
        if (parent != null) createDirectories(parent);
        Files.createDirectories(directory);
        syncParent(directory);
    }

    /// Creates a directory, in place of a file of that name.
    static void createDirectoriesDeleteExistingNonDirectory(File directory) throws IOException {
        try {
            createDirectories(directory);
        } catch (FileAlreadyExistsException e) {
            LOG.warn("{} is not a directory, and is replaced by one", directory, e);
            delete(directory.toPath());
            createDirectories(directory);
        }
    }

    /// Renames a file or directory atomically. Everything in a directory is synced before, because it may hold a
    /// snapshot that replaces a part of the log.
    static void move(File from, File to, CopyOption... options) throws IOException {
        if (from.isDirectory()) syncTree(from.toPath());
        var atomic = Arrays.copyOf(options, options.length + 1);
        atomic[options.length] = StandardCopyOption.ATOMIC_MOVE;
        Files.move(from.toPath(), to.toPath(), atomic);
        syncParent(to.toPath());
        if (!to.getAbsoluteFile().getParentFile().equals(from.getAbsoluteFile().getParentFile()))
            syncParent(from.toPath());
    }

    /// Appends `suffix` to the name of a file or directory, and returns the new path.
    static File move(File from, String suffix) throws IOException {
        var to = new File(from.getPath() + suffix);
        move(from, to);
        return to;
    }

    /// The same as [#move(File, File, CopyOption...)].
    static void moveDirectory(Path from, Path to) throws IOException {
        move(from.toFile(), to.toFile());
    }

    private static void syncTree(Path directory) throws IOException {
        try (var paths = Files.walk(directory)) {
            for (var path : paths.toList()) syncDirectory(path);
        }
    }

    /// Deletes a file.
    static void delete(Path file) throws IOException {
        Files.delete(file);
        syncParent(file);
    }

    /// Deletes a file, and returns its path.
    static Path deleteFile(File file) throws IOException {
        delete(file.toPath());
        return file.toPath();
    }

    /// Deletes a file if there is one.
    static void deleteIfExists(File file) throws IOException {
        if (Files.deleteIfExists(file.toPath())) syncParent(file.toPath());
    }

    /// Deletes a file that is not needed any more. False if that fails: then it only takes space.
    static boolean deletePathQuietly(Path file) {
        try {
            delete(file);
            return true;
        } catch (IOException e) {
            LOG.debug("cannot delete {}", file, e);
            return false;
        }
    }

    /// Deletes a file, or a directory with everything in it.
    static void deleteFully(File file) throws IOException {
        if (!file.exists()) return;
        try (var paths = Files.walk(file.toPath())) {
            for (var path : paths.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
        syncParent(file.toPath());
    }

    /// Passes the paths in a directory to `listener`, for log messages.
    static void listDir(File directory, Consumer<Object> listener, BiConsumer<String, Throwable> failureListener) {
        try (Stream<Path> paths = Files.list(directory.toPath())) {
            paths.forEach(listener);
        } catch (IOException e) {
            failureListener.accept("cannot list " + directory, e);
        }
    }

    /// The path of `name` below a directory.
    ///
    /// @throws IOException when it would be outside
    static File resolveFullPath(File directory, String name) throws IOException {
        var path = new File(directory, name);
        if (!path.getCanonicalFile()
                .toPath()
                .startsWith(directory.getCanonicalFile().toPath()))
            throw new IOException(path + " is not in " + directory);
        return path;
    }
}
