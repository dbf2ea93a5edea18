package io.millrace.logdir.commit;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.Disk;
import io.millrace.logdir.LogDirContext;
import io.millrace.logdir.PartitionDir;
import io.millrace.logdir.PartitionName;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/// Entries of the write-ahead log that a start could not replay, because the files of their partition could not be
/// written: for lack of permission or of file descriptors, or because the partition directory was missing.
///
/// Each such partition has a file with its entries in the log directory, `postponed-replay.` with the topic id and
/// the partition number, in the format of the write-ahead log. They are replayed before the log is next opened.
public final class PostponedReplay {

    static final String FILE_PREFIX = "postponed-replay.";

    /// A topic id has 22 characters.
    private static final Pattern FILE_NAME = Pattern.compile(Pattern.quote(FILE_PREFIX) + "(.{22})-(\\d{1,9})");

    private PostponedReplay() {}

    /// Replays what was postponed for a partition, if anything was. Call this before its log is opened. Blocks.
    ///
    /// @return whether there was anything
    /// @throws IOException when that is still not possible: then the entries are kept, and the log must not be
    ///     opened
    public static boolean finish(PartitionDir partitionDir) throws IOException {
        var logDir = partitionDir.logDir();
        var file = fileOf(logDir.path(), new WalPartition(partitionDir.topicId(), partitionDir.name()));
        if (!logDir.disk().exists(file)) return false;
        var salt = WalSalt.read(logDir.disk(), logDir.path());
        WalReplay.replay(logDir, WalReader.find(logDir.disk(), List.of(file), salt));
        delete(logDir.disk(), file);
        return true;
    }

    /// Whether anything was postponed for a partition.
    public static boolean exists(LogDirContext logDir, Uuid topicId, PartitionName name) {
        return logDir.disk().exists(fileOf(logDir.path(), new WalPartition(topicId, name)));
    }

    /// Deletes what was postponed for a partition, because its topic is deleted.
    public static void discard(LogDirContext logDir, Uuid topicId, PartitionName name) throws IOException {
        var file = fileOf(logDir.path(), new WalPartition(topicId, name));
        if (logDir.disk().exists(file)) delete(logDir.disk(), file);
    }

    /// Deletes what was postponed for topics that are deleted by now.
    public static void discardDeleted(LogDirContext logDir, Predicate<Uuid> isDeleted) throws IOException {
        for (var partition : partitions(logDir))
            if (isDeleted.test(partition.topicId())) delete(logDir.disk(), fileOf(logDir.path(), partition));
    }

    /// The partitions for which anything was postponed.
    public static List<PartitionId> partitions(LogDirContext logDir) throws IOException {
        var partitions = new ArrayList<PartitionId>();
        for (var name : logDir.disk().list(logDir.path())) {
            var file = FILE_NAME.matcher(name);
            if (file.matches())
                partitions.add(new PartitionId(Uuid.fromString(file.group(1)), Integer.parseInt(file.group(2))));
        }
        return partitions;
    }

    private static void delete(Disk disk, Path file) throws IOException {
        disk.delete(file);
        // before anything is appended to the log: the entries must not be replayed over that
        disk.syncDirectory(file.resolveSibling(".").normalize());
    }

    private static Path fileOf(Path dir, WalPartition partition) {
        return fileOf(dir, new PartitionId(partition.topicId(), partition.name().partition()));
    }

    private static Path fileOf(Path dir, PartitionId partition) {
        return dir.resolve(FILE_PREFIX + partition.topicId() + "-" + partition.index());
    }

    /// Copies the entries of `partitions` to their files, and waits until these are on the disk.
    static void save(LogDirContext logDir, WalReader reader, Set<WalPartition> partitions, Uuid salt)
            throws IOException {
        if (partitions.isEmpty()) return;
        var frame = new WalFrame(salt, reader.maxFrameBytes());
        var copies = new LinkedHashMap<WalPartition, Copy>();
        for (var partition : partitions)
            copies.put(partition, new Copy(logDir.disk(), fileOf(logDir.path(), partition)));
        reader.forEachEntry(entry -> {
            var copy = copies.get(entry.partition());
            if (copy != null) copy.add(entry, frame);
        });
        for (var copy : copies.values()) copy.finish();
        logDir.disk().syncDirectory(logDir.path());
    }

    /// The file of one partition while it is written. It is only open during a write, because there may be many.
    private static final class Copy {

        private final Disk disk;
        private final Path path;
        private final Path temporary;
        private long frameCount;
        private long positionBytes;

        Copy(Disk disk, Path path) {
            this.disk = disk;
            this.path = path;
            this.temporary = path.resolveSibling(path.getFileName() + AtomicTextFile.TEMPORARY_SUFFIX);
        }

        /// Writes the entry in a frame of its own, which is not larger than the one that it comes from.
        void add(WalEntry entry, WalFrame frame) throws IOException {
            frame.add(entry);
            var bytes = frame.complete(frameCount + 1, frameCount, 1);
            int size = bytes.remaining();
            try (var file = disk.openToAppend(temporary)) {
                if (frameCount == 0) file.truncate(0);
                file.write(bytes, positionBytes);
            }
            frameCount++;
            positionBytes += size;
            frame.clear();
        }

        void finish() throws IOException {
            try (var file = disk.openToRead(temporary)) {
                file.sync();
            }
            disk.rename(temporary, path);
        }
    }
}
