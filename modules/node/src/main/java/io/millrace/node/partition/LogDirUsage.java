package io.millrace.node.partition;

import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.LogDirectory;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.LogDirStatus;
import io.millrace.model.PartitionId;
import io.millrace.request.DiskUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Determines the disk usage of the log directories. Blocks for a moment.
public final class LogDirUsage {

    private static final Logger LOG = LoggerFactory.getLogger(LogDirUsage.class);

    /// The number of partitions that a message names.
    private static final int MAX_NAMED = 5;

    private LogDirUsage() {}

    /// The usage of each directory, also of those that could not be opened.
    ///
    /// @param image has the names of the partitions
    public static List<DiskUsage> of(LogDirectories logDirectories, ClusterImage image) {
        var usage = new ArrayList<DiskUsage>();
        for (var directory : logDirectories.all()) usage.add(of(directory, status(logDirectories, directory, image)));
        logDirectories
                .unavailable()
                .forEach((dir, reason) ->
                        usage.add(new DiskUsage(dir, -1, -1, new LogDirStatus(LogDirStatus.State.FAILED, reason))));
        return usage;
    }

    /// Logs which directories may be the mount points of missing disks.
    public static void warnOfMissingDisks(LogDirectories logDirectories, ClusterImage image) {
        for (var directory : logDirectories.all()) {
            var partitions = logDirectories.missingPartitions(directory);
            if (!partitions.isEmpty()) LOG.warn(missingDisk(directory.dir(), partitions, image));
        }
    }

    private static LogDirStatus status(LogDirectories logDirectories, LogDirectory directory, ClusterImage image) {
        var status = directory.status();
        if (!status.isWritable()) return status;
        var partitions = logDirectories.missingPartitions(directory);
        return partitions.isEmpty()
                ? status
                : new LogDirStatus(status.state(), missingDisk(directory.dir(), partitions, image));
    }

    /// @param partitions at least one
    private static String missingDisk(Path dir, List<PartitionId> partitions, ClusterImage image) {
        var names = partitions.stream()
                .limit(MAX_NAMED)
                .map(id -> image.topic(id.topicId())
                                .map(Topic::name)
                                .orElse(id.topicId().toString()) + "-" + id.index())
                .collect(Collectors.joining(", "));
        int others = partitions.size() - MAX_NAMED;
        return "%s was found empty, but had %,d partition%s of this node (%s%s). Is the disk mounted? Mount it and restart the node. If it was replaced: partitions with other replicas are restored, and `millrace topic recover-partition --all` gives up the others."
                .formatted(
                        dir,
                        partitions.size(),
                        partitions.size() == 1 ? "" : "s",
                        names,
                        others > 0 ? " and %,d more".formatted(others) : "");
    }

    private static DiskUsage of(LogDirectory directory, LogDirStatus status) {
        var dir = directory.dir();
        if (status.state() == LogDirStatus.State.FAILED) return new DiskUsage(dir, -1, -1, status);
        try {
            var store = Files.getFileStore(dir);
            return new DiskUsage(dir, store.getTotalSpace(), store.getUsableSpace(), status);
        } catch (IOException e) {
            LOG.warn("the disk usage of {} cannot be determined", dir, e);
            return new DiskUsage(dir, -1, -1, status);
        }
    }
}
