package io.millrace.cli.logs;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// Reads a partition's offsets from the checkpoint files in the broker's data directory.
final class CheckpointedOffsets {

    private static final String START_OFFSETS_FILE = "log-start-offset-checkpoint";
    private static final String DURABLE_OFFSETS_FILE = "durable-offset-checkpoint";
    private static final String RECOVERY_POINTS_FILE = "recovery-point-offset-checkpoint";

    private static final String DORMANT_OFFSETS_FILE = "dormant-offset-checkpoint";

    /// Which field of a line in [#DORMANT_OFFSETS_FILE] stands for each of the other files.
    private static final Map<String, Integer> DORMANT_FIELDS =
            Map.of(START_OFFSETS_FILE, 2, DURABLE_OFFSETS_FILE, 3, RECOVERY_POINTS_FILE, 5);

    /// The topic and the partition with which a line begins.
    private static final Pattern ENTRY = Pattern.compile("([\\w.-]+) (\\d+) ");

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

    /// Whether the checkpoints of a data directory say that one of these partitions has had records, or are too
    /// damaged to tell.
    static boolean mayHaveRecords(Path data, Predicate<String> partitions) throws IOException {
        for (var file : List.of(data.resolve(DURABLE_OFFSETS_FILE), data.resolve(RECOVERY_POINTS_FILE))) {
            if (Files.notExists(file)) continue;
            try {
                for (var fields : CheckpointFile.read(file, 3))
                    if (partitions.test(fields.get(0) + "-" + fields.get(1)) && Long.parseLong(fields.get(2)) > 0)
                        return true;
            } catch (CharacterCodingException | IllegalArgumentException _) {
                return true;
            }
        }
        var dormant = data.resolve(DORMANT_OFFSETS_FILE);
        if (Files.notExists(dormant)) return false;
        for (var line : Files.readAllLines(dormant, StandardCharsets.ISO_8859_1)) {
            var entry = ENTRY.matcher(line);
            if (!entry.lookingAt()) continue;
            var name = entry.group(1) + "-" + entry.group(2);
            if (partitions.test(name) && durableEnd(data.resolve(name)) > 0) return true;
        }
        return false;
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
        return readDormant(data.resolve(DORMANT_OFFSETS_FILE), name, Objects.requireNonNull(DORMANT_FIELDS.get(file)));
    }

    /// The last intact line of a partition counts. If it has no offsets, the partition was deleted.
    private static long readDormant(Path file, String name, int field) throws IOException {
        if (Files.notExists(file)) return 0;
        var prefix = name.replaceFirst("-(\\d+)$", " $1 ");
        try (var lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.startsWith(prefix) && isIntact(line))
                    .reduce((_, later) -> later)
                    .map(line -> line.split(" ", -1))
                    .filter(fields -> fields.length > field + 1)
                    .map(fields -> Math.max(0, Long.parseLong(fields[field])))
                    .orElse(0L);
        }
    }

    private static boolean isIntact(String line) {
        int end = line.lastIndexOf(' ');
        var checksum = new CRC32C();
        checksum.update(line.getBytes(StandardCharsets.ISO_8859_1), 0, end);
        return line.substring(end + 1).equals(Long.toHexString(checksum.getValue()));
    }
}
