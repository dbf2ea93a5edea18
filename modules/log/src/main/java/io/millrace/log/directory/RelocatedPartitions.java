package io.millrace.log.directory;

import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.PartitionName;
import io.millrace.model.InsertionOrdered;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds partition directories that somebody moved to another log directory while the node was down. Safe to use from
/// any thread.
///
/// The names that the log directories had at the start tell which partitions may have been moved, so no other
/// partition needs a disk access.
final class RelocatedPartitions {

    private static final Logger LOG = LoggerFactory.getLogger(RelocatedPartitions.class);

    /// The names of all files and directories in each log directory at the start. Guarded by this object's lock.
    private final Map<LogDirectory, Set<String>> names = new LinkedHashMap<>();

    /// The log directories whose names could not be read yet, for a reason that passes. Guarded by this object's lock.
    private final List<LogDirectory> unread;

    private RelocatedPartitions(List<LogDirectory> unread) {
        this.unread = new ArrayList<>(unread);
    }

    /// For a node with a single log directory.
    static RelocatedPartitions none() {
        return new RelocatedPartitions(List.of());
    }

    /// Reads the names in these directories. Blocks.
    static RelocatedPartitions in(List<LogDirectory> directories) {
        var relocated = new RelocatedPartitions(directories);
        try {
            relocated.readNames();
        } catch (TransientDiskException e) {
            LOG.warn("the log directories are searched for relocated partitions later: {}", e.getMessage());
        }
        return relocated;
    }

    /// Reads the names that are missing. A directory that cannot be read for good is taken offline.
    private synchronized void readNames() throws TransientDiskException {
        while (!unread.isEmpty()) {
            var directory = unread.getFirst();
            try {
                names.put(directory, InsertionOrdered.copyOf(directory.disk().list(directory.dir())));
            } catch (TransientDiskException e) {
                throw e;
            } catch (IOException e) {
                LOG.error("log directory {} has failed, and its partitions are offline", directory.dir(), e);
                directory.fail(e);
            }
            unread.removeFirst();
        }
    }

    private synchronized List<LogDirectory> directoriesWith(PartitionName name) throws TransientDiskException {
        readNames();
        return names.entrySet().stream()
                .filter(entry -> entry.getValue().contains(name.directoryName()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// The log directory that a partition was moved to. Blocks.
    ///
    /// @param expected   where the partition was when it was last used; null if that directory is missing
    /// @param moveTarget has an incomplete copy, if it is not null
    /// @return null if the partition was not moved
    /// @throws IOException also when it is unclear which directory has the valid copy
    @Nullable
    LogDirectory find(
            Uuid topicId, PartitionName name, @Nullable LogDirectory expected, @Nullable LogDirectory moveTarget)
            throws IOException {
        var candidates = directoriesWith(name).stream()
                .filter(directory -> directory != expected && directory != moveTarget)
                .toList();
        if (candidates.isEmpty()) return null;
        var origin = expected != null && expected.hasTraceOf(topicId, name) ? expected : null;
        // without the partition directory, the trace is only the last records, from the write-ahead log
        if (origin != null && origin.disk().isDirectory(origin.dir().resolve(name.directoryName()))) return null;
        var found = new ArrayList<LogDirectory>();
        for (var candidate : candidates) if (candidate.hasTraceOf(topicId, name)) found.add(candidate);
        if (found.isEmpty()) return null;
        if (origin != null)
            throw new IOException(
                    "%s was moved to %s, but its last records are still in %s: stop the node and move it back"
                            .formatted(name, paths(found), origin.dir()));
        if (found.size() > 1)
            throw new IOException(
                    "%s is in %s, and nothing says which copy is valid: stop the node and move the older ones away"
                            .formatted(name, paths(found)));
        LOG.info("{} was moved to {}", name, found.getFirst().dir());
        return found.getFirst();
    }

    private static String paths(List<LogDirectory> directories) {
        return directories.stream().map(directory -> directory.dir().toString()).collect(Collectors.joining(" and "));
    }
}
