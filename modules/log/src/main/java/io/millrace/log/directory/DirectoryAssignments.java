package io.millrace.log.directory;

import io.millrace.disk.CheckpointFile;
import io.millrace.disk.Disk;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Which log directory each partition of this node is in, as far as that is not the main one. The file
/// `directory-assignments` in the main directory has it, so it is known even if a directory is missing.
///
/// Invariant: an assignment is on the disk before the partition has a directory there. So a partition without an
/// assignment is in the main directory, or new.
///
/// The [AssignmentsFile] has these lines:
///
/// ```
/// directory <directory id> <mount depth> <path, URL-encoded>
/// replica <topic id> <partition> <directory id>
/// lost <topic id> <partition> <directory id>
/// target <topic id> <partition> <directory id>
/// replaced <topic id> <partition> <directory id>
/// last-complete <topic id> <partition> <partition epoch>
/// ```
///
/// The mount depth is the number of names in the path of the mount point, so it is 0 on the file system of `/`. Older
/// releases write 0.
///
/// `target` is the directory that a partition is being moved to, where its copy is not valid yet. `replaced` is one
/// whose copy may be deleted, because another one has replaced it. `last-complete` says that the
/// partition lost its last complete replica in that epoch, when the directory of this node was missing.
///
/// Thread-safe.
final class DirectoryAssignments {

    static final String FILE = "directory-assignments";

    static final String DIRECTORY = "directory";
    static final String LAST_COMPLETE = "last-complete";
    private static final String REPLICA = "replica";
    private static final String LOST = "lost";
    private static final String TARGET = "target";
    private static final String REPLACED = "replaced";

    /// The assignment of one partition.
    ///
    /// @param directoryId the id of a log directory
    /// @param isLost      whether the directory was missing, and the controller knows that this node does not have
    ///                    the records any more
    record Assignment(Uuid directoryId, boolean isLost) {}

    /// A change that is not on the disk yet. Guarded by `writeLock`, except for the change itself.
    private static final class Commit {
        final Consumer<DirectoryAssignments> change;
        boolean isDone;

        @Nullable
        IOException failure;

        Commit(Consumer<DirectoryAssignments> change) {
            this.change = change;
        }
    }

    /// Guarded by `writeLock`.
    private final AssignmentsFile file;

    /// Guarded by this object's lock, as the other fields without a comment.
    private final Map<PartitionId, Assignment> assignments = new LinkedHashMap<>();

    /// The directories that partitions are being moved to.
    private final Map<PartitionId, Uuid> targets = new LinkedHashMap<>();

    /// The directories that may still have an old copy of a partition.
    private final Map<PartitionId, Set<Uuid>> replaced = new LinkedHashMap<>();

    /// The epochs in which partitions lost their last complete replica, the one of this node.
    private final Map<PartitionId, Integer> lastComplete = new LinkedHashMap<>();

    private final DirectoryLocations locations;

    /// What the next write has to contain, too.
    private final List<Commit> commits = new ArrayList<>();

    private long version;

    /// Held during a write. A thread that waits for it often finds that the previous write had its changes, too.
    private final Object writeLock = new Object();

    /// Guarded by `writeLock`.
    private long writtenVersion;

    private DirectoryAssignments(AssignmentsFile file, DirectoryLocations locations) {
        this.file = file;
        this.locations = locations;
    }

    /// Without any assignment, whatever is on the disk.
    static DirectoryAssignments empty(Disk disk, Path mainDir) {
        return new DirectoryAssignments(new AssignmentsFile(disk, mainDir.resolve(FILE)), new DirectoryLocations());
    }

    /// Reads the file in the main log directory, if there is one.
    ///
    /// @throws IOException also when it and its backup are corrupt: then nothing says which directory has the valid
    ///                     copy of a partition
    static DirectoryAssignments read(Disk disk, Path mainDir) throws IOException {
        var read = empty(disk, mainDir);
        for (var fields : read.file.read()) read.add(fields);
        return read;
    }

    private void add(String[] fields) throws IOException {
        try {
            var id = Uuid.fromString(fields[1]);
            int number = Math.toIntExact(CheckpointFile.parseNumber(file.path(), fields[2]));
            switch (fields[0]) {
                case DIRECTORY -> locations.read(id, number, fields[3]);
                case TARGET -> targets.put(new PartitionId(id, number), Uuid.fromString(fields[3]));
                case REPLACED -> addReplaced(new PartitionId(id, number), Uuid.fromString(fields[3]));
                case LAST_COMPLETE ->
                    lastComplete.put(
                            new PartitionId(id, number),
                            Math.toIntExact(CheckpointFile.parseNumber(file.path(), fields[3])));
                case REPLICA, LOST ->
                    assignments.put(
                            new PartitionId(id, number),
                            new Assignment(Uuid.fromString(fields[3]), fields[0].equals(LOST)));
                default -> throw new IOException("%s: unknown entry '%s'".formatted(file.path(), fields[0]));
            }
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IOException("%s: malformed entry '%s'".formatted(file.path(), String.join(" ", fields)), e);
        }
    }

    /// The assignment of a partition; null if it is in the main directory, or new.
    synchronized @Nullable Assignment find(PartitionId partition) {
        return assignments.get(partition);
    }

    synchronized boolean isEmpty() {
        return assignments.isEmpty() && targets.isEmpty();
    }

    /// The directory that a partition is being moved to, or null.
    synchronized @Nullable Uuid target(PartitionId partition) {
        return targets.get(partition);
    }

    /// Records that a partition is to move; null if it is not. Takes effect with [#write].
    synchronized void setTarget(PartitionId partition, @Nullable Uuid directoryId) {
        var before = directoryId == null ? targets.remove(partition) : targets.put(partition, directoryId);
        if (!Objects.equals(before, directoryId)) version++;
    }

    /// Records the epoch in which a partition lost its last complete replica, the one of this node; null if that
    /// does not matter any more. Takes effect with [#write].
    synchronized void setLastComplete(PartitionId partition, @Nullable Integer epoch) {
        var before = epoch == null ? lastComplete.remove(partition) : lastComplete.put(partition, epoch);
        if (!Objects.equals(before, epoch)) version++;
    }

    /// A copy of what [#setLastComplete] has recorded.
    synchronized Map<PartitionId, Integer> lastComplete() {
        return new LinkedHashMap<>(lastComplete);
    }

    /// Records that another copy replaces the one in this directory. Takes effect with [#write].
    synchronized void addReplaced(PartitionId partition, Uuid directoryId) {
        if (replaced.computeIfAbsent(partition, _ -> new LinkedHashSet<>()).add(directoryId)) version++;
    }

    /// This directory has no old copy of the partition any more. Takes effect with [#write].
    synchronized void removeReplaced(PartitionId partition, Uuid directoryId) {
        var directories = replaced.get(partition);
        if (directories == null || !directories.remove(directoryId)) return;
        if (directories.isEmpty()) replaced.remove(partition);
        version++;
    }

    synchronized boolean wasReplaced(PartitionId partition, Uuid directoryId) {
        return replaced.getOrDefault(partition, Set.of()).contains(directoryId);
    }

    /// All assignments, as a copy.
    synchronized Map<PartitionId, Assignment> all() {
        return new LinkedHashMap<>(assignments);
    }

    /// The directories that partitions are or were assigned to.
    DirectoryLocations locations() {
        return locations;
    }

    /// The partitions that are assigned to earlier directories at the path of this one.
    synchronized List<PartitionId> ofEarlierDirectories(Uuid directoryId) {
        var earlier = locations.earlierThan(directoryId);
        if (earlier.isEmpty()) return List.of();
        return assignments.entrySet().stream()
                .filter(entry -> earlier.contains(entry.getValue().directoryId()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Assigns a partition to a directory. Takes effect with [#write].
    synchronized void assign(PartitionId partition, Assignment assignment) {
        if (!assignment.equals(assignments.put(partition, assignment))) version++;
    }

    /// The partition is in the main directory, or deleted. Takes effect with [#write]; until then, the earlier
    /// assignment does no harm to a deleted partition.
    synchronized void remove(PartitionId partition) {
        if (assignments.remove(partition) != null) version++;
    }

    /// The partition was deleted in a directory: removes it, unless it is assigned to another one.
    synchronized void removeFrom(Uuid directoryId, PartitionId partition) {
        removeReplaced(partition, directoryId);
        var assignment = assignments.get(partition);
        if (assignment != null && assignment.directoryId().equals(directoryId)) remove(partition);
    }

    /// Removes all that is known about the partitions of deleted topics. Takes effect with [#write].
    synchronized void removeTopics(Predicate<Uuid> isDeleted) {
        boolean isChanged = false;
        for (var partitions : List.of(assignments.keySet(), targets.keySet(), replaced.keySet(), lastComplete.keySet()))
            isChanged |= partitions.removeIf(partition -> isDeleted.test(partition.topicId()));
        if (isChanged) version++;
    }

    /// Changes what is recorded about a partition. Nobody sees the change before it is on the disk, and if it cannot
    /// be written, nothing has changed. Blocks.
    ///
    /// @param change changes what it is given: first copies, then these assignments
    void commit(PartitionId partition, Consumer<DirectoryAssignments> change) throws IOException {
        if (!isChangedBy(partition, change)) {
            write();
            return;
        }
        var commit = new Commit(change);
        synchronized (this) {
            commits.add(commit);
        }
        synchronized (writeLock) {
            if (!commit.isDone) writeCommits();
            var failure = commit.failure;
            if (failure != null) throw failure;
        }
    }

    /// Tries the change on a copy that has only this partition.
    private boolean isChangedBy(PartitionId partition, Consumer<DirectoryAssignments> change) {
        var copy = new DirectoryAssignments(file, locations);
        synchronized (this) {
            copy.addPartition(partition, this);
        }
        change.accept(copy);
        return copy.version > 0;
    }

    /// Writes a copy with all pending commits, and makes them valid after that. Called with `writeLock`.
    private void writeCommits() {
        var next = new DirectoryAssignments(file, locations);
        List<Commit> written;
        long copiedVersion;
        synchronized (this) {
            written = List.copyOf(commits);
            commits.clear();
            copiedVersion = currentVersion();
            for (var partitions :
                    List.of(assignments.keySet(), targets.keySet(), replaced.keySet(), lastComplete.keySet()))
                partitions.forEach(partition -> next.addPartition(partition, this));
        }
        written.forEach(commit -> commit.change.accept(next));
        try {
            next.writeFile();
            synchronized (this) {
                boolean isComplete = currentVersion() == copiedVersion;
                written.forEach(commit -> commit.change.accept(this));
                if (isComplete) writtenVersion = currentVersion();
            }
        } catch (IOException e) {
            written.forEach(commit -> commit.failure = e);
            // the file may have the changes nevertheless: it has to be written again
            synchronized (this) {
                version++;
            }
        }
        written.forEach(commit -> commit.isDone = true);
    }

    /// Copies all that `source` knows about a partition.
    private void addPartition(PartitionId partition, DirectoryAssignments source) {
        var assignment = source.assignments.get(partition);
        if (assignment != null) assignments.put(partition, assignment);
        var target = source.targets.get(partition);
        if (target != null) targets.put(partition, target);
        var directories = source.replaced.get(partition);
        if (directories != null) replaced.put(partition, new LinkedHashSet<>(directories));
        var epoch = source.lastComplete.get(partition);
        if (epoch != null) lastComplete.put(partition, epoch);
    }

    /// Waits until all changes so far are on the disk. Blocks.
    void write() throws IOException {
        long required = currentVersion();
        synchronized (writeLock) {
            if (writtenVersion < required) writtenVersion = writeFile();
        }
    }

    /// @return the version of the content
    private long writeFile() throws IOException {
        var lines = new ArrayList<String>();
        long version = format(lines);
        file.write(lines);
        return version;
    }

    private synchronized long currentVersion() {
        return version + locations.version();
    }

    /// Adds the lines of the file.
    ///
    /// @return the version of their content
    private synchronized long format(List<String> lines) {
        locations.format(lines);
        assignments.forEach((partition, assignment) -> lines.add(line(
                assignment.isLost() ? LOST : REPLICA,
                partition.topicId(),
                partition.index(),
                assignment.directoryId().toString())));
        targets.forEach((partition, directoryId) ->
                lines.add(line(TARGET, partition.topicId(), partition.index(), directoryId.toString())));
        lastComplete.forEach((partition, epoch) ->
                lines.add(line(LAST_COMPLETE, partition.topicId(), partition.index(), epoch.toString())));
        replaced.forEach((partition, directories) -> directories.forEach(directoryId ->
                lines.add(line(REPLACED, partition.topicId(), partition.index(), directoryId.toString()))));
        return currentVersion();
    }

    static String line(String kind, Uuid id, int number, String value) {
        return String.join(" ", kind, id.toString(), Integer.toString(number), value);
    }
}
