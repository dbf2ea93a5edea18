package io.millrace.log.directory;

import io.millrace.logdir.LogDirContext;
import io.millrace.logdir.commit.PostponedReplay;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings back partition directories that a topic whose name differs only in case has displaced. Any thread.
///
/// On a disk that ignores case, releases up to 0.5 take `orders-0` for a leftover when they open `Orders-0`. They
/// rename it to `Orders-0.ID-stray`, with the id of `orders`. Nothing else joins one topic's name to another's id.
final class DisplacedDirectories {

    private static final Logger LOG = LoggerFactory.getLogger(DisplacedDirectories.class);

    private final LogDirContext logDir;

    /// The exact names of the stray directories at the start, by their names in any case.
    private final Map<String, String> strays = new ConcurrentSkipListMap<>(String.CASE_INSENSITIVE_ORDER);

    /// @param existing the names in the log directory
    DisplacedDirectories(LogDirContext logDir, List<String> existing) {
        this.logDir = logDir;
        for (var name : existing) if (name.endsWith(StrayDirectories.SUFFIX)) strays.put(name, name);
    }

    /// Renames the displaced directory of a partition to `path`, if the partition would otherwise count as lost. A
    /// partition that has begun anew may have used the same offsets again, so there an operator decides. Blocks.
    void restore(LogRequest request, Path path) throws IOException {
        var found = find(request);
        if (found == null) return;
        var name = request.name();
        var stray = logDir.path().resolve(found);
        var disk = logDir.disk();
        if (!disk.exists(stray)) return;
        if (disk.exists(path) || !expectsRecords(request)) {
            LOG.warn(
                    "{} has earlier records of partition {}, which are not served; see \"A disk that ignores case\" in CHANGELOG.md",
                    stray,
                    name);
        } else {
            disk.rename(stray, path);
            disk.syncDirectory(logDir.path());
            LOG.info("partition {}: brought back its directory from {}", name, stray);
        }
        strays.remove(found);
    }

    private boolean expectsRecords(LogRequest request) {
        return request.earlier() != LogRequest.EarlierRecords.UNNEEDED
                && (logDir.checkpoints().contains(request.name())
                        || PostponedReplay.exists(logDir, request.topicId(), request.name()));
    }

    /// Whether [#restore] has something to do.
    boolean contains(LogRequest request) {
        return find(request) != null;
    }

    private @Nullable String find(LogRequest request) {
        if (strays.isEmpty()) return null;
        var ownName = request.name().renamedDirectoryName(request.topicId().toString(), StrayDirectories.SUFFIX);
        var found = strays.get(ownName);
        return ownName.equals(found) ? null : found;
    }
}
