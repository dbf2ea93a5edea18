package io.millrace.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Reads and writes checkpoint files in Kafka's format: the version, the number of entries, and one entry a
/// line, its fields separated by spaces.
///
/// ```
/// 0
/// 2
/// orders 0 4711
/// orders 1 815
/// ```
public final class CheckpointFile {

    private static final String VERSION = "0";

    private CheckpointFile() {}

    /// The fields of each entry.
    ///
    /// @throws java.nio.file.NoSuchFileException when there is no file
    /// @throws IOException when the file is malformed
    public static List<String[]> read(Disk disk, Path path, int fieldCount) throws IOException {
        var lines = AtomicTextFile.readLines(disk, path);
        if (lines.size() < 2 || !lines.getFirst().equals(VERSION)) {
            throw new IOException(path + " does not begin with version " + VERSION);
        }
        if (!lines.get(1).equals(Integer.toString(lines.size() - 2))) {
            throw new IOException(
                    "%s has %d entries, but its header says %s".formatted(path, lines.size() - 2, lines.get(1)));
        }
        var entries = new ArrayList<String[]>();
        for (var line : lines.subList(2, lines.size())) {
            var fields = line.split(" ", -1);
            if (fields.length != fieldCount) throw new IOException("%s: malformed line '%s'".formatted(path, line));
            entries.add(fields);
        }
        return entries;
    }

    public static void write(Disk disk, Path path, Collection<String> lines) throws IOException {
        AtomicTextFile.replace(disk, path, format(lines));
    }

    /// The text of a checkpoint file with these entries.
    static String format(Collection<String> lines) {
        var text = new StringBuilder(VERSION + "\n" + lines.size() + "\n");
        for (var line : lines) text.append(line).append('\n');
        return text.toString();
    }

    /// Parses an offset, epoch or other number.
    ///
    /// @throws IOException when it is not a number, or negative
    public static long parseNumber(Path path, String field) throws IOException {
        try {
            long number = Long.parseLong(field);
            if (number >= 0) return number;
        } catch (NumberFormatException e) {
            throw new IOException("%s: '%s' is not a number".formatted(path, field), e);
        }
        throw new IOException("%s: '%s' is negative".formatted(path, field));
    }
}
