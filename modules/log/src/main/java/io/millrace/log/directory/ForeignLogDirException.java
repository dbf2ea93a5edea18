package io.millrace.log.directory;

import java.io.IOException;

/// A log directory belongs to another node or cluster, is in use by another process, or has partitions of unknown
/// origin. Its disk works, so this is an error in the settings.
public final class ForeignLogDirException extends IOException {

    private static final long serialVersionUID = 1;

    ForeignLogDirException(String message) {
        super(message);
    }
}
