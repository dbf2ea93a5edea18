package io.millrace.node.restore;

import io.millrace.certificate.SecretFile;
import io.millrace.disk.LocalDisk;
import io.millrace.log.directory.LogDirectory;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.node.recovery.RecoveryFiles;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.RecursiveDelete;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.backup.BackupCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The files of a restore in the data directory.
///
/// | File | Contents |
/// |---|---|
/// | `restore.backup` | the backup, until the restore is complete |
/// | `restore.txt` | what was restored; shows later starts that the data is from a restore |
/// | `restore.planned` | empty; exists until the store is taken over |
/// | `.restore.abandoned` | the files of the last attempt that has not taken the store over |
///
/// Invariant: the first three are on the disk before the metadata log is created. While `restore.planned` exists, no
/// client has connected and no node has joined, so the log directories have nothing that the store lacks.
final class RestoreFiles {

    /// What a start leaves that has ended before it had metadata begins with one of these.
    private static final List<String> LEFTOVERS = List.of(".", "lost+found", "cluster.key", "cluster.conflict");

    private static final String ABANDONED = ".restore.abandoned";
    private static final String PLANNED = "restore.planned";

    private final Path dataDir;
    private final Path backupFile;
    private final Path reportFile;
    private final Path plannedFile;
    private final Path logDir;

    RestoreFiles(Path dataDir) {
        this.dataDir = dataDir;
        this.backupFile = dataDir.resolve("restore.backup");
        this.reportFile = dataDir.resolve("restore.txt");
        this.plannedFile = dataDir.resolve(PLANNED);
        this.logDir = dataDir.resolve(DataDirSetup.METADATA_DIR);
    }

    /// Whether a restore has begun here, and is not complete.
    boolean isUnfinished() {
        return Files.exists(backupFile) || isPlanned();
    }

    /// Whether a restore has begun here, and may have ended before its takeover.
    boolean isPlanned() {
        return Files.exists(plannedFile);
    }

    void markPlanned() throws IOException {
        SecretFile.write(plannedFile, "");
    }

    void markOwner() throws IOException {
        if (Files.deleteIfExists(plannedFile)) new LocalDisk().syncDirectory(dataDir);
    }

    /// Makes way for a new attempt, if [#isPlanned]. Can be repeated after a crash.
    ///
    /// @param otherLogDirs those that belong to another node stay as they are
    void setAside(List<Path> otherLogDirs) throws IOException {
        var disk = new LocalDisk();
        try (var _ = disk.tryLock(dataDir.resolve(".lock"))
                .orElseThrow(() -> new IOException("another process is restoring into it"))) {
            var identity = LogDirectory.identity(dataDir, disk);
            for (var dir : otherLogDirs)
                if (identity.isPresent() && identity.equals(LogDirectory.identity(dir, disk))) setAside(dir, disk);
            setAside(dataDir, disk);
        }
    }

    /// The identity goes last, since it shows whose the other files are.
    private static void setAside(Path dir, LocalDisk disk) throws IOException {
        var target = dir.resolve(ABANDONED);
        if (Files.exists(target)) RecursiveDelete.deleteAll(target);
        Files.createDirectory(target);
        try (var files = Files.list(dir)) {
            var names = files.map(file -> file.getFileName().toString())
                    .filter(name ->
                            !List.of(ABANDONED, PLANNED, ".lock", "lost+found").contains(name))
                    .sorted(Comparator.comparing(name -> name.startsWith("meta.properties")))
                    .toList();
            for (var name : names) Files.move(dir.resolve(name), target.resolve(name));
        }
        disk.syncDirectory(dir);
    }

    boolean hasReport() {
        return Files.exists(reportFile);
    }

    Path reportFile() {
        return reportFile;
    }

    /// Whether the node is a member of a cluster: it has metadata, or has joined other nodes.
    boolean hasCluster() throws IOException {
        return Files.exists(logDir) || Files.exists(dataDir.resolve(DataDirSetup.ADDRESS_FILE)) || hasJoined();
    }

    /// Whether another node has begun the cluster of this one.
    boolean hasJoined() throws IOException {
        return ClusterKeyFile.read(dataDir).filter(file -> !file.isFirstNode()).isPresent();
    }

    /// The first file that no start has written, in a directory that has no identity.
    Optional<Path> findOtherFile() throws IOException {
        if (!Files.isDirectory(dataDir) || ClusterKeyFile.read(dataDir).isPresent()) return Optional.empty();
        try (var files = Files.list(dataDir)) {
            return files.filter(file ->
                            LEFTOVERS.stream().noneMatch(file.getFileName().toString()::startsWith))
                    .sorted()
                    .findFirst();
        }
    }

    void begin(Backup backup, String report) throws IOException {
        SecretFile.write(backupFile, BackupCodec.encode(backup));
        SecretFile.write(reportFile, report);
    }

    /// Creates the metadata log whole or not at all.
    void createLog(ClusterImage image, int nodeId) throws IOException, InterruptedException {
        RecoveryFiles.createLog(dataDir, image.clusterId(), nodeId, image);
    }

    Backup readBackup() throws IOException {
        if (BackupCodec.decode(ByteBuffer.wrap(Files.readAllBytes(backupFile)))
                instanceof BackupCodec.Decoded.Valid(var backup)) return backup;
        throw new IOException(backupFile + " is damaged: empty the directory, and restore again");
    }

    String readReport() throws IOException {
        return Files.readString(reportFile);
    }

    void finish() throws IOException {
        Files.delete(backupFile);
    }
}
