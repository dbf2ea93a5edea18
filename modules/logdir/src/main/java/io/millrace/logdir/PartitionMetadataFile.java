package io.millrace.logdir;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.Disk;
import io.millrace.disk.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and writes Kafka's `partition.metadata`, which has the topic id of a partition directory.
public final class PartitionMetadataFile {

    private static final String TEMPORARY = LogFileNames.PARTITION_METADATA + AtomicTextFile.TEMPORARY_SUFFIX;
    private static final String VERSION = "version: 0";
    private static final String TOPIC_ID = "topic_id: ";
    private static final Pattern ID = Pattern.compile("[\\w-]{22}");

    private static final Logger LOG = LoggerFactory.getLogger(PartitionMetadataFile.class);

    private PartitionMetadataFile() {}

    /// The topic id, from the file or else from its backup; empty when there is neither.
    ///
    /// @throws IOException when the file cannot be read, or is malformed and has no backup
    public static Optional<Uuid> read(Disk disk, Path dir) throws IOException {
        var file = dir.resolve(LogFileNames.PARTITION_METADATA);
        if (!disk.exists(file)) return readBackup(disk, dir);
        List<String> lines = AtomicTextFile.readLines(disk, file);
        var topicId = lines.size() == 2 && lines.getFirst().equals(VERSION)
                ? parseAfter(TOPIC_ID, lines.getLast())
                : Optional.<Uuid>empty();
        if (topicId.isEmpty()) topicId = readBackup(disk, dir);
        if (topicId.isEmpty()) throw new IOException(file + " is malformed");
        return topicId;
    }

    private static Optional<Uuid> readBackup(Disk disk, Path dir) throws IOException {
        return readBackups(disk, dir).stream().findFirst();
    }

    /// The topic ids of all backups. They differ from the file if files of an earlier topic are back.
    public static List<Uuid> readBackups(Disk disk, Path dir) throws IOException {
        if (!disk.isDirectory(dir)) return List.of();
        return disk.list(dir).stream()
                .flatMap(name -> parseAfter(LogFileNames.TOPIC_ID_PREFIX, name).stream())
                .toList();
    }

    private static Optional<Uuid> parseAfter(String prefix, String text) {
        if (!text.startsWith(prefix)) return Optional.empty();
        return Optional.of(text.substring(prefix.length()))
                .filter(ID.asMatchPredicate())
                .map(Uuid::fromString);
    }

    public static void write(Disk disk, Path dir, Uuid topicId) throws IOException {
        AtomicTextFile.replace(disk, dir.resolve(LogFileNames.PARTITION_METADATA), text(topicId));
    }

    /// The first half of [#write], which does not wait for the disk.
    public static void prepare(Disk disk, Path dir, Uuid topicId) throws IOException {
        AtomicTextFile.overwrite(
                disk, dir.resolve(TEMPORARY), ByteBuffer.wrap(text(topicId).getBytes(StandardCharsets.UTF_8)));
    }

    /// The second half, for many directories at the same time.
    public static void commit(Disk disk, List<Path> dirs) throws IOException {
        disk.syncFiles(dirs.stream().map(dir -> dir.resolve(TEMPORARY)).toList());
        for (var dir : dirs) disk.rename(dir.resolve(TEMPORARY), dir.resolve(LogFileNames.PARTITION_METADATA));
        disk.syncDirectories(dirs);
    }

    private static String text(Uuid topicId) {
        return VERSION + "\n" + TOPIC_ID + topicId;
    }

    /// Repeats the topic id in the name of a file, where damage to contents cannot reach it. The file
    /// `partition.metadata` must be on the disk already.
    public static void backUp(Disk disk, Path dir, Uuid topicId) throws IOException {
        var backup = backup(dir, topicId);
        try {
            disk.openToAppend(backup).close();
        } catch (DiskFullException e) {
            LOG.debug("{} is created when the log is opened next", backup, e);
        }
    }

    private static Path backup(Path dir, Uuid topicId) {
        return dir.resolve(LogFileNames.TOPIC_ID_PREFIX + topicId);
    }

    /// Writes the file again if it certainly named `topicId`: its backup does, or a single byte is wrong. Ids are
    /// random, and never that similar. Otherwise the data would be taken for another topic's.
    ///
    /// @return whether the file names `topicId` now
    public static boolean repair(Disk disk, Path dir, Uuid topicId) throws IOException {
        var file = dir.resolve(LogFileNames.PARTITION_METADATA);
        var expected = text(topicId).getBytes(StandardCharsets.UTF_8);
        var found = disk.exists(file) ? AtomicTextFile.readBytes(disk, file) : ByteBuffer.allocate(0);
        int differences = 0;
        for (int i = 0; i < expected.length; i++) if (i >= found.limit() || found.get(i) != expected[i]) differences++;
        if (differences == 0) return true;
        if (differences > 1 && !disk.exists(backup(dir, topicId))) return false;
        // the backup of an earlier topic is back if the directory was copied over an earlier copy
        var named = parseAfter(
                VERSION + "\n" + TOPIC_ID, StandardCharsets.UTF_8.decode(found).toString());
        if (named.filter(id -> !id.equals(topicId) && disk.exists(backup(dir, id)))
                .isPresent()) return false;
        LOG.warn("{} was missing or corrupt, and is written again: it belongs to topic {}", file, topicId);
        write(disk, dir, topicId);
        return true;
    }
}
