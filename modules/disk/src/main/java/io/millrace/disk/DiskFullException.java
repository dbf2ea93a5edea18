package io.millrace.disk;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A write failed because the disk is full.
public final class DiskFullException extends TransientDiskException {

    private static final long serialVersionUID = 1;

    /// The system's messages for a lack of space: ENOSPC, EDQUOT.
    static final List<String> MESSAGES = List.of("No space left on device", "Disk quota exceeded");

    public DiskFullException(String message, IOException cause) {
        super(message, cause);
    }

    public DiskFullException(String message) {
        super(message);
    }

    /// Whether a full disk has caused `failure`. Code that does not use [Disk], such as libraries, only passes on
    /// the message of the system.
    public static boolean isCauseOf(Throwable failure) {
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            var message = String.valueOf(cause.getMessage());
            if (cause instanceof DiskFullException || MESSAGES.stream().anyMatch(message::contains)) return true;
        }
        return false;
    }
}
