package io.millrace.logdir.commit;

import io.millrace.disk.DiskFile;
import io.millrace.disk.DiskFullException;
import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.LogDirContext;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionMetadataFile;
import io.millrace.logdir.PartitionName;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Recovers a log directory from its write-ahead log after a crash: copies the bytes in it back into the
/// segments, and its durable offsets into the checkpoints. This happens before any log is opened. If it is
/// interrupted, it starts again from the beginning.
///
/// Bytes are written to their original positions, so it does not matter how many of them had reached the
/// segments before the crash.
///
/// Nothing is discarded that is not replayed: the entries of a partition whose files cannot be written now are
/// kept for later ([PostponedReplay]).
public final class WalReplay {

    private static final int MAX_OPEN_FILES = 200;
    private static final Logger LOG = LoggerFactory.getLogger(WalReplay.class);

    private final LogDirContext logDir;
    private final WalReader reader;
    private final Map<WalPartition, WalPartitionState> partitions = new HashMap<>();
    private final LinkedHashMap<Path, DiskFile> openFiles = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Path, WalPartition> changedSegments = new LinkedHashMap<>();

    /// The partitions whose files cannot be written now, and why.
    private final Map<WalPartition, IOException> postponed = new LinkedHashMap<>();

    private long entryCount;
    private long restoredBytes;

    private WalReplay(LogDirContext logDir, WalReader reader) {
        this.logDir = logDir;
        this.reader = reader;
    }

    /// Replays the write-ahead log of a log directory, and opens it for writing.
    ///
    /// @param ids generates the salt of a new log directory
    public static WriteAheadLog replayAndOpen(LogDirContext logDir, GroupCommitConfig config, Supplier<Uuid> ids)
            throws IOException {
        var salt = WalSalt.readOrCreate(logDir.disk(), logDir.path(), ids);
        var frames = WalReader.find(logDir.disk(), logDir.path(), salt);
        var replay = new WalReplay(logDir, frames);
        replay.run();
        PostponedReplay.save(logDir, frames, replay.postponed.keySet(), salt);
        return new WriteAheadLog(
                logDir.disk(),
                logDir.clock(),
                logDir.path(),
                config,
                salt,
                frames.files(),
                frames.lastFrameNumber() + 1);
    }

    /// Replays the entries in `reader`, all of them.
    static void replay(LogDirContext logDir, WalReader reader) throws IOException {
        var replay = new WalReplay(logDir, reader);
        replay.run();
        if (!replay.postponed.isEmpty())
            throw replay.postponed.values().iterator().next();
    }

    private void run() throws IOException {
        reader.forEachEntry(entry -> partitions
                .computeIfAbsent(entry.partition(), _ -> new WalPartitionState())
                .add(entryCount++, entry));
        partitions
                .entrySet()
                .removeIf(entry -> entry.getValue().isDeleted()
                        || isDormant(entry.getKey(), entry.getValue())
                        || !isNeeded(entry.getKey()));
        if (partitions.isEmpty()) return;

        entryCount = 0;
        try {
            reader.forEachEntry(this::apply);
            for (var entry : partitions.entrySet())
                tryFor(entry.getKey(), () -> finishTruncation(entry.getKey(), entry.getValue()));
        } finally {
            closeFiles();
        }
        syncChangedSegments();
        partitions.keySet().removeAll(postponed.keySet());
        if (partitions.isEmpty()) return;
        partitions.forEach((partition, state) -> restoreDurablePoint(partition.name(), state));
        logDir.checkpoints().write();
        LOG.info(
                "{}: restored {} bytes of {} partitions from the write-ahead log",
                logDir.path(),
                restoredBytes,
                partitions.size());
    }

    private interface Step {
        void run() throws IOException;
    }

    /// Runs a step of the replay of one partition, unless that was postponed. Postpones it if the step fails for a
    /// reason that passes.
    private void tryFor(WalPartition partition, Step step) throws IOException {
        if (postponed.containsKey(partition)) return;
        try {
            step.run();
        } catch (DiskFullException e) {
            throw e; // there is no space to keep the entries elsewhere either
        } catch (TransientDiskException e) {
            postpone(partition, e);
        }
    }

    private void postpone(WalPartition partition, IOException cause) {
        postponed.put(partition, cause);
        LOG.warn(
                "{} has acknowledged records that are only in the write-ahead log, and cannot be written now: {}. They"
                        + " are kept, and written when the partition can be opened",
                partitionDir(partition),
                cause.getMessage());
    }

    private void restoreDurablePoint(PartitionName name, WalPartitionState state) {
        var points = logDir.checkpoints();
        points.setDurablePoint(name, state.durableEnd(points.durablePoint(name)));
    }

    /// Whether the log was flushed and went dormant after all its entries, and still has its directory.
    private boolean isDormant(WalPartition partition, WalPartitionState state) {
        var entry = logDir.checkpoints().dormantEntry(partition.name());
        return entry != null
                && entry.isOf(partition.topicId())
                && state.unfinishedTruncation() == null
                && state.durableEnd(0) == entry.summary().offsets().end()
                && logDir.disk().exists(partitionDir(partition));
    }

    /// Whether the entries of a partition are needed: not if its directory belongs to a later topic of the same
    /// name. If the directory is missing, unreadable or of both topics, they are kept until the partition is opened
    /// or deleted.
    private boolean isNeeded(WalPartition partition) {
        var dir = partitionDir(partition);
        try {
            PartitionMetadataFile.repair(logDir.disk(), dir, partition.topicId());
            var topicId = PartitionMetadataFile.read(logDir.disk(), dir);
            if (topicId.isEmpty()) throw new NoSuchFileException(dir + " or its partition.metadata is missing");
            if (topicId.get().equals(partition.topicId())) return true;
            if (PartitionMetadataFile.readBackups(logDir.disk(), dir).contains(partition.topicId()))
                throw new IOException(dir + " has files of two topics");
            LOG.debug("{} belongs to another topic than {}, whose entries are ignored", dir, partition.topicId());
            return false;
        } catch (IOException e) {
            postpone(partition, e);
            return true;
        }
    }

    private Path partitionDir(WalPartition partition) {
        return logDir.partitionPaths().of(partition.name());
    }

    private void apply(WalEntry entry) throws IOException {
        long number = entryCount++;
        if (!(entry instanceof WalEntry.Data data)) return;
        var state = partitions.get(data.partition());
        if (state == null) return;
        // synced segments may have been compacted and deleted since
        long synced = logDir.checkpoints().recoveryPoint(data.partition().name());
        if (state.validEnd(number, data) <= synced) return;
        int valid = state.validBytes(number, data);
        if (valid == 0) return;
        tryFor(data.partition(), () -> {
            var path = LogFileNames.of(partitionDir(data.partition()), data.baseOffset(), LogFileNames.LOG_SUFFIX);
            openSegment(path).write(data.bytes().slice(0, valid), data.positionBytes());
            changedSegments.put(path, data.partition());
            restoredBytes += valid;
        });
    }

    private DiskFile openSegment(Path path) throws IOException {
        var openFile = openFiles.get(path);
        if (openFile != null) return openFile;
        if (openFiles.size() == MAX_OPEN_FILES)
            openFiles.pollFirstEntry().getValue().close();
        var file = open(path);
        openFiles.put(path, file);
        return file;
    }

    private DiskFile open(Path path) throws IOException {
        try {
            return logDir.disk().openToAppend(path);
        } catch (TransientDiskException e) {
            LOG.debug("{} is opened again, in case that too many files were open", path, e);
            closeFiles();
            return logDir.disk().openToAppend(path);
        }
    }

    private void closeFiles() throws IOException {
        for (var file : openFiles.values()) file.close();
        openFiles.clear();
    }

    /// Finishes a truncation that is the last entry of a partition, because it may not have reached the files.
    private void finishTruncation(WalPartition partition, WalPartitionState state) throws IOException {
        var truncated = state.unfinishedTruncation();
        if (truncated == null) return;
        var points = logDir.checkpoints();
        points.setRecoveryPoint(
                partition.name(), Math.min(points.recoveryPoint(partition.name()), truncated.endOffset()));
        for (var name : logDir.disk().list(partitionDir(partition))) {
            var baseOffset = LogFileNames.parseOffset(name, LogFileNames.LOG_SUFFIX);
            if (baseOffset.isEmpty() || baseOffset.getAsLong() < truncated.baseOffset()) continue;
            var path = partitionDir(partition).resolve(name);
            long size = baseOffset.getAsLong() > truncated.baseOffset() ? 0 : truncated.positionBytes();
            if (logDir.disk().sizeBytes(path) <= size && baseOffset.getAsLong() == truncated.baseOffset()) continue;
            LOG.info("truncating {} to {} bytes: this was not finished before the crash", path, size);
            openSegment(path).truncate(size);
            changedSegments.put(path, partition);
        }
    }

    private void syncChangedSegments() throws IOException {
        var dirs = changedSegments.values().stream()
                .distinct()
                .map(this::partitionDir)
                .toList();
        try {
            logDir.disk().syncFiles(List.copyOf(changedSegments.keySet()));
            logDir.disk().syncDirectories(dirs);
        } catch (TransientDiskException e) {
            LOG.debug("the segments are synced one by one, to find the partitions that have to wait", e);
            syncOneByOne();
        }
    }

    private void syncOneByOne() throws IOException {
        var dirs = new LinkedHashMap<Path, WalPartition>();
        for (var segment : changedSegments.entrySet()) {
            tryFor(segment.getValue(), () -> sync(segment.getKey()));
            dirs.put(partitionDir(segment.getValue()), segment.getValue());
        }
        for (var dir : dirs.entrySet())
            tryFor(dir.getValue(), () -> logDir.disk().syncDirectory(dir.getKey()));
    }

    private void sync(Path segment) throws IOException {
        try (var file = logDir.disk().openToRead(segment)) {
            file.sync();
        } catch (NoSuchFileException e) {
            throw new IOException("a segment that was just restored is missing", e);
        }
    }
}
