package io.millrace.log.directory;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Kafka's `meta.properties`, version 1: the cluster and node that a log directory belongs to.
///
/// People delete this file, as is common advice for Kafka, and a failing disk can leave it empty. The data would
/// be lost with it, so there is a backup in the same directory. It is written when the cluster has accepted the
/// node with this identity, and never replaced by one that contradicts it.
///
/// @param identity    cluster and node
/// @param directoryId the id of the log directory
record MetaProperties(NodeIdentity identity, Uuid directoryId) {

    static final String FILE = "meta.properties";
    static final String BACKUP_FILE = "meta.properties.backup";

    private static final Logger LOG = LoggerFactory.getLogger(MetaProperties.class);

    private static final String VERSION = "version";
    private static final String CLUSTER = "cluster.id";
    private static final String NODE = "node.id";
    private static final String DIRECTORY = "directory.id";
    /// How the last line of the backup begins.
    private static final String CHECKSUM = "#checksum ";

    private static final int LINES = 5;

    /// Reads the file, or its backup if the file is missing or damaged. Empty when neither exists.
    ///
    /// @throws IOException when the file is invalid, or contradicts its backup
    static Optional<MetaProperties> read(Disk disk, Path dir) throws IOException {
        var file = dir.resolve(FILE);
        var text = readText(disk, file);
        var backupText = readBackup(disk, dir);
        if (backupText.isEmpty()) return disk.exists(file) ? Optional.of(parse(file, text)) : Optional.empty();
        var backup = parse(dir.resolve(BACKUP_FILE), backupText);
        if (isDamaged(text, backupText)) return Optional.of(backup);
        var found = parse(file, text);
        if (found.identity().equals(backup.identity())) return Optional.of(found);
        throw new IOException(
                "%s names node %d of cluster %s, but the data there belongs to node %d of cluster %s; delete this file, and the next start restores it"
                        .formatted(
                                file,
                                found.identity().nodeId(),
                                found.identity().clusterId(),
                                backup.identity().nodeId(),
                                backup.identity().clusterId()));
    }

    /// The text of the file without zero bytes at its end, which a power failure may leave. Empty when the file
    /// does not exist.
    private static String readText(Disk disk, Path file) throws IOException {
        if (!disk.exists(file)) return "";
        var text = StandardCharsets.ISO_8859_1
                .decode(AtomicTextFile.readBytes(disk, file))
                .toString();
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == 0) end--;
        return text.substring(0, end);
    }

    /// The text of the backup without its checksum. Empty when it is missing or corrupt.
    private static String readBackup(Disk disk, Path dir) throws IOException {
        var stored = readText(disk, dir.resolve(BACKUP_FILE));
        int end = stored.indexOf(CHECKSUM);
        // earlier releases wrote no checksum
        if (end < 0) return stored.lines().count() == LINES ? stored : "";
        var text = stored.substring(0, end);
        return stored.equals(withChecksum(text)) ? text : "";
    }

    private static String withChecksum(String text) {
        return text + CHECKSUM + ChecksummedCheckpointFile.checksum(text) + "\n";
    }

    /// Whether the file lacks its end, or single bits of it are wrong. Other changes are taken for a person's.
    private static boolean isDamaged(String text, String intactText) {
        if (text.length() != intactText.length()) return intactText.startsWith(text);
        return IntStream.range(0, text.length())
                        .map(i -> Integer.bitCount(text.charAt(i) ^ intactText.charAt(i)))
                        .max()
                        .orElse(0)
                == 1;
    }

    private static MetaProperties parse(Path file, String text) throws IOException {
        if (text.isBlank()) throw new IOException(file + " is empty: restore it from a backup");
        Map<String, String> values = new HashMap<>();
        for (var line : text.lines().toList()) {
            if (line.isBlank() || line.startsWith("#")) continue;
            int equals = line.indexOf('=');
            if (equals < 0) throw new IOException("%s: malformed line '%s'".formatted(file, line));
            values.put(
                    line.substring(0, equals).trim(), line.substring(equals + 1).trim());
        }
        try {
            if (!"1".equals(values.get(VERSION))) {
                var problem = values.containsKey(VERSION)
                        ? "version " + values.get(VERSION) + " is not supported"
                        : "the version is missing; restore the file from a backup";
                throw new IOException("%s: %s".formatted(file, problem));
            }
            var identity = new NodeIdentity(required(values, CLUSTER), Integer.parseInt(required(values, NODE)));
            return new MetaProperties(identity, Uuid.fromString(required(values, DIRECTORY)));
        } catch (IllegalArgumentException e) {
            throw new IOException("%s: %s".formatted(file, e.getMessage()), e);
        }
    }

    private static String required(Map<String, String> values, String name) {
        var value = values.get(name);
        if (value == null) throw new IllegalArgumentException(name + " is missing");
        return value;
    }

    /// Writes the file, which must not exist yet.
    void create(Disk disk, Path dir) throws IOException {
        AtomicTextFile.replace(disk, dir.resolve(FILE), format());
    }

    /// The cluster has accepted this identity: restores the file if necessary, and backs it up.
    void backUp(Disk disk, Path dir) throws IOException {
        var text = format();
        var backupFile = dir.resolve(BACKUP_FILE);
        if (!readText(disk, backupFile).equals(withChecksum(text)))
            AtomicTextFile.replace(disk, backupFile, withChecksum(text));
        var file = dir.resolve(FILE);
        if (!isDamaged(readText(disk, file), text)) return;
        LOG.warn("{} was missing or damaged; it is restored from its backup", file);
        AtomicTextFile.replace(disk, file, text);
    }

    private String format() {
        var lines = Map.of(
                VERSION, "1",
                CLUSTER, identity.clusterId(),
                NODE, Integer.toString(identity.nodeId()),
                DIRECTORY, directoryId.toString());
        var text = new StringBuilder("#\n");
        lines.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(line -> text.append(line.getKey())
                        .append('=')
                        .append(line.getValue())
                        .append('\n'));
        return text.toString();
    }
}
