package io.millrace.node.startup;

import io.millrace.disk.local.LocalDisk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Creates the data directory, and explains in a [StartupException] why it cannot be used.
public final class DataDirSetup {

    /// The file with the last known addresses of the other nodes.
    public static final String ADDRESS_FILE = "cluster.nodes";

    /// The directory with the metadata log of a voter.
    public static final String METADATA_DIR = "metadata";

    private DataDirSetup() {}

    /// Creates the directory and its missing parents. A new directory is closed to other users.
    ///
    /// @throws StartupException when it cannot be created, with the reason
    public static void create(Path dir) throws StartupException {
        try {
            Files.createDirectories(dir);
            new LocalDisk().closeToOthers(dir); // before the first file; a failure is reported with the logs
        } catch (IOException e) {
            throw startupException(dir, e);
        }
    }

    /// Refuses a directory with data that is not from this program, or whose identity is lost. Writes nothing.
    public static void refuseOtherData(Path dir) throws StartupException {
        boolean isFromKafka = exists(dir, "meta.properties", "__cluster_metadata-0") && !hasNode(dir);
        if (isFromKafka)
            throw StartupException.of(
                    "%s is a data directory of Apache Kafka, and nothing was changed in it: choose another one with --data; `millrace link create` copies topics from the running Kafka cluster"
                            .formatted(dir));
        if (!hasIdentity(dir) && exists(dir, METADATA_DIR))
            throw StartupException.of(
                    "%s is missing, but the directory has the data of a node, and nothing was changed in it: restore this file from a backup, or choose another directory with --data"
                            .formatted(dir.resolve("meta.properties")));
    }

    /// Whether the node of the directory has begun a cluster, or has finished joining.
    public static boolean hasIdentity(Path dir) {
        return exists(dir, "meta.properties", "meta.properties.backup");
    }

    /// Whether a node has used the directory.
    public static boolean hasNode(Path dir) {
        return exists(dir, ClusterKeyFile.FILE_NAME, ADDRESS_FILE, METADATA_DIR, "machine-run");
    }

    /// Refuses a changed order of the log directories: the main one, which has the identity of the node, comes
    /// first.
    ///
    /// @param dirs the log directories of the node
    public static void refuseOtherOrder(List<Path> dirs) throws StartupException {
        if (exists(dirs.getFirst(), ClusterKeyFile.FILE_NAME)) return;
        for (var dir : dirs) {
            if (exists(dir, ClusterKeyFile.FILE_NAME))
                throw StartupException.of(
                        "%s has the identity and the metadata of this node: it must be the first in log.dirs"
                                .formatted(dir));
        }
    }

    private static boolean exists(Path dir, String... names) {
        return Stream.of(names).anyMatch(name -> Files.exists(dir.resolve(name)));
    }

    /// The same for a node with these log directories, of which one has failed.
    public static StartupException startupException(List<Path> dirs, IOException failure) {
        var file = failure instanceof FileSystemException e && e.getFile() != null ? Path.of(e.getFile()) : null;
        var failed = dirs.stream()
                .filter(dir -> file != null && (file.startsWith(dir) || dir.startsWith(file)))
                .findFirst();
        return startupException(failed.orElse(dirs.getFirst()), failure);
    }

    /// Explains `failure` to the user: the message of a [FileSystemException] is often no more than a path.
    public static StartupException startupException(Path dir, IOException failure) {
        var reason = reason(dir, failure);
        var message = reason.isEmpty()
                ? failure.getMessage() + "; use --data to choose another directory"
                : "data directory %s cannot be used: %s; correct this, or choose another directory with --data"
                        .formatted(dir, reason);
        return new StartupException(message, failure);
    }

    /// The reason, for use within a sentence; empty if the exception's own message explains it.
    private static String reason(Path dir, IOException failure) {
        return switch (failure) {
            case FileAlreadyExistsException _ -> Files.exists(dir) ? "it is a file" : "it is a dangling symbolic link";
            case AccessDeniedException e ->
                "user %s may not write in %s".formatted(System.getProperty("user.name"), parentOf(e, dir));
            case NoSuchFileException e -> "nothing can be created in " + parentOf(e, dir);
            case FileSystemException e
            when e.getReason() != null ->
                "%s: %s".formatted(e.getFile(), e.getReason().toLowerCase(Locale.ROOT));
            default -> "";
        };
    }

    /// The parent directory of the file that the exception names.
    private static Path parentOf(FileSystemException failure, Path dir) {
        var parent =
                failure.getFile() == null ? null : Path.of(failure.getFile()).getParent();
        return parent == null ? dir : parent;
    }
}
