package io.millrace.logdir;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskPace;
import io.millrace.disk.DiskSpace;
import io.millrace.disk.FileIoExecutor;
import io.millrace.disk.TransientDiskException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Six offsets for each partition that survive a restart, with one checkpoint file each:
///
/// | File | Offset |
/// |---|---|
/// | `recovery-point-offset-checkpoint` | the log and its derived files are on the disk up to here |
/// | `durable-offset-checkpoint` | end of the durable records; the write-ahead log may have a later one |
/// | `log-start-offset-checkpoint` | the start of the log |
/// | `cleaner-offset-checkpoint` | the log was compacted up to here |
/// | `purge-offset-checkpoint` | the log may lack tombstones and transaction markers up to here |
/// | `replication-offset-checkpoint` | the high watermark |
///
/// Each file has a checksum and a backup ([SealedCheckpoint]). The offsets of a dormant log move to
/// `dormant-offset-checkpoint` ([DormantCheckpoint]), so that these files have only the logs that are in use.
///
/// Thread-safe. Changes are written together, within a few seconds; [#write] writes them at once. A recovery
/// point that is too low only makes the next start slower, so a missing or corrupt file is no error. One that
/// is too high would hide corruption, so call [#write] before a log is truncated.
public final class OffsetCheckpoints {

    public static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";
    public static final String START_OFFSETS = "log-start-offset-checkpoint";
    public static final String HIGH_WATERMARKS = "replication-offset-checkpoint";
    public static final String DURABLE_POINTS = "durable-offset-checkpoint";
    static final String CLEANER_OFFSETS = "cleaner-offset-checkpoint";
    static final String PURGE_OFFSETS = "purge-offset-checkpoint";

    public static final String DORMANT_OFFSETS = "dormant-offset-checkpoint";

    /// A file is written as a whole, so the delay grows with its lines, up to Kafka's interval for high watermarks.
    private static final long WRITE_DELAY_MS_PER_LINE = 10;

    private static final long MIN_WRITE_DELAY_MS = 1_000;
    private static final long MAX_WRITE_DELAY_MS = 5_000;
    private static final Logger LOG = LoggerFactory.getLogger(OffsetCheckpoints.class);

    private final Path dir;
    private final FileIoExecutor fileIoExecutor;
    private final DiskSpace diskSpace;
    private final DiskPace pace;
    private final DormantCheckpoint dormant;
    private final OffsetCheckpointFile startOffsets;
    private final OffsetCheckpointFile durablePoints;
    private final OffsetCheckpointFile recoveryPoints;
    private final OffsetCheckpointFile firstDirtyOffsets;
    private final OffsetCheckpointFile purgedEnds;
    private final OffsetCheckpointFile highWatermarks;

    /// In the order of their columns, and of writes: a high watermark is written before a later recovery point.
    private final List<OffsetCheckpointFile> files;

    /// Callbacks to run after the next successful write.
    private final List<Runnable> writeCallbacks = new ArrayList<>();

    private final Object writeLock = new Object();
    private final WriteTimer afterChange = new WriteTimer();
    private final WriteTimer afterFailure = new WriteTimer();

    public OffsetCheckpoints(Disk disk, Path dir, FileIoExecutor fileIoExecutor, DiskSpace diskSpace, DiskPace pace)
            throws IOException {
        this.dir = dir;
        this.fileIoExecutor = fileIoExecutor;
        this.diskSpace = diskSpace;
        this.pace = pace;
        this.dormant = new DormantCheckpoint(disk, dir.resolve(DORMANT_OFFSETS));
        this.startOffsets = new OffsetCheckpointFile(disk, dir.resolve(START_OFFSETS), dormant, 0);
        this.durablePoints = new OffsetCheckpointFile(disk, dir.resolve(DURABLE_POINTS), dormant, 1);
        this.recoveryPoints = new OffsetCheckpointFile(disk, dir.resolve(RECOVERY_POINTS), dormant, 3);
        this.firstDirtyOffsets = new OffsetCheckpointFile(disk, dir.resolve(CLEANER_OFFSETS), dormant, 5);
        this.purgedEnds = new OffsetCheckpointFile(disk, dir.resolve(PURGE_OFFSETS), dormant, 4);
        this.highWatermarks = new OffsetCheckpointFile(disk, dir.resolve(HIGH_WATERMARKS), dormant, 2);
        this.files =
                List.of(startOffsets, durablePoints, highWatermarks, recoveryPoints, purgedEnds, firstDirtyOffsets);
        if (dormant.needsRepair() || files.stream().anyMatch(OffsetCheckpointFile::needsRepair)) writeSoon();
    }

    public synchronized long recoveryPoint(PartitionName name) {
        return recoveryPoints.get(name);
    }

    /// The recovery point on the disk, which counts after a restart.
    public synchronized long writtenRecoveryPoint(PartitionName name) {
        return recoveryPoints.writtenOffset(name);
    }

    /// The durable offset; never less than the recovery point.
    public synchronized long durablePoint(PartitionName name) {
        return Math.max(durablePoints.get(name), recoveryPoint(name));
    }

    /// Whether the files with the durable offsets were corrupt when the log directory was opened. Then
    /// [#durablePoint] may be too low.
    public boolean areDurablePointsUncertain() {
        return durablePoints.wasCorrupt() || recoveryPoints.wasCorrupt() || dormant.wasCorrupt();
    }

    public synchronized long startOffset(PartitionName name) {
        return startOffsets.get(name);
    }

    /// The start offset on the disk, which counts after a restart.
    public synchronized long writtenStartOffset(PartitionName name) {
        return startOffsets.writtenOffset(name);
    }

    /// The first offset that was not compacted yet. A value that is too low only costs time.
    public synchronized long firstDirtyOffset(PartitionName name) {
        return firstDirtyOffsets.get(name);
    }

    /// The offset up to which the log may lack tombstones and transaction markers. If none is stored, because an
    /// earlier release compacted the log or the file was corrupt, that may be all that was compacted.
    public synchronized long purgedEnd(PartitionName name) {
        return purgedEnds.contains(name) ? purgedEnds.get(name) : firstDirtyOffset(name);
    }

    /// The purged end on the disk; 0 if there is none.
    public synchronized long writtenPurgedEnd(PartitionName name) {
        return purgedEnds.writtenOffset(name);
    }

    /// The high watermark, or a lower offset. The replicas correct a value that is too low.
    public synchronized long highWatermark(PartitionName name) {
        return highWatermarks.get(name);
    }

    /// Whether a high watermark was ever set, even if it is 0. Partitions without other replicas have none.
    public synchronized boolean hasHighWatermark(PartitionName name) {
        return highWatermarks.contains(name);
    }

    public synchronized void setFirstDirtyOffset(PartitionName name, long offset) {
        if (firstDirtyOffsets.put(name, offset)) writeSoon();
    }

    public synchronized void setPurgedEnd(PartitionName name, long offset) {
        if (purgedEnds.put(name, offset)) writeSoon();
    }

    public synchronized void setHighWatermark(PartitionName name, long offset) {
        if (highWatermarks.put(name, offset)) writeSoon();
    }

    /// Lowers the high watermark to `offset` if it is higher.
    public synchronized void lowerHighWatermark(PartitionName name, long offset) {
        if (highWatermarks.get(name) > offset) setHighWatermark(name, offset);
    }

    public synchronized void setRecoveryPoint(PartitionName name, long offset) {
        if (recoveryPoints.put(name, offset)) writeSoon();
    }

    /// For a log whose files are lost. Its durable offset stays.
    public synchronized void forgetRecoveryPoint(PartitionName name) {
        setDurablePoint(name, durablePoint(name));
        setRecoveryPoint(name, 0);
    }

    public synchronized void setDurablePoint(PartitionName name, long offset) {
        if (durablePoints.put(name, offset)) writeSoon();
    }

    /// Lowers the durable offset to `offset` if it is higher.
    public synchronized void lowerDurablePoint(PartitionName name, long offset) {
        if (durablePoints.get(name) > offset) setDurablePoint(name, offset);
    }

    public synchronized void setStartOffset(PartitionName name, long offset) {
        if (startOffsets.put(name, offset)) writeSoon();
    }

    /// A flushed log has gone dormant: moves its offsets to the [DormantCheckpoint] with the next write.
    public synchronized void onDormant(PartitionName name, Uuid topicId, long fingerprint, LogSummary summary) {
        durablePoints.put(name, summary.offsets().end());
        var offsets = files.stream().mapToLong(file -> file.find(name)).toArray();
        dormant.put(name, new DormantEntry(offsets, topicId, fingerprint, summary));
        writeSoon();
    }

    /// The entry of a log that went dormant; null if there is none, or if any of its offsets was set since.
    public synchronized @Nullable DormantEntry dormantEntry(PartitionName name) {
        for (var file : files) if (file.hasLine(name)) return null;
        return dormant.find(name);
    }

    /// Whether the offsets of a partition are certainly of this topic. That is known once its log has been dormant.
    public synchronized boolean hasOffsetsOf(Uuid topicId, PartitionName name) {
        var entry = dormant.find(name);
        return entry != null && entry.isOf(topicId);
    }

    /// Whether there is any offset of a partition.
    public synchronized boolean contains(PartitionName name) {
        for (var file : files) if (file.contains(name)) return true;
        return false;
    }

    /// Removes deleted partitions, and waits until the files no longer contain them. So a new partition of the
    /// same name has no old offsets, not even after a crash.
    public void removeAndWrite(Collection<PartitionName> names) throws IOException {
        names.forEach(this::remove);
        writeIfInFiles(names);
    }

    /// Writes the checkpoints if the files may have offsets of these partitions, such as removed ones.
    public void writeIfInFiles(Collection<PartitionName> names) throws IOException {
        boolean isWritten;
        synchronized (this) {
            isWritten = names.stream().anyMatch(this::mayBeInFiles);
        }
        if (isWritten) write();
    }

    private boolean mayBeInFiles(PartitionName name) {
        for (var file : files) if (file.mayBeInFile(name)) return true;
        return dormant.needsRepair() || dormant.mayBeInFile(name);
    }

    /// Removes a deleted partition.
    public synchronized void remove(PartitionName name) {
        boolean wasKnown = dormant.remove(name);
        for (var file : files) wasKnown |= file.remove(name);
        if (wasKnown) writeSoon();
    }

    private void writeSoon() {
        long delayMs = recoveryPoints.lineCount() * WRITE_DELAY_MS_PER_LINE;
        afterChange.start(Math.clamp(delayMs, MIN_WRITE_DELAY_MS, MAX_WRITE_DELAY_MS));
    }

    /// Has at most one write pending, whatever is written meanwhile.
    private final class WriteTimer {

        private final AtomicBoolean isPending = new AtomicBoolean();

        void start(long delayMs) {
            if (isPending.getAndSet(true)) return;
            fileIoExecutor.runOnSyncThreadLater(delayMs, () -> {
                isPending.set(false);
                runScheduledWrite();
            });
        }
    }

    /// Writes the changes as soon as the sync thread is free, and then runs `callback` on that thread.
    public void writeSoon(Runnable callback) {
        boolean isFirst;
        synchronized (writeCallbacks) {
            isFirst = writeCallbacks.isEmpty();
            writeCallbacks.add(callback);
        }
        if (isFirst) fileIoExecutor.runOnSyncThread(this::runScheduledWrite);
    }

    private List<Runnable> takeCallbacks() {
        synchronized (writeCallbacks) {
            var taken = List.copyOf(writeCallbacks);
            writeCallbacks.clear();
            return taken;
        }
    }

    private void runScheduledWrite() {
        var callbacks = takeCallbacks();
        try (DiskPace.Step _ = pace.begin("checkpoint", 0)) {
            write();
            callbacks.forEach(Runnable::run);
        } catch (TransientDiskException e) {
            LOG.debug("the checkpoints in {} could not be written; retrying later", dir, e);
            diskSpace.onTransientFailure(e);
            synchronized (writeCallbacks) {
                writeCallbacks.addAll(callbacks);
            }
            afterFailure.start(MIN_WRITE_DELAY_MS);
        } catch (IOException e) {
            LOG.error(
                    "the checkpoints in {} could not be written; recovery at the next start will take longer", dir, e);
        }
    }

    /// Writes the changes, and waits until they are on the disk.
    public void write() throws IOException {
        synchronized (writeLock) {
            writeDormant();
            List<OffsetCheckpointFile> changed;
            synchronized (this) {
                changed =
                        files.stream().filter(OffsetCheckpointFile::takeChanges).toList();
            }
            boolean isWritten = false;
            try {
                for (var file : changed) file.write();
                isWritten = true;
            } finally {
                onWriteEnded(changed, isWritten);
            }
        }
    }

    /// Waits until the offsets of one partition are on the disk. Threads that wait together share one write.
    public void write(PartitionName name) throws IOException {
        if (isWritten(name)) return;
        synchronized (writeLock) {
            if (!isWritten(name)) write();
        }
    }

    private synchronized boolean isWritten(PartitionName name) {
        if (dormant.needsRepair() || dormant.mayBeInFile(name) || dormant.find(name) != null) return false;
        return files.stream().allMatch(file -> file.isWritten(name));
    }

    /// An offset leaves its own file only when it is on the disk in the [DormantCheckpoint].
    private void writeDormant() throws IOException {
        synchronized (this) {
            if (!dormant.takeChanges()) return;
        }
        try {
            dormant.write();
        } catch (IOException e) {
            synchronized (this) {
                dormant.onWriteFailed();
                if (dormant.hasRemovals() || !(e instanceof TransientDiskException)) throw e;
                LOG.debug("the offsets of dormant logs stay in the other checkpoints for now", e);
                writeSoon();
                return;
            }
        }
        synchronized (this) {
            for (var name : dormant.onWritten()) for (var file : files) file.removeIfDormant(name);
        }
    }

    private synchronized void onWriteEnded(List<OffsetCheckpointFile> changed, boolean isWritten) {
        for (var file : changed) {
            if (isWritten) file.onWritten();
            else file.onWriteFailed();
        }
    }
}
