package io.millrace.disk;

import java.io.IOException;

/// A read failed because the disk cannot return these bytes (a bad sector). The rest of the file may still be
/// readable.
public final class BadSectorException extends IOException {

    private static final long serialVersionUID = 1;

    public BadSectorException(String message, IOException cause) {
        super(message, cause);
    }

    public BadSectorException(String message) {
        super(message);
    }
}
