package io.millrace.cli.logs;

import io.millrace.disk.Disk;
import io.millrace.disk.local.LocalDisk;
import io.millrace.logdir.JournalFile;
import io.millrace.logdir.OffsetCheckpoints;
import io.millrace.logdir.SealedCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Reads the offsets of partitions from the checkpoint files in a broker's data directory, and from their backups.
final class CheckpointedOffsets {

    private final Disk disk = new LocalDisk();
    private final Path data;
    private long modifiedMs = -1;
    private Map<String, Long> startOffsets = Map.of();
    private Map<String, Long> durableEnds = Map.of();
    private boolean areDurableEndsLost;

    CheckpointedOffsets(Path data) {
        this.data = data;
    }

    /// The log start offset. Records before it are deleted, though segments may still contain some of them. 0 if
    /// there is no checkpoint.
    long startOffset(String partition) throws IOException {
        refresh();
        return startOffsets.getOrDefault(partition, 0L);
    }

    /// Records before this offset were reported as durable. A broker quarantines damage before it, and truncates
    /// incomplete batches after it. 0 if there is no checkpoint.
    long durableEnd(String partition) throws IOException {
        refresh();
        return durableEnds.getOrDefault(partition, 0L);
    }

    /// Whether one of these partitions has had records, or the checkpoints are too damaged to tell.
    boolean mayHaveRecords(Predicate<String> partitions) throws IOException {
        refresh();
        return areDurableEndsLost
                || durableEnds.entrySet().stream().anyMatch(end -> end.getValue() > 0 && partitions.test(end.getKey()));
    }

    /// A running broker changes the time of the directory whenever it replaces a checkpoint.
    private void refresh() throws IOException {
        if (modifiedMs == disk.modifiedMs(data)) return;
        modifiedMs = disk.modifiedMs(data);
        var journal = new JournalFile(disk, data.resolve(OffsetCheckpoints.DORMANT_OFFSETS));
        var dormant = journal.read();
        startOffsets = read(OffsetCheckpoints.START_OFFSETS, dormant, 2);
        areDurableEndsLost = journal.wasCorrupt();
        durableEnds = read(OffsetCheckpoints.DURABLE_POINTS, dormant, 3);
        read(OffsetCheckpoints.RECOVERY_POINTS, dormant, 5)
                .forEach((name, point) -> durableEnds.merge(name, point, Math::max));
    }

    /// @param field which field of the lines of dormant logs stands for `file`; a deleted partition has none
    private Map<String, Long> read(String file, List<String> dormant, int field) throws IOException {
        var offsets = new HashMap<String, Long>();
        for (var line : dormant) {
            var fields = line.split(" ", -1);
            long offset = fields.length > field ? Long.parseLong(fields[field]) : 0;
            offsets.put(fields[0] + "-" + fields[1], Math.max(0, offset));
        }
        var copies = SealedCheckpoint.at(disk, data.resolve(file)).read();
        areDurableEndsLost |= copies.failure() != null;
        var stored = copies.latest().map(SealedCheckpoint::offsets).orElse(Map.of());
        stored.forEach((name, offset) -> offsets.put(name.directoryName(), offset));
        return offsets;
    }
}
