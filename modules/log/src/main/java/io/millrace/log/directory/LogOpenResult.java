package io.millrace.log.directory;

import io.millrace.log.Log;
import java.io.IOException;

/// The result of opening a partition's log.
public sealed interface LogOpenResult {

    /// The log is recovered and ready for use.
    record Ready(Log log) implements LogOpenResult {}

    /// The log cannot be used. Its files were left as they are.
    record Failed(IOException cause) implements LogOpenResult {}
}
