package io.millrace.node.restore;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.Disk;
import io.millrace.log.directory.LogDirectory;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.node.recovery.RecoveryFiles;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.backup.BackupCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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

    /// The Helm chart writes this file before the node starts.
    private static final String CHART_MARKER = "secure-defaults";

    /// What a start leaves that has ended before it had metadata begins with one of these.
    private static final List<String> LEFTOVERS =
            List.of(".", "lost+found", "cluster.key", "cluster.conflict", CHART_MARKER);

    private static final String ABANDONED = ".restore.abandoned";
    private static final String PLANNED = "restore.planned";

    private final Disk disk;
    private final Path dataDir;
    private final Path backupFile;
    private final Path reportFile;
    private final Path plannedFile;
    private final Path logDir;

    RestoreFiles(Disk disk, Path dataDir) {
        this.disk = disk;
        this.dataDir = dataDir;
        this.backupFile = dataDir.resolve("restore.backup");
        this.reportFile = dataDir.resolve("restore.txt");
        this.plannedFile = dataDir.resolve(PLANNED);
        this.logDir = dataDir.resolve(DataDirSetup.METADATA_DIR);
    }

    /// Whether a restore has begun here, and is not complete.
    boolean isUnfinished() {
        return disk.exists(backupFile) || isPlanned();
    }

    /// Whether a restore has begun here, and may have ended before its takeover.
    boolean isPlanned() {
        return disk.exists(plannedFile);
    }

    void markPlanned() throws IOException {
        AtomicTextFile.replacePrivate(disk, plannedFile, new byte[0]);
    }

    void markOwner() throws IOException {
        if (!isPlanned()) return;
        disk.delete(plannedFile);
        disk.syncDirectory(dataDir);
    }

    /// Makes way for a new attempt, if [#isPlanned]. Can be repeated after a crash.
    ///
    /// @param otherLogDirs those that belong to another node stay as they are
    void setAside(List<Path> otherLogDirs) throws IOException {

        try (var _ = disk.tryLock(dataDir.resolve(".lock"))
                .orElseThrow(() -> new IOException("another process is restoring into it"))) {
            var identity = LogDirectory.identity(dataDir, disk);
            for (var dir : otherLogDirs)
                if (identity.isPresent() && identity.equals(LogDirectory.identity(dir, disk))) setAside(dir);
            setAside(dataDir);
        }
    }

    /// The identity goes last, since it shows whose the other files are.
    private void setAside(Path dir) throws IOException {
        var target = dir.resolve(ABANDONED);
        disk.deleteTree(target);
        disk.createDirectories(target);
        var names = disk.list(dir).stream()
                .filter(name -> !List.of(ABANDONED, PLANNED, ".lock", "lost+found", CHART_MARKER)
                        .contains(name))
                .sorted(Comparator.comparing(name -> name.startsWith("meta.properties")))
                .toList();
        for (var name : names) disk.rename(dir.resolve(name), target.resolve(name));
        disk.syncDirectory(dir);
    }

    boolean hasReport() {
        return disk.exists(reportFile);
    }

    Path reportFile() {
        return reportFile;
    }

    /// Whether the node is a member of a cluster: it has metadata, or has joined other nodes.
    boolean hasCluster() throws IOException {
        return disk.exists(logDir) || disk.exists(dataDir.resolve(DataDirSetup.ADDRESS_FILE)) || hasJoined();
    }

    /// Whether another node has begun the cluster of this one.
    boolean hasJoined() throws IOException {
        return ClusterKeyFile.read(dataDir).filter(file -> !file.isFirstNode()).isPresent();
    }

    /// The first file that no start has written, in a directory that has no identity.
    Optional<Path> findOtherFile() throws IOException {
        if (!disk.isDirectory(dataDir) || ClusterKeyFile.read(dataDir).isPresent()) return Optional.empty();
        return disk.list(dataDir).stream()
                .filter(name -> LEFTOVERS.stream().noneMatch(name::startsWith))
                .map(dataDir::resolve)
                .findFirst();
    }

    void begin(Backup backup, String report) throws IOException {
        AtomicTextFile.replacePrivate(disk, backupFile, BackupCodec.encode(backup));
        AtomicTextFile.replacePrivate(disk, reportFile, report.getBytes(StandardCharsets.UTF_8));
    }

    /// Creates the metadata log whole or not at all.
    void createLog(ClusterImage image, int nodeId) throws IOException, InterruptedException {
        RecoveryFiles.createLog(dataDir, image.clusterId(), nodeId, image);
    }

    Backup readBackup() throws IOException {
        if (BackupCodec.decode(AtomicTextFile.readBytes(disk, backupFile, Integer.MAX_VALUE))
                instanceof BackupCodec.Decoded.Valid(var backup)) return backup;
        throw new IOException(backupFile + " is damaged: empty the directory, and restore again");
    }

    String readReport() throws IOException {
        return StandardCharsets.UTF_8
                .decode(AtomicTextFile.readBytes(disk, reportFile))
                .toString();
    }

    void finish() throws IOException {
        disk.delete(backupFile);
    }
}
