package io.millrace.log.directory;

import io.millrace.disk.TransientDiskException;
import io.millrace.log.IoTask;
import io.millrace.log.Log;
import io.millrace.log.directory.LogRegistry.Claim;
import io.millrace.log.directory.LogRequest.EarlierRecords;
import io.millrace.log.recovery.LogRecovery;
import io.millrace.log.recovery.SmallLogs;
import io.millrace.log.segment.FirstBatch;
import io.millrace.logdir.LogDirContext;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.logdir.PartitionMetadataFile;
import io.millrace.logdir.PartitionName;
import io.millrace.logdir.commit.GroupCommit;
import io.millrace.logdir.commit.PostponedReplay;
import io.millrace.logdir.commit.WalPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the logs of one log directory on its file threads, and keeps track of the open ones. Any thread.
///
/// New logs and small dormant logs are opened in batches. New logs share their syncs, and a batch returns to its
/// loop in one task, so that its partitions also share notices, fetches and commits.
final class LogOpener {

    private static final Logger LOG = LoggerFactory.getLogger(LogOpener.class);

    private final LogDirContext logDir;
    private final GroupCommit groupCommit;
    private final LogRegistry registry;
    private final StrayDirectories strays;
    private final DisplacedDirectories displaced;
    private final boolean isPageCacheSuspect;
    private final WakeWaits wakeWaits;
    private final BatchQueue<Opening> smallLogs;

    /// Logs that this process has not seen yet, or that have failed.
    private final BatchQueue<Opening> unknownLogs;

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
            DisplacedDirectories displaced,
            boolean isPageCacheSuspect) {
        this.logDir = logDir;
        this.groupCommit = groupCommit;
        this.registry = registry;
        this.strays = strays;
        this.displaced = displaced;
        this.wakeWaits = new WakeWaits(logDir.stallDetector());
        this.isPageCacheSuspect = isPageCacheSuspect;
        this.unknownLogs = new BatchQueue<>(logDir.fileIoExecutor()::runBlocking, this::createMissing, this::reject);
        // not behind the decompression of large records, which would look like a disk that hangs
        this.smallLogs = new BatchQueue<>(logDir.fileIoExecutor()::runBlocking, this::openAll, this::reject);
    }

    /// See [LogDirectory#openLog].
    void open(LogRequest request, @Nullable IoTask beforeOpening, Consumer<LogOpenResult> whenDone) {
        var name = request.name();
        boolean isFirst = registry.claim(name, request.topicId(), claim -> {
            var opening = new Opening(request, claim, whenDone);
            if (opening.isWake) wakeWaits.onWakeRequested();
            if (beforeOpening == null) enqueue(opening);
            else submit(logDir.fileIoExecutor()::runBlocking, opening, () -> enqueueAfter(beforeOpening, opening));
        });
        if (isFirst) return;
        var failure = new IOException("log " + name + " is open already");
        runOnLoop(request.loop(), () -> whenDone.accept(new LogOpenResult.Failed(failure)));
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

    /// The task may wait for syncs, which concurrent threads share.
    private void enqueueAfter(IoTask task, Opening opening) {
        opening.attempt(task);
        if (opening.result == null) enqueue(opening);
        else deliver(List.of(opening));
    }

    private void enqueue(Opening opening) {
        var request = opening.request;
        if (!opening.isWake) unknownLogs.add(opening, request.loop());
        else if (SmallLogs.isSmall(logDir.checkpoints().dormantEntry(request.name())))
            smallLogs.add(opening, request.loop());
        else openAlone(opening);
    }

    /// A recovery may take minutes, so no other log waits for it.
    private void openAlone(Opening opening) {
        var threads = logDir.fileIoExecutor();
        submit(opening.isWake ? threads::runBlocking : threads::run, opening, () -> openAll(List.of(opening)));
    }

    private void submit(Executor threads, Opening opening, Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("no thread opens log {}", opening.request.name(), e);
            reject(List.of(opening));
        }
    }

    private void reject(List<Opening> batch) {
        for (var opening : batch)
            opening.fail(new IOException("the log directory is closed, or its task queue is full"));
        deliver(batch);
    }

    private void openAll(List<Opening> batch) {
        for (var opening : batch) {
            if (!opening.isWake) wakeWaits.onRecoveryStarted();
            try {
                opening.attempt(() -> opening.complete(checkDirectory(opening.request, opening.path)));
            } finally {
                if (!opening.isWake) wakeWaits.onRecoveryEnded();
            }
        }
        deliver(batch);
    }

    private void createMissing(List<Opening> batch) {
        var missing = new ArrayList<Opening>();
        for (var opening : batch) {
            if (logDir.health().failure() != null
                    || logDir.disk().exists(opening.path)
                    || displaced.contains(opening.request)) openAlone(opening);
            else missing.add(opening);
        }
        for (var opening : missing) opening.attempt(() -> beginCreation(opening.request, opening.path));
        var begun = missing.stream().filter(opening -> opening.result == null).toList();
        if (!begun.isEmpty()) finishCreation(begun);
        deliver(missing);
    }

    private void beginCreation(LogRequest request, Path path) throws IOException {
        discardEarlierLog(request);
        logDir.disk().createDirectories(path);
        PartitionMetadataFile.prepare(logDir.disk(), path, request.topicId());
    }

    /// Invariant: a partition directory and its topic id are on the disk before it has a segment.
    private void finishCreation(List<Opening> batch) {
        try {
            PartitionMetadataFile.commit(
                    logDir.disk(), batch.stream().map(opening -> opening.path).toList());
            logDir.disk().syncDirectory(logDir.path());
            for (var opening : batch) opening.attempt(() -> opening.complete(List.of()));
        } catch (IOException | RuntimeException e) {
            for (var opening : batch) opening.onFailure(e);
        }
    }

    private static void deliver(List<Opening> batch) {
        var byLoop = new LinkedHashMap<Executor, List<Opening>>();
        for (var opening : batch)
            byLoop.computeIfAbsent(opening.request.loop(), _ -> new ArrayList<>())
                    .add(opening);
        byLoop.forEach((loop, openings) -> runOnLoop(loop, () -> runCallbacks(loop, openings.iterator())));
    }

    private static void runCallbacks(Executor loop, Iterator<Opening> openings) {
        try {
            while (openings.hasNext()) {
                var opening = openings.next();
                opening.whenDone.accept(Objects.requireNonNull(opening.result));
            }
        } finally {
            // an exception of one partition must not leave the others waiting
            if (openings.hasNext()) runOnLoop(loop, () -> runCallbacks(loop, openings));
        }
    }

    /// A request that has claimed its partition directory. Used by one thread at a time.
    private final class Opening {
        final LogRequest request;
        final Claim claim;

        final Consumer<LogOpenResult> whenDone;
        final Path path;
        final boolean isWake;

        @Nullable
        LogOpenResult result;

        Opening(LogRequest request, Claim claim, Consumer<LogOpenResult> whenDone) {
            this.request = request;
            this.claim = claim;
            this.whenDone = whenDone;
            this.path = logDir.partitionPaths().reserve(request.name());
            this.isWake = wasOpened(request.name()) && !failedLogs.contains(request.name());
        }

        /// Runs a step, or ends with a failure.
        void attempt(IoTask step) {
            // what a failed disk returns may differ from what was acknowledged
            var diskFailure = logDir.health().failure();
            if (isClosed) {
                fail(new IOException("the log directory is closed"));
            } else if (diskFailure != null) {
                fail(new OfflineLogDirException(
                        "the disk of %s has failed: %s. Repair it, then restart the node."
                                .formatted(logDir.path(), diskFailure.getMessage()),
                        diskFailure));
            } else {
                try {
                    step.run();
                } catch (IOException | RuntimeException e) {
                    onFailure(e);
                }
            }
        }

        /// @param files the names in the partition directory; none if it is new
        void complete(List<String> files) throws IOException {
            var name = request.name();
            var log = recover(request, claim, path, files);
            if (groupCommit.hasEntriesOf(new WalPartition(request.topicId(), name)))
                log.lifecycle().onReopened();
            if (claim.complete(log)) {
                failedLogs.remove(name);
                openedLogs.add(name);
                end(new LogOpenResult.Ready(log));
            } else {
                log.lifecycle().closeWithoutFlush();
                end(new LogOpenResult.Failed(new IOException(
                        "log " + name + " was deleted, or its log directory closed, while it was being opened")));
            }
        }

        void onFailure(Exception cause) {
            var name = request.name();
            if (cause instanceof TransientDiskException passing) {
                LOG.debug("log {} cannot be opened now", name, cause);
                logDir.diskSpace().onTransientFailure(passing);
            } else {
                LOG.error("log {} could not be opened", name, cause);
            }
            fail(
                    cause instanceof IOException failure
                            ? failure
                            : new IOException("opening log " + name + " failed unexpectedly", cause));
        }

        void fail(IOException cause) {
            registry.release(request.name(), claim);
            end(new LogOpenResult.Failed(cause));
        }

        private void end(LogOpenResult outcome) {
            result = outcome;
            if (isWake) wakeWaits.onWakeEnded();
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

    /// Ensures that no record of these partitions is replayed from the write-ahead log. They are being deleted,
    /// and their logs are not open. Blocks.
    void deleteFromWal(List<WalPartition> partitions) throws IOException {
        groupCommit.onUnopenedDeleted(partitions);
    }

    /// The partition was deleted: its path is free, and its failure does not matter any more.
    void onPartitionDeleted(PartitionName name) {
        logDir.partitionPaths().release(name);
        openedLogs.remove(name);
        failedLogs.remove(name);
    }

    /// A deleted log keeps its claim until its directory has been renamed.
    private void onLogClosed(Log log, PartitionName name, Claim claim) {
        if (!log.lifecycle().hasNeverFailed() && !claim.isDeleted()) failedLogs.add(name);
        if (claim.isDeleted()) openedLogs.remove(name);
        else registry.release(name, claim);
    }

    private Log recover(LogRequest request, Claim claim, Path path, List<String> listed) throws IOException {
        var files = listed;
        if (!files.contains(LogFileNames.TOPIC_ID_PREFIX + request.topicId()))
            PartitionMetadataFile.backUp(logDir.disk(), path, request.topicId());
        var partitionDir = new PartitionDir(request.name(), request.topicId(), path, logDir);
        if (PostponedReplay.finish(partitionDir)) files = logDir.disk().list(path);
        var recovered = LogRecovery.run(partitionDir, request.config(), isPageCacheSuspect, files);
        try {
            groupCommit.completeEarlierTruncation(partitionDir, recovered.durablePoint());
            if (recovered.recoveryPoint() > 0) FirstBatch.saveIfMissing(partitionDir);
            return new Log(
                    partitionDir,
                    request.config(),
                    recovered,
                    groupCommit,
                    request.loop(),
                    log -> onLogClosed(log, log.name(), claim));
        } catch (IOException e) {
            recovered.components().segments().closeFiles();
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
        displaced.restore(request, path);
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
