package io.millrace.cli.logs;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Reads a partition's offsets from the checkpoint files in the broker's data directory.
final class CheckpointedOffsets {

    private static final String START_OFFSETS_FILE = "log-start-offset-checkpoint";
    private static final String DURABLE_OFFSETS_FILE = "durable-offset-checkpoint";
    private static final String RECOVERY_POINTS_FILE = "recovery-point-offset-checkpoint";

    private CheckpointedOffsets() {}

    /// The log start offset. Records before it are deleted, though segments may still contain some of them. 0 if
    /// there is no checkpoint.
    static long startOffset(Path partition) throws IOException {
        return read(partition, START_OFFSETS_FILE);
    }

    /// Records before this offset were reported as durable. A broker quarantines damage before it, and truncates
    /// incomplete batches after it. 0 if there is no checkpoint.
    static long durableEnd(Path partition) throws IOException {
        return Math.max(read(partition, DURABLE_OFFSETS_FILE), read(partition, RECOVERY_POINTS_FILE));
    }

    private static long read(Path partition, String file) throws IOException {
        var directory = partition.toAbsolutePath().normalize();
        var data = directory.getParent();
        if (data == null) return 0;
        var name = directory.getFileName().toString();
        try {
            for (var fields : CheckpointFile.read(data.resolve(file), 3)) {
                if (name.equals(fields.get(0) + "-" + fields.get(1))) return Math.max(0, Long.parseLong(fields.get(2)));
            }
        } catch (NoSuchFileException | CharacterCodingException | IllegalArgumentException _) {
            // Treated as missing, as the broker does.
        }
        return 0;
    }
}
