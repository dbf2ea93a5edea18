package io.millrace.log.directory;

import io.millrace.disk.CheckpointFile;
import io.millrace.disk.ChecksummedCheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.disk.RedundantFile;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/// Stores the entries of [DirectoryAssignments] in a [RedundantFile]. Used by one thread at a time.
///
/// The sequence number has the form of an entry for a topic that cannot exist. Releases before 0.4 keep that entry as
/// it is, and ignore the backup. So the file counts if both have the same number.
public final class AssignmentsFile {

    private static final int FIELDS = 4;
    private static final String SEQUENCE = DirectoryAssignments.LAST_COMPLETE + " " + new Uuid(0, 2) + " 0 ";

    private final RedundantFile<Content> file;
    private long sequence;

    AssignmentsFile(Disk disk, Path path) {
        this.file = new RedundantFile<>(disk, path, new Codec());
    }

    Path path() {
        return file.path();
    }

    /// Reads the fields of the entries, and repairs the file or its backup. Empty if there is neither.
    ///
    /// @throws IOException also when the file is corrupt, and has no intact backup
    List<String[]> read() throws IOException {
        var copies = file.repair();
        if (copies.failure() != null)
            throw new IOException(path() + " is corrupt, and has no intact backup: restore it from a copy");
        var latest = copies.latest().orElse(new Content(0, List.of()));
        sequence = latest.sequence();
        return latest.fields();
    }

    /// The partitions that have an entry in the file of a main log directory, or in its backup. Repairs nothing.
    ///
    /// @throws IOException also when either file is corrupt
    public static Set<PartitionId> readPartitions(Disk disk, Path mainDir) throws IOException {
        var path = mainDir.resolve(DirectoryAssignments.FILE);
        var partitions = new LinkedHashSet<PartitionId>();
        for (var file : List.of(path, RedundantFile.backupOf(path))) {
            if (!disk.exists(file)) continue;
            for (var fields : new Codec().read(disk, file, !file.equals(path)).fields()) {
                if (fields[0].equals(DirectoryAssignments.DIRECTORY)) continue;
                partitions.add(new PartitionId(Uuid.fromString(fields[1]), Integer.parseInt(fields[2])));
            }
        }
        return partitions;
    }

    /// Replaces the entries, and waits until they are on the disk.
    void write(List<String> entries) throws IOException {
        file.write(new Content(++sequence, entries));
    }

    private record Content(long sequence, List<String> entries) {

        List<String[]> fields() {
            return entries.stream().map(entry -> entry.split(" ", -1)).toList();
        }
    }

    private record Codec() implements RedundantFile.Codec<Content> {

        @Override
        public Content read(Disk disk, Path copy, boolean isBackup) throws IOException {
            long sequence = 0;
            var entries = new ArrayList<String>();
            for (var fields : ChecksummedCheckpointFile.read(disk, copy, FIELDS)) {
                var line = String.join(" ", fields);
                if (line.startsWith(SEQUENCE)) sequence = CheckpointFile.parseNumber(copy, fields[3]);
                else entries.add(line);
            }
            return new Content(sequence, entries);
        }

        @Override
        public void write(Disk disk, Path copy, boolean isBackup, Content content) throws IOException {
            var lines = new ArrayList<>(content.entries());
            lines.add(SEQUENCE + content.sequence());
            ChecksummedCheckpointFile.replace(disk, copy, lines);
        }

        @Override
        public Content choose(Optional<Content> file, Content backup) {
            return file.filter(content -> content.sequence() >= backup.sequence())
                    .orElse(backup);
        }
    }
}
