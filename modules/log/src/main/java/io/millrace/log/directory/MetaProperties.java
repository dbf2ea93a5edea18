package io.millrace.log.directory;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.disk.RedundantFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/// Kafka's `meta.properties`, version 1: the cluster and node that a log directory belongs to.
///
/// People delete this file, as is common advice for Kafka, and a failing disk can leave it empty. The data would
/// be lost with it, so it is a [RedundantFile]. The backup is written when the cluster has accepted the
/// node with this identity, and never replaced by one that contradicts it.
///
/// @param identity    cluster and node
/// @param directoryId the id of the log directory
record MetaProperties(NodeIdentity identity, Uuid directoryId) {

    static final String FILE = "meta.properties";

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
        var text = new RedundantFile<>(disk, file, new Codec(file)).read().latestOrThrow();
        return text.isEmpty() ? Optional.empty() : Optional.of(parse(file, text.get()));
    }

    private record Codec(Path path) implements RedundantFile.Codec<String> {

        @Override
        public String read(Disk disk, Path copy, boolean isBackup) throws IOException {
            var stored = StandardCharsets.ISO_8859_1.decode(AtomicTextFile.readBytes(disk, copy));
            // a power failure may leave zero bytes at the end
            var text = stored.toString().replaceFirst("\0++\\z", "");
            int end = text.indexOf(CHECKSUM);
            // earlier releases wrote no checksum
            if (!isBackup || (end < 0 && text.lines().count() == LINES)) return text;
            if (end >= 0 && text.equals(withChecksum(text.substring(0, end)))) return text.substring(0, end);
            throw new IOException(copy + " has a wrong checksum");
        }

        @Override
        public void write(Disk disk, Path copy, boolean isBackup, String text) throws IOException {
            AtomicTextFile.replace(disk, copy, isBackup ? withChecksum(text) : text);
        }

        @Override
        public String choose(Optional<String> file, String backup) throws IOException {
            var owner = parse(RedundantFile.backupOf(path), backup).identity();
            if (file.isEmpty() || isDamaged(file.get(), backup)) return backup;
            var found = parse(path, file.get()).identity();
            if (found.equals(owner)) return file.get();
            throw new IOException(
                    "%s names node %d of cluster %s, but the data there belongs to node %d of cluster %s; delete this file, and the next start restores it"
                            .formatted(path, found.nodeId(), found.clusterId(), owner.nodeId(), owner.clusterId()));
        }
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

    /// Writes the file without a backup.
    void create(Disk disk, Path dir) throws IOException {
        AtomicTextFile.replace(disk, dir.resolve(FILE), format());
    }

    /// The cluster has accepted this identity: restores the file if necessary, and backs it up.
    void backUp(Disk disk, Path dir) throws IOException {
        var file = new RedundantFile<>(disk, dir.resolve(FILE), new Codec(dir.resolve(FILE)));
        var copies = file.read();
        var text = format();
        // the backup of an earlier release has the text, but no checksum
        if (!copies.backup().equals(Optional.of(text))
                || disk.sizeBytes(RedundantFile.backupOf(file.path())) == text.length()) file.writeBackup(text);
        if (isDamaged(copies.file().orElse(""), text)) create(disk, dir);
    }

    private String format() {
        return "#\n%s=%s\n%s=%s\n%s=%s\n%s=1\n"
                .formatted(CLUSTER, identity.clusterId(), DIRECTORY, directoryId, NODE, identity.nodeId(), VERSION);
    }
}
