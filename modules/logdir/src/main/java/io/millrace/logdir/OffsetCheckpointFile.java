package io.millrace.logdir;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.CheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.disk.TransientDiskException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One offset for each partition, stored in a checkpoint file in Kafka's format: a topic, a partition and an
/// offset in each line. Guarded by the lock of [OffsetCheckpoints], except [#write].
///
/// A partition without a line has the offset that the [DormantCheckpoint] has for it.
///
/// Event loops wait for that lock, so nothing that holds it visits all partitions.
final class OffsetCheckpointFile {

    private static final Logger LOG = LoggerFactory.getLogger(OffsetCheckpointFile.class);

    private final Disk disk;
    private final Path file;
    private final DormantCheckpoint dormant;
    private final int column;
    private final Map<PartitionName, Long> offsets = new HashMap<>();

    /// The new offsets since the last [#takeChanges]; empty for removed ones.
    private Map<PartitionName, Optional<Long>> changes = new HashMap<>();

    /// The changes that are being written.
    private Map<PartitionName, Optional<Long>> changesInWrite = Map.of();

    /// The partitions that a failed write may have left in the file.
    private final Set<PartitionName> uncertainPartitions = new HashSet<>();

    /// The offsets in the file, as far as known. Only [#write] changes them, without the lock.
    private final Map<PartitionName, Long> writtenOffsets = new ConcurrentHashMap<>();

    /// Whether neither the file nor its backup could be read, so that the offsets are lost.
    private final boolean wasCorrupt;
    /// Whether the file and its backup have to be written even without changes.
    private boolean needsRepair;
    /// That of the last [SealedCheckpoint] that may be on the disk. Only [#write] changes it, without the lock.
    private long sequence;

    /// Reads the file or its backup. If both are missing or corrupt, there are no offsets.
    ///
    /// @param column which offset of a [DormantEntry] belongs to this file
    OffsetCheckpointFile(Disk disk, Path file, DormantCheckpoint dormant, int column) throws IOException {
        this.dormant = dormant;
        this.column = column;
        this.disk = disk;
        this.file = file;
        var stored = readIfIntact(file);
        var backup = readIfIntact(AtomicTextFile.backupOf(file));
        boolean isBackupLater = backup.sequence() > stored.sequence();
        if (isBackupLater) LOG.warn("{} is missing, corrupt or out of date: its backup is used", file);
        var latest = isBackupLater ? backup : stored;
        wasCorrupt = latest.equals(SealedCheckpoint.NONE) && disk.exists(file);
        needsRepair = !stored.equals(backup);
        sequence = Math.max(0, latest.sequence());
        offsets.putAll(parse(latest));
        writtenOffsets.putAll(offsets);
    }

    private SealedCheckpoint readIfIntact(Path path) throws TransientDiskException {
        try {
            var checkpoint = SealedCheckpoint.read(disk, path);
            parse(checkpoint); // earlier releases wrote no checksum
            return checkpoint;
        } catch (TransientDiskException e) {
            throw e;
        } catch (IOException e) {
            LOG.warn("{} cannot be used: {}", path, e.getMessage());
            return SealedCheckpoint.NONE;
        }
    }

    private Map<PartitionName, Long> parse(SealedCheckpoint checkpoint) throws IOException {
        var parsed = new HashMap<PartitionName, Long>();
        for (var line : checkpoint.lines()) {
            var fields = line.split(" ", -1);
            var name = PartitionName.of(fields[0], fields[1])
                    .orElseThrow(() -> new IOException("invalid partition in '%s'".formatted(line)));
            parsed.put(name, CheckpointFile.parseNumber(file, fields[2]));
        }
        return parsed;
    }

    boolean needsRepair() {
        return needsRepair;
    }

    boolean wasCorrupt() {
        return wasCorrupt;
    }

    /// The offset of the partition, or 0 if there is none.
    long get(PartitionName name) {
        return Math.max(0, find(name));
    }

    /// The offset of the partition, or [DormantEntry#ABSENT].
    long find(PartitionName name) {
        var offset = offsets.get(name);
        return offset != null ? offset : dormant.offset(name, column);
    }

    boolean contains(PartitionName name) {
        return find(name) != DormantEntry.ABSENT;
    }

    /// Whether the offset was set after the partition last went dormant.
    boolean hasLine(PartitionName name) {
        return offsets.containsKey(name);
    }

    /// Removes the line of a partition if the [DormantCheckpoint] has the same offset.
    void removeIfDormant(PartitionName name) {
        if (find(name) == dormant.offset(name, column)) remove(name);
    }

    /// The offset in the file, which counts after a restart; 0 if there is none.
    long writtenOffset(PartitionName name) {
        var offset = writtenOffsets.get(name);
        return offset != null ? offset : Math.max(0, dormant.offset(name, column));
    }

    /// Whether the partition may be in the file, now or after the write in progress.
    boolean mayBeInFile(PartitionName name) {
        return needsRepair
                || writtenOffsets.containsKey(name)
                || changesInWrite.containsKey(name)
                || uncertainPartitions.contains(name);
    }

    /// Returns whether the offset has changed.
    boolean put(PartitionName name, long offset) {
        if (find(name) == offset) return false;
        offsets.put(name, offset);
        changes.put(name, Optional.of(offset));
        return true;
    }

    /// Returns whether there was an offset.
    boolean remove(PartitionName name) {
        if (offsets.remove(name) == null) return false;
        changes.put(name, Optional.empty());
        return true;
    }

    /// Begins a write if there are changes. The caller must then call [#write], and [#onWritten] or [#onWriteFailed].
    boolean takeChanges() {
        if (changes.isEmpty() && !needsRepair) return false;
        changesInWrite = changes;
        changes = new HashMap<>();
        return true;
    }

    /// Replaces the file. Call it without the lock, and not twice at the same time.
    void write() throws IOException {
        var newOffsets = new TreeMap<>(writtenOffsets);
        apply(changesInWrite, newOffsets);
        var lines = newOffsets.entrySet().stream()
                .map(entry -> entry.getKey().topic() + " " + entry.getKey().partition() + " " + entry.getValue())
                .toList();
        new SealedCheckpoint(++sequence, lines).write(disk, file);
        apply(changesInWrite, writtenOffsets);
    }

    private static void apply(Map<PartitionName, Optional<Long>> changes, Map<PartitionName, Long> offsets) {
        changes.forEach((name, offset) ->
                offset.ifPresentOrElse(present -> offsets.put(name, present), () -> offsets.remove(name)));
    }

    /// Call this when the file was written.
    void onWritten() {
        needsRepair = false;
        changesInWrite = Map.of();
        uncertainPartitions.clear();
    }

    /// Call this when writing the file failed. The next write includes its changes.
    void onWriteFailed() {
        changesInWrite.forEach(changes::putIfAbsent);
        uncertainPartitions.addAll(changesInWrite.keySet());
        changesInWrite = Map.of();
    }
}
