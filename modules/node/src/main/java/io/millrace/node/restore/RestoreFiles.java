package io.millrace.node.restore;

import io.millrace.certificate.SecretFile;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.node.recovery.RecoveryFiles;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.tiering.backup.Backup;
import io.millrace.tiering.backup.BackupCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The files of a restore in the data directory.
///
/// | File | Contents |
/// |---|---|
/// | `restore.backup` | the backup, until the restore is complete |
/// | `restore.txt` | what was restored; shows later starts that the data is from a restore |
///
/// Invariant: both are on the disk before the store is taken over, and the metadata log is created after that.
final class RestoreFiles {

    /// What a start leaves that has ended before it had metadata begins with one of these.
    private static final List<String> LEFTOVERS = List.of(".", "lost+found", "cluster.key", "cluster.conflict");

    private final Path dataDir;
    private final Path backupFile;
    private final Path reportFile;
    private final Path logDir;

    RestoreFiles(Path dataDir) {
        this.dataDir = dataDir;
        this.backupFile = dataDir.resolve("restore.backup");
        this.reportFile = dataDir.resolve("restore.txt");
        this.logDir = dataDir.resolve(DataDirSetup.METADATA_DIR);
    }

    /// Whether a restore has begun here, and is not complete.
    boolean isUnfinished() {
        return Files.exists(backupFile);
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
