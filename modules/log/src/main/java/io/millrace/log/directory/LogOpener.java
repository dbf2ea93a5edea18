package io.millrace.log.directory;

import io.millrace.disk.TransientDiskException;
import io.millrace.log.IoTask;
import io.millrace.log.Log;
import io.millrace.log.directory.LogRegistry.Claim;
import io.millrace.log.directory.LogRequest.EarlierRecords;
import io.millrace.log.recovery.LogRecovery;
import io.millrace.logdir.GroupCommit;
import io.millrace.logdir.LogDirContext;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.logdir.PartitionMetadataFile;
import io.millrace.logdir.PartitionName;
import io.millrace.logdir.PostponedReplay;
import io.millrace.logdir.WalPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the logs of one log directory on its file threads, and keeps track of the open ones. Any thread.
final class LogOpener {

    private static final Logger LOG = LoggerFactory.getLogger(LogOpener.class);

    private final LogDirContext logDir;
    private final GroupCommit groupCommit;
    private final LogRegistry registry;
    private final StrayDirectories strays;
    private final boolean isPageCacheSuspect;
    private final WakeWaits wakeWaits;

    /// Logs that were closed after a failure and not reopened.
    private final Set<PartitionName> failedLogs = ConcurrentHashMap.newKeySet();

    /// Logs that this process has opened, and so recovered, or has found dormant.
    private final Set<PartitionName> openedLogs = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    /// @param registry           which partition directories are in use
    /// @param isPageCacheSuspect see [RebootDetector#isPageCacheSuspect]
    LogOpener(
            LogDirContext logDir,
            GroupCommit groupCommit,
            LogRegistry registry,
            StrayDirectories strays,
            boolean isPageCacheSuspect) {
        this.logDir = logDir;
        this.groupCommit = groupCommit;
        this.registry = registry;
        this.strays = strays;
        this.wakeWaits = new WakeWaits(logDir.stallDetector());
        this.isPageCacheSuspect = isPageCacheSuspect;
    }

    /// See [LogDirectory#openLog].
    void open(LogRequest request, IoTask beforeOpening, Consumer<LogOpenResult> whenDone) {
        var name = request.name();
        var loop = request.loop();
        Consumer<LogOpenResult> onDone = opened -> runOnLoop(loop, () -> whenDone.accept(opened));
        boolean isFirst = registry.claim(name, request.topicId(), claim -> {
            boolean isWake = wasOpened(name) && !failedLogs.contains(name);
            if (isWake) wakeWaits.onWakeRequested();
            try {
                Runnable opening = () -> {
                    if (!isWake) wakeWaits.onRecoveryStarted();
                    LogOpenResult result;
                    try {
                        result = openClaimed(claim, request, beforeOpening);
                    } finally {
                        if (isWake) wakeWaits.onWakeEnded();
                        else wakeWaits.onRecoveryEnded();
                    }
                    onDone.accept(result);
                };
                logDir.fileIoExecutor().run(() -> submitOpen(name, opening));
            } catch (RejectedExecutionException e) {
                if (isWake) wakeWaits.onWakeEnded();
                registry.release(name, claim);
                onDone.accept(new LogOpenResult.Failed(
                        new IOException("the log directory is closed, or its task queue is full", e)));
            }
        });
        if (!isFirst) onDone.accept(new LogOpenResult.Failed(new IOException("log " + name + " is open already")));
    }

    /// Runs a callback on the loop of a log. On shutdown the loops end before the log directory closes; a
    /// callback for an ended loop is dropped.
    static void runOnLoop(Executor loop, Runnable callback) {
        try {
            loop.execute(callback);
        } catch (RejectedExecutionException e) {
            LOG.debug("a log was opened or truncated, but its event loop has ended", e);
        }
    }

    /// Creating a log mostly waits for the disk, so many are created concurrently.
    private void submitOpen(PartitionName name, Runnable opening) {
        if (logDir.health().failure() != null
                || logDir.disk().isDirectory(logDir.path().resolve(name.directoryName()))) {
            opening.run();
            return;
        }
        try {
            logDir.fileIoExecutor().runBlocking(opening);
        } catch (RejectedExecutionException e) {
            LOG.debug(
                    "log {} is created on this thread: the log directory is being closed, or its task queue is full",
                    name,
                    e);
            opening.run();
        }
    }

    private LogOpenResult openClaimed(Claim claim, LogRequest request, IoTask beforeOpening) {
        var name = request.name();
        if (isClosed) {
            registry.release(name, claim);
            return new LogOpenResult.Failed(new IOException("the log directory is closed"));
        }
        // what a failed disk returns may differ from what was acknowledged
        var diskFailure = logDir.health().failure();
        if (diskFailure != null) {
            registry.release(name, claim);
            return new LogOpenResult.Failed(new OfflineLogDirException(
                    "the disk of %s has failed: %s. Repair it, then restart the node."
                            .formatted(logDir.path(), diskFailure.getMessage()),
                    diskFailure));
        }
        try {
            beforeOpening.run();
            var log = openOrCreate(request, closed -> onLogClosed(closed, name, claim));
            if (groupCommit.hasEntriesOf(new WalPartition(request.topicId(), name)))
                log.lifecycle().onReopened();
            if (claim.complete(log)) {
                failedLogs.remove(name);
                openedLogs.add(name);
                return new LogOpenResult.Ready(log);
            }
            log.lifecycle().closeWithoutFlush();
            return new LogOpenResult.Failed(new IOException(
                    "log " + name + " was deleted, or its log directory closed, while it was being opened"));
        } catch (TransientDiskException e) {
            registry.release(name, claim);
            LOG.debug("log {} cannot be opened now", name, e);
            logDir.diskSpace().onTransientFailure(e);
            return new LogOpenResult.Failed(e);
        } catch (IOException e) {
            registry.release(name, claim);
            LOG.error("log {} could not be opened", name, e);
            return new LogOpenResult.Failed(e);
        } catch (RuntimeException e) {
            registry.release(name, claim);
            LOG.error("opening log {} failed unexpectedly", name, e);
            return new LogOpenResult.Failed(new IOException("opening log " + name + " failed unexpectedly", e));
        }
    }

    WakeWaits wakeWaits() {
        return wakeWaits;
    }

    /// Whether the log was opened by this process, even if it was closed or failed since.
    boolean wasOpened(PartitionName name) {
        return openedLogs.contains(name);
    }

    /// The number of logs, open or dormant.
    int logCount() {
        return openedLogs.size();
    }

    /// A log is on the disk as a whole, without having been opened.
    void onFoundDormant(PartitionName name) {
        openedLogs.add(name);
    }

    /// Ensures that no record of these partitions is replayed from the write-ahead log. They are being deleted, and
    /// their logs are not open. Blocks.
    void deleteFromWal(List<WalPartition> partitions) throws IOException {
        groupCommit.onUnopenedDeleted(partitions);
    }

    /// The partition was deleted: its failure does not matter any more.
    void onPartitionDeleted(PartitionName name) {
        openedLogs.remove(name);
        failedLogs.remove(name);
    }

    /// A deleted log keeps its claim until its directory has been renamed.
    private void onLogClosed(Log log, PartitionName name, Claim claim) {
        if (!log.lifecycle().hasNeverFailed() && !claim.isDeleted()) failedLogs.add(name);
        if (claim.isDeleted()) openedLogs.remove(name);
        else registry.release(name, claim);
    }

    private Log openOrCreate(LogRequest request, Consumer<Log> onClosed) throws IOException {
        var path = logDir.path().resolve(request.name().directoryName());
        var files = List.<String>of();
        if (logDir.disk().exists(path)) files = checkDirectory(request, path);
        else createDirectory(request, path);
        if (!files.contains(LogFileNames.TOPIC_ID_PREFIX + request.topicId()))
            PartitionMetadataFile.backUp(logDir.disk(), path, request.topicId());
        var partitionDir = new PartitionDir(request.name(), request.topicId(), path, logDir);
        if (PostponedReplay.finish(partitionDir)) files = logDir.disk().list(path);
        var recovered = LogRecovery.run(partitionDir, request.config(), isPageCacheSuspect, files);
        try {
            groupCommit.completeEarlierTruncation(partitionDir, recovered.durablePoint());
            return new Log(partitionDir, request.config(), recovered, groupCommit, request.loop(), onClosed);
        } catch (IOException e) {
            recovered.components().producers().releaseBudget();
            throw e;
        }
    }

    private void createDirectory(LogRequest request, Path path) throws IOException {
        discardEarlierLog(request);
        logDir.disk().createDirectories(path);
        writeTopicId(request, path);
    }

    private void writeTopicId(LogRequest request, Path path) throws IOException {
        PartitionMetadataFile.write(logDir.disk(), path, request.topicId());
        // last, because most file systems have persisted the entry by now, which makes this sync cheap
        logDir.disk().syncDirectory(logDir.path());
    }

    /// Makes sure that the directory belongs to the topic, and returns the names of its files.
    private List<String> checkDirectory(LogRequest request, Path path) throws IOException {
        var disk = logDir.disk();
        var storedTopicId = PartitionMetadataFile.repair(disk, path, request.topicId())
                ? Optional.of(request.topicId())
                : renameIfStray(request.name(), path, request.topicId());
        var files = storedTopicId.isPresent() || disk.isDirectory(path) ? disk.list(path) : List.<String>of();
        boolean hasSegments = files.stream().anyMatch(file -> file.endsWith(LogFileNames.LOG_SUFFIX));
        if (storedTopicId.isEmpty() && hasSegments)
            throw new IOException(path + " has segments but no partition.metadata, so its topic is unknown");
        // an empty directory is left if an earlier log could not be created
        if (storedTopicId.isEmpty()) createDirectory(request, path);
        // a crash may have followed before the file was synced
        else if (!hasSegments) writeTopicId(request, path);
        return files;
    }

    /// Makes sure that a log which begins anew gets nothing of an earlier one of the same partition.
    private void discardEarlierLog(LogRequest request) throws IOException {
        if (request.earlier() == EarlierRecords.EXPECTED) {
            // The checkpoints of a lost log say which of its records were acknowledged, so they stay. But a full
            // disk may have kept those of a deleted topic of the same name in the files.
            logDir.checkpoints().writeIfInFiles(List.of(request.name()));
            return;
        }
        if (request.earlier() == EarlierRecords.POSSIBLE
                && logDir.checkpoints().hasOffsetsOf(request.topicId(), request.name())) {
            // lost too: the write-ahead log restores what it still has, and recovery quarantines the rest
            logDir.checkpoints().forgetRecoveryPoint(request.name());
            return;
        }
        var partition = new WalPartition(request.topicId(), request.name());
        logDir.checkpoints().removeAndWrite(List.of(partition.name()));
        groupCommit.completeEarlierDeletion(partition);
        if (request.earlier() == EarlierRecords.UNNEEDED)
            PostponedReplay.discard(logDir, partition.topicId(), partition.name());
    }

    /// Renames the partition directory if it belongs to an earlier topic of the same name, which a node that
    /// stopped too early did not delete. The old data is kept under the new name for inspection.
    ///
    /// @return the topic id in `partition.metadata`, if the directory is still there and has one
    private Optional<Uuid> renameIfStray(PartitionName name, Path path, Uuid topicId) throws IOException {
        var storedTopicId = PartitionMetadataFile.read(logDir.disk(), path);
        if (storedTopicId.isEmpty() || storedTopicId.get().equals(topicId)) return storedTopicId;
        var stray = strays.rename(name, storedTopicId.get().toString());
        LOG.warn(
                "{} belongs to an earlier topic of the same name, with id {}; it was renamed to {}",
                path,
                storedTopicId.get(),
                stray);
        return Optional.empty();
    }

    StrayDirectories strays() {
        return strays;
    }

    /// See [LogDirectory#setAside].
    Path setAside(PartitionName name, Uuid topicId) throws IOException {
        if (registry.find(name, topicId) != null) throw new IOException("log " + name + " is in use");
        deleteFromWal(List.of(new WalPartition(topicId, name)));
        return strays.rename(name, Long.toString(logDir.clock().wallMs()));
    }

    /// Rejects further requests to open a log.
    ///
    /// @return the open logs, which the caller has to close
    List<Log> stopOpening() {
        isClosed = true;
        var open = new ArrayList<Log>();
        for (var claim : registry.all()) {
            var log = claim.cancel();
            if (log != null) open.add(log);
        }
        return open;
    }

    /// Whether a log was closed after a failure and not reopened.
    boolean hasFailedLogs() {
        return !failedLogs.isEmpty();
    }
}
