package io.millrace.log.index;

import io.millrace.disk.TransientDiskException;
import java.nio.file.Path;

/// The file of an index was changed or deleted while its log was open. That passes: the log is opened again, which
/// rebuilds the index.
public final class DamagedIndexException extends TransientDiskException {

    private static final long serialVersionUID = 1;

    DamagedIndexException(Path file) {
        super(file + " is missing or corrupt");
    }
}
