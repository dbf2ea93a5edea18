package io.millrace.log.directory;

import io.millrace.log.Log;
import io.millrace.logdir.LogDirContext;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionMetadataFile;
import io.millrace.logdir.PartitionName;
import io.millrace.model.metrics.Metrics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directories named `*-stray` in a log directory: records that are not served, but that may exist nowhere else.
/// An operator deletes them, or the deletion of their topic. Any thread; the methods block.
public final class StrayDirectories {

    static final String SUFFIX = "-stray";
    private static final long RECOUNT_INTERVAL_MS = 60_000;
    private static final int COPY_BYTES = 1 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(StrayDirectories.class);

    private final LogDirContext logDir;
    private final Set<Path> existing = ConcurrentHashMap.newKeySet();
    /// The partition directories whose conflict could not be recorded on the disk.
    private final Set<Path> unmarkedConflicts = ConcurrentHashMap.newKeySet();

    StrayDirectories(LogDirContext logDir, Metrics metrics) {
        this.logDir = logDir;
        metrics.gauge(
                "millrace_stray_directories",
                "Directories with records that were set aside, until an operator deletes them",
                existing::size,
                "dir",
                logDir.path().toString());
    }

    /// Counts a directory that is kept but not served, for as long as it exists.
    public void count(Path stray) {
        if (existing.add(stray)) recountLater(stray);
    }

    private void recountLater(Path stray) {
        logDir.fileIoExecutor().runLater(RECOUNT_INTERVAL_MS, () -> {
            if (logDir.disk().exists(stray)) recountLater(stray);
            else existing.remove(stray);
        });
    }

    /// Deletes the stray directories that have records of deleted topics only. Those that do not name their topic stay.
    public void deleteOfDeletedTopics(Predicate<Uuid> isDeleted) {
        for (var stray : existing) {
            if (!stray.toString().endsWith(SUFFIX)) continue;
            try {
                var topicIds = topicIdsIn(stray);
                if (!topicIds.isEmpty() && topicIds.stream().allMatch(isDeleted)) delete(stray);
            } catch (IOException e) {
                LOG.debug("{} is kept for now: it cannot be read or deleted", stray, e);
            }
        }
    }

    private List<Uuid> topicIdsIn(Path dir) throws IOException {
        var topicIds = new ArrayList<>(PartitionMetadataFile.readBackups(logDir.disk(), dir));
        PartitionMetadataFile.read(logDir.disk(), dir).ifPresent(topicIds::add);
        return topicIds;
    }

    /// The topic id goes last, so that an interrupted deletion is repeated.
    private void delete(Path stray) throws IOException {
        for (var name : logDir.disk().list(stray))
            if (!name.equals(LogFileNames.PARTITION_METADATA) && !name.startsWith(LogFileNames.TOPIC_ID_PREFIX))
                logDir.deleteLargeFile(stray.resolve(name));
        logDir.disk().syncDirectory(stray);
        logDir.disk().deleteTree(stray);
        existing.remove(stray);
        LOG.info("deleted {}: its topic has been deleted", stray);
    }

    /// Whether there are none. Does not block.
    public boolean isEmpty() {
        return existing.isEmpty();
    }

    /// Creates a stray directory for a partition, unless it exists.
    ///
    /// @param id distinguishes it from other stray directories of the partition
    private Path create(PartitionName name, String id) throws IOException {
        var stray = pathOf(name, id);
        logDir.disk().createDirectories(stray);
        for (var topicId : topicIdsIn(logDir.partitionPaths().of(name)))
            PartitionMetadataFile.backUp(logDir.disk(), stray, topicId);
        return onCreated(stray);
    }

    /// Copies the segments of a closed log to a stray directory. Empty if the disk has no space for that.
    ///
    /// @param id the same if an interrupted copy is repeated
    public Optional<Path> copy(PartitionName name, String id) throws IOException {
        var disk = logDir.disk();
        var dir = logDir.partitionPaths().of(name);
        var stray = create(name, id);
        var segments = disk.list(dir).stream()
                .filter(file -> file.endsWith(LogFileNames.LOG_SUFFIX))
                .toList();
        long missingBytes = 0;
        for (var file : disk.list(stray)) missingBytes -= disk.sizeBytes(stray.resolve(file));
        for (var file : segments) missingBytes += disk.sizeBytes(dir.resolve(file));
        if (missingBytes > disk.freeBytes(dir)) return Optional.empty();
        var buffer = ByteBuffer.allocate(COPY_BYTES);
        for (var file : segments) {
            try (var from = disk.openToRead(dir.resolve(file));
                    var to = disk.openToAppend(stray.resolve(file))) {
                to.truncate(0);
                for (long position = 0; position < from.sizeBytes(); position += COPY_BYTES) {
                    from.readFully(
                            buffer.clear().limit((int) Math.min(COPY_BYTES, from.sizeBytes() - position)), position);
                    to.append(new ByteBuffer[] {buffer.flip()}, 1);
                }
                to.sync();
            }
        }
        disk.syncDirectory(stray);
        return Optional.of(stray);
    }

    /// Turns the whole directory of a partition into a stray directory. Adds a number to an `id` that is in use.
    Path rename(PartitionName name, String id) throws IOException {
        var stray = pathOf(name, id);
        for (int number = 2; logDir.disk().exists(stray); number++) stray = pathOf(name, id + "-" + number);
        // or a new log would be missing the records of the old log
        logDir.checkpoints().removeAndWrite(List.of(name));
        logDir.disk().rename(logDir.partitionPaths().of(name), stray);
        return onCreated(stray);
    }

    /// Records that a log may have committed records which its leader lacks, for [#keepUniqueRecords].
    public void markConflict(Log log) {
        markConflict(log.dir());
    }

    /// The same for a dormant log. Does not block.
    public void markConflictSoon(PartitionName name) {
        var dir = logDir.partitionPaths().of(name);
        unmarkedConflicts.add(dir);
        logDir.fileIoExecutor().runLater(0, () -> {
            if (unmarkedConflicts.contains(dir)) markConflict(dir);
        });
    }

    private void markConflict(Path dir) {
        try {
            // an empty file fits on most full disks
            logDir.disk().openToAppend(dir.resolve(LogFileNames.CONFLICT)).close();
            logDir.disk().syncDirectory(dir);
        } catch (NoSuchFileException e) {
            unmarkedConflicts.remove(dir);
            LOG.debug("{} has been set aside meanwhile, or never had files", dir, e);
        } catch (IOException e) {
            unmarkedConflicts.add(dir);
            LOG.error("cannot mark {} as in conflict: copy it elsewhere before this node restarts", dir, e);
        }
    }

    /// Takes the records that no other replica has out of a directory whose partition may only have moved.
    void keepUniqueRecords(PartitionName name, String id) throws IOException {
        var disk = logDir.disk();
        var dir = logDir.partitionPaths().of(name);
        var files = disk.list(dir);
        boolean isInConflict = files.contains(LogFileNames.CONFLICT) || unmarkedConflicts.contains(dir);
        var unique = files.stream()
                .filter(file -> file.endsWith(LogFileNames.TRUNCATED_SUFFIX)
                        || (isInConflict && file.endsWith(LogFileNames.LOG_SUFFIX)))
                .toList();
        if (unique.isEmpty()) return;
        var stray = create(name, id);
        for (var file : unique) disk.rename(dir.resolve(file), stray.resolve(file));
        disk.syncDirectory(stray);
        unmarkedConflicts.remove(dir);
        LOG.warn("partition {} is set aside in {}, as far as it may have records that its leader lacks", name, stray);
    }

    private Path pathOf(PartitionName name, String id) {
        return logDir.path().resolve(name.renamedDirectoryName(id, SUFFIX));
    }

    private Path onCreated(Path stray) throws IOException {
        count(stray);
        logDir.disk().syncDirectory(logDir.path());
        return stray;
    }
}
