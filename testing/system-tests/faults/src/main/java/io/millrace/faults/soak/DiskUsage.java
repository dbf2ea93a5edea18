package io.millrace.faults.soak;

import java.nio.file.Path;
import java.util.Arrays;

/// The size of a directory whose files come and go while they are counted.
final class DiskUsage {

    private DiskUsage() {}

    static double megabytes(Path path) {
        var children = path.toFile().listFiles();
        if (children == null) return path.toFile().length() / 1e6;
        return Arrays.stream(children)
                .mapToDouble(child -> megabytes(child.toPath()))
                .sum();
    }
}
