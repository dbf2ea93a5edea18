package io.millrace.log.directory;

import io.millrace.log.Log;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The log directories of a node that could be opened, even if one has failed since.
///
/// @param all the main directory first
record OpenLogDirectories(List<LogDirectory> all) {

    OpenLogDirectories {
        all = List.copyOf(all);
    }

    /// The directory with the identity and the metadata of the node.
    LogDirectory main() {
        return all.getFirst();
    }

    @Nullable
    LogDirectory find(Uuid directoryId) {
        for (var directory : all) if (directory.directoryId().equals(directoryId)) return directory;
        return null;
    }

    @Nullable
    LogDirectory find(@Nullable Path dir) {
        for (var directory : all) if (directory.dir().equals(dir)) return directory;
        return null;
    }

    /// The directory of an open log.
    LogDirectory of(Log log) {
        var directory = find(log.logDir());
        if (directory == null) throw new IllegalArgumentException(log + " is in none of the log directories");
        return directory;
    }
}
