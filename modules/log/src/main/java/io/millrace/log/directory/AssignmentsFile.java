package io.millrace.log.directory;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.CheckpointFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the entries of [DirectoryAssignments] in a file and its backup. The later of the intact files counts. Used
/// by one thread at a time.
///
/// The sequence number has the form of an entry for a topic that cannot exist. Releases before 0.4 keep that entry as
/// it is, and ignore the backup. So the file counts if both have the same number.
public final class AssignmentsFile {

    private static final int FIELDS = 4;
    private static final Uuid NO_TOPIC = new Uuid(0, 2);
    private static final Logger LOG = LoggerFactory.getLogger(AssignmentsFile.class);

    private final Disk disk;
    private final Path path;
    private long sequence;

    AssignmentsFile(Disk disk, Path path) {
        this.disk = disk;
        this.path = path;
    }

    Path path() {
        return path;
    }

    /// Reads the fields of the entries, and repairs the file or its backup. Empty if there is neither.
    ///
    /// @throws IOException also when the file is corrupt, and has no intact backup
    List<String[]> read() throws IOException {
        var stored = ChecksummedCheckpointFile.readIfIntact(disk, path, FIELDS);
        var backup = ChecksummedCheckpointFile.readIfIntact(disk, AtomicTextFile.backupOf(path), FIELDS);
        if (backup.isPresent() && (stored.isEmpty() || sequenceOf(backup.get()) > sequenceOf(stored.get()))) {
            LOG.warn("{} is missing, corrupt or out of date: it is restored from its backup", path);
            ChecksummedCheckpointFile.replace(
                    disk,
                    path,
                    backup.get().stream()
                            .map(fields -> String.join(" ", fields))
                            .toList());
            stored = backup;
        }
        if (stored.isEmpty()) {
            if (!disk.exists(path)) return List.of();
            throw new IOException(path + " is corrupt, and has no intact backup: restore it from a copy");
        }
        ChecksummedCheckpointFile.repairBackup(disk, path, FIELDS, stored.get());
        sequence = sequenceOf(stored.get());
        return stored.get().stream().filter(fields -> !isSequence(fields)).toList();
    }

    /// The partitions that have an entry in the file of a main log directory, or in its backup. Repairs nothing.
    ///
    /// @throws IOException also when either file is corrupt
    public static Set<PartitionId> readPartitions(Disk disk, Path mainDir) throws IOException {
        var path = mainDir.resolve(DirectoryAssignments.FILE);
        var partitions = new LinkedHashSet<PartitionId>();
        for (var file : List.of(path, AtomicTextFile.backupOf(path))) {
            if (!disk.exists(file)) continue;
            for (var fields : ChecksummedCheckpointFile.read(disk, file, FIELDS)) {
                if (fields[0].equals(DirectoryAssignments.DIRECTORY) || isSequence(fields)) continue;
                partitions.add(new PartitionId(Uuid.fromString(fields[1]), Integer.parseInt(fields[2])));
            }
        }
        return partitions;
    }

    private long sequenceOf(List<String[]> entries) throws IOException {
        for (var fields : entries) if (isSequence(fields)) return CheckpointFile.parseNumber(path, fields[3]);
        return 0;
    }

    private static boolean isSequence(String[] fields) {
        return fields[0].equals(DirectoryAssignments.LAST_COMPLETE) && fields[1].equals(NO_TOPIC.toString());
    }

    /// Replaces the entries, and waits until they are on the disk. The backup is written last: after a crash, it must
    /// not be later than the file with which an earlier release continues.
    void write(List<String> entries) throws IOException {
        var lines = new ArrayList<>(entries);
        lines.add(
                DirectoryAssignments.line(DirectoryAssignments.LAST_COMPLETE, NO_TOPIC, 0, Long.toString(++sequence)));
        ChecksummedCheckpointFile.replace(disk, path, lines);
        ChecksummedCheckpointFile.replace(disk, AtomicTextFile.backupOf(path), lines);
    }
}
