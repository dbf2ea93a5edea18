package io.millrace.acceptance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/// Creates, searches and deletes temporary directories.
final class TempDirectories {

    private TempDirectories() {}

    static Path createTemporary(String prefix) {
        try {
            var directory = Files.createTempDirectory("millrace-" + prefix + "-");
            ExitCleanup.register(directory);
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void delete(Path directory) {
        ExitCleanup.unregister(directory);
        try (var files = Files.walk(directory)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (NoSuchFileException alreadyGone) {
            // as wanted
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void copy(Path from, Path to) {
        try (var cp = ChildProcess.start("cp", from, List.of("cp", "-a", ".", to.toString()))) {
            cp.awaitSuccess();
        }
    }

    /// All files and directories below `directory` whose names have this ending, sorted.
    static List<Path> find(Path directory, String ending) {
        try (var files = Files.walk(directory)) {
            return files.filter(file -> file.getFileName().toString().endsWith(ending))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
