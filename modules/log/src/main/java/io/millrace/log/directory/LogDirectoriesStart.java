package io.millrace.log.directory;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFullException;
import io.millrace.log.directory.DirectoryAssignments.Assignment;
import io.millrace.logdir.PartitionName;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the log directories of a node at its start, and updates which partitions are in them: a directory may be
/// new, or missing, or have returned. Used by the thread that starts the node.
final class LogDirectoriesStart {

    private static final Logger LOG = LoggerFactory.getLogger(LogDirectoriesStart.class);

    private final OpenLogDirectories directories;

    /// See [LogDirectories#unavailable].
    private final Map<Path, String> unavailable;

    private final DirectoryAssignments assignments;

    /// The directories that this node uses for the first time.
    private final List<LogDirectory> newDirectories = new ArrayList<>();

    private LogDirectoriesStart(
            List<LogDirectory> opened, Map<Path, String> unavailable, DirectoryAssignments assignments) {
        this.directories = new OpenLogDirectories(opened);
        this.unavailable = unavailable;
        this.assignments = assignments;
    }

    /// See [LogDirectories#open].
    static LogDirectories open(List<Path> dirs, NodeIdentity identity, Function<Path, LogDirDependencies> dependencies)
            throws IOException {
        var opened = new ArrayList<LogDirectory>();
        var unavailable = new LinkedHashMap<Path, String>();
        try {
            var mainDir = dirs.getFirst();
            opened.add(LogDirectory.open(mainDir, identity, dependencies.apply(mainDir)));
            var assignments = DirectoryAssignments.read(opened.getFirst().disk(), mainDir);
            for (var dir : dirs.subList(1, dirs.size())) {
                try {
                    opened.add(openMounted(dir, identity, dependencies.apply(dir), assignments));
                } catch (ForeignLogDirException e) {
                    throw e;
                } catch (IOException e) {
                    if (!assignments.locations().isKnown(dir)) throw e;
                    var message = describe(dir, e);
                    LOG.error("{} Until then, its partitions are offline", message, e);
                    unavailable.put(dir, message);
                }
            }
            var start = new LogDirectoriesStart(opened, unavailable, assignments);
            start.updateAssignments();
            return new LogDirectories(start.directories, unavailable, assignments, start.newDirectories);
        } catch (IOException e) {
            opened.reversed().forEach(LogDirectory::close);
            throw e;
        }
    }

    /// Why a directory could not be opened, and what to do.
    private static String describe(Path dir, IOException failure) {
        var remedy = failure instanceof DiskFullException ? "Free some space on its disk" : "Repair it";
        return "%s could not be opened: %s. %s, then restart the node.".formatted(dir, failure.getMessage(), remedy);
    }

    /// Opens a log directory, unless its disk is not mounted: then there is an empty directory, or none, and what
    /// is written there would be hidden as soon as the disk returns. A new disk in the same place is used.
    private static LogDirectory openMounted(
            Path dir, NodeIdentity identity, LogDirDependencies dependencies, DirectoryAssignments assignments)
            throws IOException {
        try {
            var disk = dependencies.disk();
            int expectedDepth = assignments.locations().mountDepth(dir);
            if (mountDepth(dir, disk) < expectedDepth
                    && LogDirectory.identity(dir, disk).isEmpty())
                throw new IOException(
                        "its disk is not mounted; if the disk is gone permanently, start the node once without this"
                                + " directory in log.dirs");
        } catch (IOException e) {
            dependencies.fileIoExecutor().close();
            throw e;
        }
        return LogDirectory.open(dir, identity, dependencies);
    }

    private static int mountDepth(Path dir, Disk disk) throws IOException {
        return disk.mountPoint(dir).getNameCount();
    }

    /// Adds the partitions of directories that are new to this node, and those of a directory that was missing and
    /// has returned.
    private void updateAssignments() throws IOException {
        var configured = new ArrayList<>(unavailable.keySet());
        for (var directory : directories.all()) configured.add(directory.dir());
        assignments.locations().forgetOtherMounts(configured);
        if (directories.all().size() > 1 || !assignments.isEmpty()) assignPartitions();
        assignments.write();
    }

    private void assignPartitions() throws IOException {
        for (var directory : directories.all()) {
            var id = directory.directoryId();
            boolean isKnown = assignments.locations().pathOf(id) != null;
            if (directory != directories.main() && !isKnown && !adoptPartitions(directory))
                newDirectories.add(directory);
            assignments.locations().set(id, directory.dir(), mountDepth(directory.dir(), directory.disk()));
        }
        assignments.all().forEach((partition, assignment) -> {
            if (assignment.isLost() && directories.find(assignment.directoryId()) != null)
                assignments.assign(partition, new Assignment(assignment.directoryId(), false));
        });
    }

    /// The list of assignments was lost or is older than the directory, or a directory was copied here together with
    /// its identity. A partition that has a place already keeps it: [RelocatedPartitions] compares the copies.
    ///
    /// @return whether there is any partition
    private boolean adoptPartitions(LogDirectory directory) throws IOException {
        var partitions = directory.storedPartitions();
        for (var stored : partitions) {
            var id = new PartitionId(stored.topicId(), stored.partition());
            var name = new PartitionName(stored.topic(), stored.partition());
            if (assignments.find(id) == null && !directories.main().hasTraceOf(stored.topicId(), name))
                assignments.assign(id, new Assignment(directory.directoryId(), false));
        }
        return !partitions.isEmpty();
    }
}
