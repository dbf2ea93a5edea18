package io.millrace.cli.logs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Reads a broker's checkpoint files, in Kafka's format: a version, the number of entries, and one line per entry.
final class CheckpointFile {

    private CheckpointFile() {}

    /// The fields of each entry.
    ///
    /// @throws java.nio.file.NoSuchFileException if the file does not exist
    /// @throws IllegalArgumentException if the file is malformed
    static List<List<String>> read(Path file, int fieldsPerLine) throws IOException {
        var lines = Files.readAllLines(file);
        if (lines.size() < 2 || !lines.getFirst().equals("0") || Integer.parseInt(lines.get(1)) != lines.size() - 2) {
            throw new IllegalArgumentException(file + " is not a checkpoint file");
        }
        var entries = new ArrayList<List<String>>();
        for (var line : lines.subList(2, lines.size())) {
            var fields = List.of(line.split(" ", -1));
            if (fields.size() != fieldsPerLine)
                throw new IllegalArgumentException(file + " has a malformed line: " + line);
            entries.add(fields);
        }
        return entries;
    }
}
