package io.millrace.cli.logs;

import java.nio.file.Path;

/// A problem found by `log verify`.
///
/// @param position in bytes from the start of the file; -1 for the whole file
record Finding(Severity severity, Path file, long position, String message) {

    static Finding error(Path file, long position, String message) {
        return new Finding(Severity.ERROR, file, position, message);
    }

    static Finding warning(Path file, long position, String message) {
        return new Finding(Severity.WARNING, file, position, message);
    }
}
