package io.millrace.disk;

import io.millrace.model.system.Errno;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A write failed because the disk is full.
public final class DiskFullException extends TransientDiskException {

    private static final long serialVersionUID = 1;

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
            if (cause instanceof DiskFullException) return true;
        }
        return Errno.isNamedIn(failure, Errno.ENOSPC, Errno.EDQUOT);
    }
}
