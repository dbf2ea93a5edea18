package io.millrace.logdir;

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
/// Event loops wait for that lock, so nothing that holds it visits all partitions.
final class OffsetCheckpointFile {

    private static final Logger LOG = LoggerFactory.getLogger(OffsetCheckpointFile.class);

    private final Disk disk;
    private final Path file;
    private final Map<PartitionName, Long> offsets = new HashMap<>();

    /// The new offsets since the last [#takeChanges]; empty for removed ones.
    private Map<PartitionName, Optional<Long>> changes = new HashMap<>();

    /// The changes that are being written.
    private Map<PartitionName, Optional<Long>> changesInWrite = Map.of();

    /// The partitions that a failed write may have left in the file.
    private final Set<PartitionName> uncertainPartitions = new HashSet<>();

    /// The offsets in the file, as far as known. Only [#write] changes them, without the lock.
    private final Map<PartitionName, Long> writtenOffsets = new ConcurrentHashMap<>();

    /// Whether the file was corrupt when it was read, so that its offsets are lost.
    private boolean wasCorrupt;

    /// Reads the file. If it is missing or corrupt, there are no offsets.
    OffsetCheckpointFile(Disk disk, Path file) throws IOException {
        this.disk = disk;
        this.file = file;
        if (disk.exists(file)) read();
        writtenOffsets.putAll(offsets);
    }

    private void read() throws IOException {
        try {
            for (var fields : CheckpointFile.read(disk, file, 3)) {
                var name = PartitionName.of(fields[0], fields[1]);
                if (name.isEmpty())
                    throw new IOException("%s: invalid partition %s-%s".formatted(file, fields[0], fields[1]));
                offsets.put(name.get(), CheckpointFile.parseNumber(file, fields[2]));
            }
        } catch (TransientDiskException e) {
            throw e;
        } catch (IOException e) {
            LOG.warn("{} cannot be used, so recovery reads the logs instead: {}", file, e.getMessage());
            offsets.clear();
            wasCorrupt = true;
        }
    }

    boolean wasCorrupt() {
        return wasCorrupt;
    }

    /// The offset of the partition, or 0 if there is none.
    long get(PartitionName name) {
        return offsets.getOrDefault(name, 0L);
    }

    boolean contains(PartitionName name) {
        return offsets.containsKey(name);
    }

    /// The offset in the file, which counts after a restart; 0 if there is none.
    long writtenOffset(PartitionName name) {
        return writtenOffsets.getOrDefault(name, 0L);
    }

    /// Whether the partition may be in the file, now or after the write in progress.
    boolean mayBeInFile(PartitionName name) {
        return writtenOffsets.containsKey(name)
                || changesInWrite.containsKey(name)
                || uncertainPartitions.contains(name);
    }

    /// Returns whether the offset has changed.
    boolean put(PartitionName name, long offset) {
        var before = offsets.put(name, offset);
        if (before != null && before == offset) return false;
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
        if (changes.isEmpty()) return false;
        changesInWrite = changes;
        changes = new HashMap<>();
        return true;
    }

    /// Replaces the file. Call it without the lock, and not twice at the same time.
    void write() throws IOException {
        var newOffsets = new TreeMap<>(writtenOffsets);
        apply(changesInWrite, newOffsets);
        var lines = newOffsets.entrySet().stream()
                .map(entry -> "%s %d %d"
                        .formatted(entry.getKey().topic(), entry.getKey().partition(), entry.getValue()))
                .toList();
        CheckpointFile.write(disk, file, lines);
        apply(changesInWrite, writtenOffsets);
    }

    private static void apply(Map<PartitionName, Optional<Long>> changes, Map<PartitionName, Long> offsets) {
        changes.forEach((name, offset) ->
                offset.ifPresentOrElse(present -> offsets.put(name, present), () -> offsets.remove(name)));
    }

    /// Call this when the file was written.
    void onWritten() {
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
