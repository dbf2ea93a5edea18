package io.millrace.log.directory;

import io.millrace.disk.Disk;
import io.millrace.logdir.PartitionName;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A log directory that this process has locked, and that belongs to this node of this cluster.
///
/// @param lock keeps other processes out until it is closed
/// @param meta the content of `meta.properties`
record LockedLogDir(Closeable lock, MetaProperties meta) {

    private static final Logger LOG = LoggerFactory.getLogger(LockedLogDir.class);

    private static final String LOCK_FILE = ".lock";

    /// Locks the log directory `dir`, and creates it if it does not exist. A new one is closed to other users.
    ///
    /// @param idSupplier generates the `directory.id` of a new log directory
    /// @throws IOException when another process uses the directory, it belongs to another cluster or node, or
    ///         the disk fails
    static LockedLogDir acquire(Path dir, Disk disk, NodeIdentity expected, Supplier<Uuid> idSupplier)
            throws IOException {
        if (!disk.exists(dir.resolve(MetaProperties.FILE))) {
            createDirectories(dir, disk);
            if (!disk.closeToOthers(dir))
                LOG.warn(
                        "every user of this machine can read the records in {}, which has other files or another"
                                + " owner: close it with chmod o-rwx",
                        dir);
        }
        var lock = disk.tryLock(dir.resolve(LOCK_FILE));
        if (lock.isEmpty())
            throw new ForeignLogDirException("log directory %s is in use by another process".formatted(dir));
        try {
            return new LockedLogDir(lock.get(), readOrCreateMeta(dir, disk, expected, idSupplier));
        } catch (IOException e) {
            lock.get().close();
            throw e;
        }
    }

    /// Creates `dir` and its missing parents, and syncs the parents before the directory is used.
    private static void createDirectories(Path dir, Disk disk) throws IOException {
        var parent = dir.toAbsolutePath().getParent();
        if (parent != null && !disk.isDirectory(parent)) createDirectories(parent, disk);
        disk.createDirectories(dir);
        if (parent != null) disk.syncDirectory(parent);
    }

    /// The content of `meta.properties`; empty for a new directory.
    ///
    /// @throws IOException also when the directory has partitions, but nothing says whose: a new identity beside
    ///                     them would make them unusable
    static Optional<MetaProperties> readMeta(Path dir, Disk disk) throws IOException {
        var meta = MetaProperties.read(disk, dir);
        if (meta.isEmpty() && hasPartitions(dir, disk))
            throw new ForeignLogDirException(
                    "%s is missing, but the directory has partitions: restore this file from a backup"
                            .formatted(dir.resolve(MetaProperties.FILE)));
        return meta;
    }

    /// Whether `dir` has a partition directory.
    static boolean hasPartitions(Path dir, Disk disk) throws IOException {
        if (!disk.isDirectory(dir)) return false;
        for (var name : disk.list(dir)) {
            if (PartitionName.parse(name).isPresent() && disk.isDirectory(dir.resolve(name))) return true;
        }
        return false;
    }

    private static MetaProperties readOrCreateMeta(
            Path dir, Disk disk, NodeIdentity expected, Supplier<Uuid> idSupplier) throws IOException {
        var existing = readMeta(dir, disk);
        if (existing.isEmpty()) {
            var meta = new MetaProperties(expected, idSupplier.get());
            meta.create(disk, dir);
            return meta;
        }
        var found = existing.get().identity();
        if (!found.equals(expected)) {
            throw new ForeignLogDirException(
                    "log directory %s belongs to node %d of cluster %s, but this is node %d of cluster %s"
                            .formatted(
                                    dir, found.nodeId(), found.clusterId(), expected.nodeId(), expected.clusterId()));
        }
        return existing.get();
    }
}
