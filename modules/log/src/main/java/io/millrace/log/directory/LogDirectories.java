package io.millrace.log.directory;

import io.millrace.log.Log;
import io.millrace.log.directory.DirectoryAssignments.Assignment;
import io.millrace.log.directory.LogRequest.EarlierRecords;
import io.millrace.logdir.LogSummary;
import io.millrace.logdir.PartitionName;
import io.millrace.model.LogDirStatus;
import io.millrace.model.LongestWaits;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The log directories of a node (`log.dirs`), and which partition is in which. Safe to use from any thread.
///
/// The first directory is the main one: it also has the identity and the metadata of the node, which cannot run
/// without it. Each of the others may fail, or be missing at a start, without the rest. Its partitions are offline
/// then. They never begin anew with an empty log while the cluster relies on their records.
public final class LogDirectories implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LogDirectories.class);

    private final OpenLogDirectories directories;

    /// See [#unavailable].
    private final Map<Path, String> unavailable;

    private final DirectoryAssignments assignments;
    private final PartitionCopies copies;
    private final RelocatedPartitions relocated;
    private final DormantLog withoutFiles;

    /// The directories that this node uses for the first time: they had nothing to lose.
    private final List<LogDirectory> newDirectories;

    LogDirectories(
            OpenLogDirectories directories,
            Map<Path, String> unavailable,
            DirectoryAssignments assignments,
            List<LogDirectory> newDirectories) {
        this.directories = directories;
        this.unavailable = unavailable;
        this.newDirectories = List.copyOf(newDirectories);
        this.assignments = assignments;
        this.withoutFiles = new DormantLog(directories.main(), LogSummary.EMPTY, false);
        this.copies = new PartitionCopies(directories, assignments);
        this.relocated = RelocatedPartitions.in(all().size() == 1 ? List.of() : all(), copies);
        for (var directory : all()) directory.setDeletionListener(partition -> copies.onDeleted(partition, directory));
    }

    /// A node with a single log directory.
    public static LogDirectories of(LogDirectory only) {
        var assignments = DirectoryAssignments.empty(only.disk(), only.dir());
        return new LogDirectories(new OpenLogDirectories(List.of(only)), Map.of(), assignments, List.of());
    }

    /// Opens all log directories of a node. One that this node has used before may fail; then its partitions are
    /// offline.
    ///
    /// @param dirs         the main directory first; all different
    /// @param dependencies creates those of one directory, which owns them from then on
    /// @throws IOException when the main directory cannot be used, or when another one belongs to another node or
    ///                     cannot be used the first time
    public static LogDirectories open(
            List<Path> dirs, NodeIdentity identity, Function<Path, LogDirDependencies> dependencies)
            throws IOException {
        return LogDirectoriesStart.open(dirs, identity, dependencies);
    }

    /// The directory with the identity and the metadata of the node.
    public LogDirectory main() {
        return directories.main();
    }

    /// The directories that are open, even if one has failed since; the main directory first.
    public List<LogDirectory> all() {
        return directories.all();
    }

    /// Which copy of a partition is valid if several directories have one, and moves between them.
    public PartitionCopies copies() {
        return copies;
    }

    /// The configured directories that could not be opened. The text says why, and what to do.
    public Map<Path, String> unavailable() {
        return unavailable;
    }

    /// The directory of an open log.
    public LogDirectory of(Log log) {
        return directories.of(log);
    }

    /// Whether the node continues to run if the directory of this log fails.
    public boolean canDoWithout(Log log) {
        return of(log) != main();
    }

    /// What decides where a log may be.
    ///
    /// @param hasLeader     whether the partition has a leader. Without one, a lost log does not begin anew: its
    ///                      directory may return
    /// @param mayBeAnywhere whether a new log may be in another directory than the main one: not while older
    ///                      releases, which have only that one, may use the data
    /// @param isOnlyReplica whether no other node could restore what an older copy of the log lacks
    public record Placement(boolean hasLeader, boolean mayBeAnywhere, boolean isOnlyReplica) {}

    /// Opens and recovers the log of a partition in its directory, or creates it in the one with the most free
    /// space. Otherwise like [LogDirectory#openLog].
    public void openLog(LogRequest request, Placement placement, Consumer<LogOpenResult> whenDone) {
        if (all().size() == 1 && assignments.isEmpty()) {
            main().openLog(request, whenDone);
            return;
        }
        Consumer<IOException> onFailure = failure ->
                LogOpener.runOnLoop(request.loop(), () -> whenDone.accept(new LogOpenResult.Failed(failure)));
        try {
            main().runOnFileThread(() -> {
                try {
                    openAssigned(request, placement, whenDone);
                } catch (IOException e) {
                    onFailure.accept(e);
                }
            });
        } catch (RejectedExecutionException e) {
            onFailure.accept(new IOException("the log directory is closed, or its task queue is full", e));
        }
    }

    /// What is known of a log without opening it; null if it has to be opened. Blocks.
    public @Nullable DormantLog findDormant(Uuid topicId, PartitionName name) {
        var id = new PartitionId(topicId, name.partition());
        var assignment = assignments.find(id);
        if (assignments.target(id) != null || (assignment != null && assignment.isLost())) return null;
        var holders = all().stream()
                .filter(directory -> !directory.dormantLogs().isUnknown(topicId, name))
                .toList();
        if (holders.isEmpty()) return assignment == null ? withoutFiles : null;
        var assigned = assignment == null ? main() : directories.find(assignment.directoryId());
        if (assigned == null || !holders.equals(List.of(assigned))) return null;
        var summary = assigned.dormantLogs().find(topicId, name);
        return summary == null ? null : new DormantLog(assigned, summary, true);
    }

    private void openAssigned(LogRequest request, Placement placement, Consumer<LogOpenResult> whenDone)
            throws IOException {
        var id = new PartitionId(request.topicId(), request.name().partition());
        var assignment = assignments.find(id);
        var assigned = assignment == null ? null : directories.find(assignment.directoryId());
        if (assignment != null && assigned == null && !(assignment.isLost() && placement.hasLeader()))
            throw missing(assignments.locations().describe(assignment.directoryId()));
        var expected = assignment == null ? main() : assigned;
        var relocatedTo = relocated.find(id.topicId(), request.name(), expected, placement.isOnlyReplica());
        boolean isInMain = assignment == null
                && (request.earlier() == EarlierRecords.EXPECTED || main().hasTraceOf(id.topicId(), request.name()));
        if (relocatedTo != null && expected != null)
            RelocatedPartitions.moveOffsets(request, expected.checkpoints(), relocatedTo.checkpoints());
        if (relocatedTo != null) assigned = relocatedTo;
        else if (isInMain) assigned = main();
        if (assigned != null) {
            openIn(assigned, id, request, whenDone);
        } else {
            boolean isNew = assignment == null;
            var target = placement.mayBeAnywhere() ? mostSpacious(isNew) : main();
            openIn(target, id, request.asNew(), whenDone);
        }
    }

    private OfflineLogDirException missing(Path dir) {
        var failure = unavailable.get(dir);
        if (failure != null) return new OfflineLogDirException(failure, null);
        var message = find(dir) == null
                ? "%s is not in log.dirs. Add it, then restart the node."
                : "%s is missing. Mount it, then restart the node.";
        return new OfflineLogDirException(message.formatted(dir), null);
    }

    private void openIn(LogDirectory directory, PartitionId id, LogRequest request, Consumer<LogOpenResult> whenDone) {
        directory.openLog(request, () -> copies.assign(id, directory), whenDone);
    }

    /// The open directory with this path, or null.
    public @Nullable LogDirectory find(Path dir) {
        return directories.find(dir);
    }

    /// The directory for a new log: the one with the most free space for each of its logs. New logs are small, so
    /// the free space alone would send them all to the same disk.
    ///
    /// @param isNew whether this node never had the partition. Then it avoids a directory that may be the mount
    ///              point of a missing disk, since it would be gone when the disk returns. A lost partition may be
    ///              there: it is copied from its leader.
    private LogDirectory mostSpacious(boolean isNew) {
        return all().stream()
                .filter(directory -> directory.status().state() != LogDirStatus.State.FAILED)
                .filter(directory -> !isNew || missingPartitions(directory).isEmpty())
                .max(Comparator.comparingLong(directory -> directory.space().spareBytes() / (directory.logCount() + 1)))
                .orElse(main());
    }

    /// The partitions of this node that were in an earlier directory at the same path, and are in no other one
    /// yet. Either the disk was replaced, or it is not mounted and this directory is its mount point.
    public List<PartitionId> missingPartitions(LogDirectory directory) {
        return assignments.ofEarlierDirectories(directory.directoryId());
    }

    /// See [LogDirectory#runBlocking].
    public void runBlocking(
            Log log, LogDirectory.BlockingOperation operation, Executor loop, Consumer<LogOpenResult> whenDone) {
        of(log).runBlocking(log, operation, loop, whenDone);
    }

    /// Runs `blocking` on a file thread of the node; see [LogDirectory#runOnFileThread].
    public void runOnFileThread(Runnable blocking) {
        main().runOnFileThread(blocking);
    }

    /// Lets the deletion of a closed log set its segments aside; see [StrayDirectories#markConflictSoon].
    public void markConflictSoon(PartitionId id, String topic) {
        var directory = assignedDirectory(id);
        if (directory != null) directory.strays().markConflictSoon(new PartitionName(topic, id.index()));
    }

    /// The checkpointed high watermark of a closed log; 0 if there is none.
    public long highWatermark(PartitionId id, String topic) {
        var directory = assignedDirectory(id);
        return directory == null ? 0 : directory.checkpoints().highWatermark(new PartitionName(topic, id.index()));
    }

    /// Null if it is missing.
    private @Nullable LogDirectory assignedDirectory(PartitionId id) {
        var assignment = assignments.find(id);
        return assignment == null ? main() : directories.find(assignment.directoryId());
    }

    /// Deletes a partition, see [LogDirectory#delete].
    public void delete(PartitionId id, String topic) {
        delete(id, topic, LogDeletion.DEFAULT_DELAY_MS);
    }

    /// @param delayMs the `file.delete.delay.ms` of a log that is not open
    public void delete(PartitionId id, String topic, long delayMs) {
        var target = copies.moveTarget(id);
        if (target != null) copies.delete(id, topic, target);
        var directory = assignedDirectory(id);
        if (directory != null) directory.delete(id.topicId(), new PartitionName(topic, id.index()), delayMs);
        else assignments.remove(id);
    }

    /// The partitions whose directory is gone: it is not configured any more, or another one is in its place.
    /// They do not begin anew before [#onLossReported]. A configured directory that cannot be read is not gone,
    /// since it may be read again after the next start.
    public List<PartitionId> lostPartitions() {
        var lost = new ArrayList<PartitionId>();
        assignments.all().forEach((partition, assignment) -> {
            if (!assignment.isLost() && isGone(assignment.directoryId())) lost.add(partition);
        });
        return lost;
    }

    private boolean isGone(Uuid directoryId) {
        var path = assignments.locations().pathOf(directoryId);
        return directories.find(directoryId) == null && (path == null || !unavailable.containsKey(path));
    }

    /// The controller knows that this node has lost its copies of these partitions: they are neither in the ISR
    /// nor eligible leaders any more. So they may begin anew as soon as they have a leader. Blocks.
    ///
    /// @param lastComplete the partition epochs in which partitions lost their last complete replica with that
    public void onLossReported(List<PartitionId> partitions, Map<PartitionId, Integer> lastComplete)
            throws IOException {
        lastComplete.forEach(assignments::setLastComplete);
        for (var partition : partitions) {
            var assignment = assignments.find(partition);
            if (assignment != null) assignments.assign(partition, new Assignment(assignment.directoryId(), true));
        }
        assignments.write();
    }

    /// The partitions of returned directories that had no other complete replica when the loss was reported, with
    /// their partition epoch at that time. The controller may let this node lead them again.
    public Map<PartitionId, Integer> returnedPartitions() {
        var returned = assignments.lastComplete();
        returned.keySet().removeIf(partition -> {
            var assignment = assignments.find(partition);
            return assignment == null || assignment.isLost() || directories.find(assignment.directoryId()) == null;
        });
        return returned;
    }

    /// The controller knows that the directories of these partitions are there again. Blocks.
    public void onReturnReported(Collection<PartitionId> partitions) throws IOException {
        for (var partition : partitions) assignments.setLastComplete(partition, null);
        assignments.write();
    }

    /// Whether this node can write, as the cluster has to know it. The failure of a directory concerns only its
    /// own partitions, unless it is the main one, and so does a full disk while others have space: then the status
    /// is writable, but has a reason. A disk that does not respond blocks the event loops.
    public LogDirStatus status() {
        if (main().status().state() == LogDirStatus.State.FAILED) return main().status();
        var usable = all().stream()
                .map(LogDirectory::status)
                .filter(status -> status.state() != LogDirStatus.State.FAILED)
                .toList();
        return usable.stream()
                .filter(status -> status.state() == LogDirStatus.State.STALLED)
                .findFirst()
                .orElseGet(() -> spaceStatus(usable));
    }

    /// Which disk does not respond at this moment; empty if all respond, even if one of them is on probation.
    public Optional<String> stallReason() {
        for (var directory : all()) {
            var status = directory.status();
            if (status.state() == LogDirStatus.State.STALLED
                    && directory.stallDetector().isStalled()) return Optional.of(status.reason());
        }
        return Optional.empty();
    }

    /// The waits for the slowest disk since the last call.
    public LongestWaits pollWaits() {
        return all().stream().map(LogDirectory::pollWaits).reduce(LongestWaits.NONE, LongestWaits::max);
    }

    /// @param usable directories that are writable or full
    private static LogDirStatus spaceStatus(List<LogDirStatus> usable) {
        boolean isAnyWritable = usable.stream().anyMatch(LogDirStatus::isWritable);
        var full = usable.stream().filter(status -> !status.isWritable()).findFirst();
        if (full.isEmpty()) return LogDirStatus.WRITABLE;
        return isAnyWritable
                ? new LogDirStatus(LogDirStatus.State.WRITABLE, full.get().reason())
                : full.get();
    }

    /// Whether everything that the last process wrote is still there; see [LogDirectory#hasLostNothing].
    public boolean hasLostNothing() {
        return all().stream().allMatch(directory -> newDirectories.contains(directory) || directory.hasLostNothing());
    }

    /// See [LogDirectory#onRegistered].
    ///
    /// @throws IOException when the main directory fails
    public void onRegistered() throws IOException {
        main().onRegistered();
        for (var directory : all().subList(1, all().size())) {
            try {
                directory.onRegistered();
            } catch (IOException e) {
                LOG.error("log directory {} has failed, and its partitions are offline", directory.dir(), e);
                directory.fail(e);
            }
        }
    }

    /// Whether all disks have space for new records.
    public boolean hasSpace() {
        return all().stream().allMatch(LogDirectory::hasSpace);
    }

    /// Forgets where the partitions of deleted topics were: their directories may never return. Blocks.
    public void removeAssignments(Predicate<Uuid> isDeleted) throws IOException {
        assignments.removeTopics(isDeleted);
        assignments.write();
    }

    /// Shuts all directories down cleanly, the main one last.
    @Override
    public void close() {
        try {
            // deletions have changed only the memory
            if (main().status().state() != LogDirStatus.State.FAILED) assignments.write();
        } catch (IOException e) {
            LOG.warn("{} has entries of deleted partitions until the next start", DirectoryAssignments.FILE, e);
        }
        all().reversed().forEach(LogDirectory::close);
    }
}
