package io.millrace.disk;

import java.io.IOException;

/// An operation failed for a reason that passes: too many open files, no memory, no space, or files that this
/// process may not access at the moment. Nothing that was written before is affected; only the bytes that were
/// being written may be incomplete. So the log directory stays usable, and the caller tries again later.
///
/// A failed sync is never reported like this, whatever its cause.
public class TransientDiskException extends IOException {

    private static final long serialVersionUID = 1;

    public TransientDiskException(String message, IOException cause) {
        super(message, cause);
    }

    public TransientDiskException(String message) {
        super(message);
    }
}
