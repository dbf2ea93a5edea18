package io.millrace.disk;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Finds the descriptors of one test among those of the whole process.
public final class OpenDescriptors {

    private OpenDescriptors() {}

    /// The descriptors of files below `dir`, including deleted files.
    public static List<File> below(Path dir) {
        var held = new ArrayList<File>();
        for (var descriptor : Objects.requireNonNull(new File("/proc/self/fd").listFiles())) {
            try {
                if (Files.readSymbolicLink(descriptor.toPath()).startsWith(dir.toRealPath())) held.add(descriptor);
            } catch (NoSuchFileException _) {
                // closed meanwhile, like that of the listing itself
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return held;
    }
}
