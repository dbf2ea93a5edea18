package io.millrace.log.directory;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A log directory is missing or has failed, and cannot be used before the node is restarted. The message says what
/// to do first.
public final class OfflineLogDirException extends IOException {

    private static final long serialVersionUID = 1;

    OfflineLogDirException(String message, @Nullable IOException cause) {
        super(message, cause);
    }
}
