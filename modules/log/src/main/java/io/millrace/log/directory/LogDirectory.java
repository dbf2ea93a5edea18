package io.millrace.log.directory;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.Disk;
import io.millrace.disk.DiskPace;
import io.millrace.disk.DiskSpace;
import io.millrace.disk.FileCountingDisk;
import io.millrace.disk.FileIoExecutor;
import io.millrace.disk.LogDirHealth;
import io.millrace.disk.OpenFileLimit;
import io.millrace.disk.StallDetector;
import io.millrace.disk.StallMonitoringDisk;
import io.millrace.disk.SyncMonitoringDisk;
import io.millrace.disk.TransientDiskException;
import io.millrace.disk.UptimeClock;
import io.millrace.log.IoTask;
import io.millrace.log.Log;
import io.millrace.log.LogCleaner;
import io.millrace.log.config.LogConfig;
import io.millrace.log.scrub.LogScrubber;
import io.millrace.logdir.CommitPriority;
import io.millrace.logdir.LogDirContext;
import io.millrace.logdir.LogDirMetrics;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.OffsetCheckpoints;
import io.millrace.logdir.PartitionMetadataFile;
import io.millrace.logdir.PartitionName;
import io.millrace.logdir.PartitionPaths;
import io.millrace.logdir.WriteBack;
import io.millrace.logdir.commit.GroupCommit;
import io.millrace.logdir.commit.PostponedReplay;
import io.millrace.logdir.commit.WalReplay;
import io.millrace.model.LogDirStatus;
import io.millrace.model.LongestWaits;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens, deletes and closes the partition logs of one log directory (`log.dirs`), and owns its file threads,
/// lock and checkpoints. Safe to use from any thread.
///
/// A log directory belongs to one process and to one node of one cluster. Partition data is removed only by
/// [#delete], [#deleteUnopened] or retention, or when a deletion was interrupted. Files and directories with
/// unknown names are left alone, with a warning.
public final class LogDirectory implements AutoCloseable {

    private static final String CLEAN_SHUTDOWN_FILE = ".kafka_cleanshutdown";
    private static final String CLEAN_SHUTDOWN_CONTENT = "{\"version\":0,\"brokerEpoch\":-1}";
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);

    private final Path dir;
    private final Disk disk;
    private final FileIoExecutor fileIoExecutor;
    private final LockedLogDir lockedDir;
    private final OffsetCheckpoints checkpoints;
    private final UptimeClock uptimeClock;
    private final DiskSpace space;
    private final LogDirContext context;
    private final GroupCommit groupCommit;
    private final LogCleaner cleaner;
    private final LogScrubber scrubber;
    private final boolean hadCleanShutdown;
    private final RebootDetector rebootDetector;
    private final LogRegistry registry;
    private final LogOpener logOpener;
    private final LogDeletion logDeletion;
    private final DormantLogs dormantLogs;
    private volatile boolean isClosed;

    /// See [#setDeletionListener].
    private volatile Consumer<PartitionId> deletionListener = _ -> {};

    private LogDirectory(Path dir, LogDirDependencies dependencies, LockedLogDir lockedDir) throws IOException {
        this.dir = dir;
        var health = new LogDirHealth(dir);
        var clock = dependencies.clock();
        var stallDetector = new StallDetector(clock);
        var monitoredDisk = new StallMonitoringDisk(dependencies.disk(), stallDetector);
        var countingDisk = new FileCountingDisk(new SyncMonitoringDisk(monitoredDisk, health::fail));
        this.disk = countingDisk;
        this.fileIoExecutor = dependencies.fileIoExecutor();
        this.lockedDir = lockedDir;
        this.space =
                new DiskSpace(dir, disk, fileIoExecutor, dependencies.limits().reserveBytes());
        var priority = new CommitPriority(clock.monotonicNs(), fileIoExecutor);
        var pace = new DiskPace(clock, fileIoExecutor, () -> !priority.isIdle(clock.monotonicNs()));
        this.checkpoints = new OffsetCheckpoints(disk, dir, fileIoExecutor, space, pace);
        var metrics = LogDirMetrics.of(dependencies.metrics(), dir);
        this.uptimeClock = new UptimeClock(disk, dir, clock, fileIoExecutor);
        var openFiles = new OpenFileLimit(countingDisk, dependencies.limits().maxOpenFiles());
        openFiles.registerMetrics(dependencies.metrics(), dir);
        var names = disk.list(dir);
        boolean ignoresCase = disk.exists(dir.resolve(MetaProperties.FILE.toUpperCase(Locale.ROOT)));
        this.context = new LogDirContext(
                dir,
                new PartitionPaths(dir, names, ignoresCase),
                disk,
                clock,
                fileIoExecutor,
                checkpoints,
                uptimeClock,
                space,
                health,
                stallDetector,
                openFiles,
                priority,
                pace,
                new WriteBack(disk, clock, pace, dependencies.limits().maxUnwrittenBytes()),
                dependencies.producerBudget(),
                metrics);
        this.cleaner = new LogCleaner(context, dependencies.metrics());
        this.scrubber = new LogScrubber(context, dependencies.metrics(), cleaner);
        this.hadCleanShutdown = disk.exists(dir.resolve(CLEAN_SHUTDOWN_FILE));
        // the previous process may have renamed files without syncing the directory
        disk.syncDirectory(dir);
        var limits = dependencies.limits().groupCommit().within(space.totalBytes());
        this.groupCommit =
                new GroupCommit(context, WalReplay.replayAndOpen(context, limits, dependencies.idSupplier()), limits);
        this.registry = new LogRegistry();
        this.rebootDetector = new RebootDetector(disk, dir);
        var strays = new StrayDirectories(context, dependencies.metrics());
        this.logOpener = new LogOpener(
                context,
                groupCommit,
                registry,
                strays,
                new DisplacedDirectories(context, names),
                rebootDetector.isPageCacheSuspect());
        this.dormantLogs = new DormantLogs(context, registry, logOpener, scrubber);
        this.logDeletion = new LogDeletion(
                context,
                registry,
                logOpener,
                dependencies.idSupplier(),
                cleaner,
                scrubber,
                partition -> deletionListener.accept(partition));
        health.addFailureListener(rebootDetector::invalidate);
        disk.delete(dir.resolve(CLEAN_SHUTDOWN_FILE));
        disk.syncDirectory(dir);
    }

    /// Opens the log directory `dir`, and creates it if it does not exist.
    ///
    /// @param dependencies owned by the log directory from here on, also when opening it fails
    /// @throws IOException when another process has locked it, when it belongs to another cluster or node, or
    ///                     on an I/O error
    public static LogDirectory open(Path dir, NodeIdentity expected, LogDirDependencies dependencies)
            throws IOException {
        try {
            var lockedDir = LockedLogDir.acquire(dir, dependencies.disk(), expected, dependencies.idSupplier());
            try {
                var logDir = new LogDirectory(dir, dependencies, lockedDir);
                logDir.logDeletion.deleteLeftovers();
                logDir.uptimeClock.startPeriodicWrites();
                logDir.space.start(dependencies.metrics());
                LogDirCondition.registerMetrics(logDir.context, dependencies.metrics());
                var note = logDir.hadCleanShutdown ? " after a clean shutdown" : "";
                LOG.info("log directory {} of node {} opened{}", dir, expected.nodeId(), note);
                return logDir;
            } catch (IOException e) {
                lockedDir.lock().close();
                throw e;
            }
        } catch (IOException e) {
            dependencies.fileIoExecutor().close();
            throw e;
        }
    }

    /// The cluster and node that `dir` belongs to; empty when it is new, or does not exist. Writes nothing.
    ///
    /// @throws IOException when `dir` has data, but its identity cannot be determined
    public static Optional<NodeIdentity> identity(Path dir, Disk disk) throws IOException {
        return LockedLogDir.readMeta(dir, disk).map(MetaProperties::identity);
    }

    /// Whether `dir` has a partition directory. It need not be open, or exist.
    public static boolean hasPartitions(Path dir, Disk disk) throws IOException {
        return LockedLogDir.hasPartitions(dir, disk);
    }

    public Path dir() {
        return dir;
    }

    /// The directory of a partition, which need not exist.
    public Path pathOf(PartitionName name) {
        return context.partitionPaths().of(name);
    }

    /// The file access to [#dir].
    public Disk disk() {
        return disk;
    }

    /// Takes the directory offline until the next start.
    public void fail(IOException cause) {
        context.health().fail(cause);
    }

    /// Kafka's `directory.id`.
    public Uuid directoryId() {
        return lockedDir.meta().directoryId();
    }

    /// Whether the previous process shut down cleanly.
    public boolean hadCleanShutdown() {
        return hadCleanShutdown;
    }

    /// Whether everything that the last process that called [#onRegistered] wrote is still there, synced or not:
    /// it shut down cleanly, or the machine has not rebooted since.
    public boolean hasLostNothing() {
        return rebootDetector.hasLostNothing();
    }

    /// Whether the disk has space for new records.
    public boolean hasSpace() {
        return !space.isFull();
    }

    /// Whether this log directory can be written to. Does not block.
    public LogDirStatus status() {
        return LogDirCondition.of(context);
    }

    /// The cluster has registered this process and knows whether it [#hasLostNothing]: from here on a reboot
    /// counts as data loss again. Waits for the disk.
    public void onRegistered() throws IOException {
        try {
            rebootDetector.recordBootId();
            lockedDir.meta().backUp(disk, dir);
        } catch (TransientDiskException e) {
            LOG.warn("{}: the next start will assume that unsynced records were lost: {}", dir, e.getMessage());
        }
    }

    public StrayDirectories strays() {
        return logOpener.strays();
    }

    public DormantLogs dormantLogs() {
        return dormantLogs;
    }

    /// See [UptimeClock].
    public long uptimeMs() {
        return uptimeClock.nowMs();
    }

    /// Whether a write or sync has failed.
    public boolean hasFailed() {
        return context.health().failure() != null;
    }

    /// The waits for the disk since the last call. A disk that is full or has failed is not slow.
    public LongestWaits pollWaits() {
        var waits = context.stallDetector().pollWaits();
        return hasSpace() && !hasFailed() ? waits : LongestWaits.NONE;
    }

    StallDetector stallDetector() {
        return context.stallDetector();
    }

    /// Whether the disk has space, and responds.
    public boolean takesRecords() {
        return hasSpace() && !hasFailed() && !context.stallDetector().isStalled();
    }

    public CommitPriority commitPriority() {
        return context.commitPriority();
    }

    public LogCleaner cleaner() {
        return cleaner;
    }

    public LogScrubber scrubber() {
        return scrubber;
    }

    public long freeBytes() throws IOException {
        return disk.freeBytes(dir);
    }

    public long totalBytes() throws IOException {
        return disk.totalBytes(dir);
    }

    /// The disk space, as of the last check. Reading it does not block.
    public DiskSpace space() {
        return space;
    }

    /// The partitions that have a directory here. Other directories are left alone. Blocks.
    public List<StoredPartition> storedPartitions() throws IOException {
        return StoredPartition.listIn(dir, disk);
    }

    /// The ids of the topics whose logs have used the directory of a partition. Blocks.
    public List<Uuid> topicIdsIn(StoredPartition stored) throws IOException {
        return PartitionMetadataFile.readBackups(disk, stored.dir());
    }

    /// Opens and recovers the log of a partition on a file thread, or creates it. The result is passed to
    /// `whenDone` on the log's loop, to which the log belongs from then on. While an earlier topic of the same
    /// name still uses the partition directory, this waits.
    ///
    /// A partition directory left behind by an earlier topic of the same name is renamed, never deleted.
    public void openLog(LogRequest request, Consumer<LogOpenResult> whenDone) {
        logOpener.open(request, null, whenDone);
    }

    /// The same for a log that may be new.
    public void openLog(
            Uuid topicId,
            String topic,
            int partition,
            LogConfig config,
            Executor loop,
            Consumer<LogOpenResult> whenDone) {
        var name = new PartitionName(topic, partition);
        openLog(new LogRequest(name, topicId, config, LogRequest.EarlierRecords.POSSIBLE, loop), whenDone);
    }

    /// The same with a task that runs before the partition directory is used or created. If it fails, the log is
    /// not opened.
    void openLog(LogRequest request, IoTask beforeOpening, Consumer<LogOpenResult> whenDone) {
        logOpener.open(request, beforeOpening, whenDone);
    }

    /// Whether there is anything of a partition here: its directory, or records that a start could not write
    /// there. Blocks.
    boolean hasTraceOf(Uuid topicId, PartitionName name) throws IOException {
        var partitionDir = pathOf(name);
        if (PostponedReplay.exists(context, topicId, name)) return true;
        if (!disk.isDirectory(partitionDir)) return false;
        PartitionMetadataFile.repair(disk, partitionDir, topicId);
        var storedTopicId = PartitionMetadataFile.read(disk, partitionDir);
        return storedTopicId.isEmpty() || storedTopicId.get().equals(topicId);
    }

    OffsetCheckpoints checkpoints() {
        return checkpoints;
    }

    /// The number of logs, open, being opened or dormant.
    int logCount() {
        return logOpener.logCount() + registry.openingCount();
    }

    /// Sets the listener that runs on a file thread when a partition was deleted, before another log can use its
    /// directory.
    void setDeletionListener(Consumer<PartitionId> listener) {
        deletionListener = listener;
    }

    /// A blocking change to a log, such as a truncation.
    @FunctionalInterface
    public interface BlockingOperation {
        void run(Log log) throws IOException;
    }

    /// Runs a truncation ([Log#truncateTo], [Log#truncateFullyAndStartAt]) of `log` on a file thread, so that the
    /// log's event loop is not blocked. Called on that loop. The log is unusable until `whenDone` runs there. If
    /// the operation failed, the log has to be closed.
    public void runBlocking(Log log, BlockingOperation operation, Executor loop, Consumer<LogOpenResult> whenDone) {
        Consumer<LogOpenResult> onDone = opened -> LogOpener.runOnLoop(loop, () -> {
            log.lifecycle().attachToLoop(loop);
            whenDone.accept(opened);
        });
        try {
            log.lifecycle().detachFromLoop();
            fileIoExecutor.run(() -> onDone.accept(runOperation(log, operation)));
        } catch (IOException e) {
            onDone.accept(new LogOpenResult.Failed(e));
        } catch (RejectedExecutionException e) {
            onDone.accept(new LogOpenResult.Failed(
                    new IOException("the log directory is closed, or its task queue is full", e)));
        }
    }

    private static LogOpenResult runOperation(Log log, BlockingOperation operation) {
        // [LogLifecycle#closeWithLogDir] waits for this lock
        synchronized (log.lifecycle()) {
            try {
                operation.run(log);
                return new LogOpenResult.Ready(log);
            } catch (IOException e) {
                return new LogOpenResult.Failed(e);
            } catch (RuntimeException e) {
                LOG.error("{} could not be truncated", log, e);
                return new LogOpenResult.Failed(new IOException("truncating " + log + " failed unexpectedly", e));
            }
        }
    }

    /// Runs `blocking` on a file thread: reads of pages that are not cached, lookups.
    ///
    /// @throws java.util.concurrent.RejectedExecutionException when the task queue is full, or the log
    ///                                                         directory is closed
    public void runOnFileThread(Runnable blocking) {
        fileIoExecutor.run(blocking);
    }

    /// Deletes a partition. Called on the loop of its log, if that is open: the log is unusable when this
    /// returns. A file thread renames the partition directory, and removes it after the topic's
    /// `file.delete.delay.ms`. Does nothing when there is no such directory, or when it belongs to another
    /// topic.
    ///
    /// Must not be called while the log is being opened: wait for the result first.
    public void delete(Uuid topicId, String topic, int partition) {
        delete(topicId, new PartitionName(topic, partition), LogDeletion.DEFAULT_DELAY_MS);
    }

    /// @param delayMs the `file.delete.delay.ms` of a log that is not open
    void delete(Uuid topicId, PartitionName name, long delayMs) {
        logDeletion.delete(name, topicId, delayMs);
    }

    /// Deletes a stray partition, one whose log is neither open nor being opened. Does nothing if it is: the
    /// component that opened it handles the deletion of the topic. Any thread.
    public void deleteUnopened(StoredPartition stray) {
        logDeletion.deleteUnopened(
                new PartitionName(stray.topic(), stray.partition()), stray.topicId(), LogDeletion.DEFAULT_DELAY_MS);
    }

    /// Renames the directory of a partition, whose log is not open here, and returns its new path. Blocks.
    public Path setAside(StoredPartition stored) throws IOException {
        return logOpener.setAside(new PartitionName(stored.topic(), stored.partition()), stored.topicId());
    }

    /// The partitions with records that a start found in the write-ahead log, but could not write to them. Blocks.
    public List<PartitionId> postponedPartitions() throws IOException {
        return PostponedReplay.partitions(context);
    }

    /// Deletes records of deleted topics that a start found in the write-ahead log, but could not write to their
    /// partitions. Blocks.
    public void deletePostponedRecords(Predicate<Uuid> isDeleted) throws IOException {
        PostponedReplay.discardDeleted(context, isDeleted);
    }

    /// Shuts down cleanly: flushes and closes every log, writes the checkpoints, then the clean-shutdown file.
    /// The event loops must have stopped using their logs. If something fails the clean-shutdown file is not
    /// written, and the next start checks everything that is not known to be on the disk.
    @Override
    public void close() {
        if (isClosed) return;
        isClosed = true;
        boolean allAreClosed =
                new LogDirShutdown(dir, context.clock(), logOpener.stopOpening()).closeAll(fileIoExecutor);
        fileIoExecutor.close();
        try (var _ = lockedDir.lock()) {
            cleaner.close();
            boolean areAllFlushed = allAreClosed && !logOpener.hasFailedLogs();
            writeCheckpoints(areAllFlushed);
            boolean isClean = areAllFlushed && context.health().failure() == null;
            if (isClean) {
                if (rebootDetector.wasAllSynced() || wereAllOpened()) rebootDetector.recordAllSynced();
                AtomicTextFile.replace(disk, dir.resolve(CLEAN_SHUTDOWN_FILE), CLEAN_SHUTDOWN_CONTENT);
            }
            LOG.info(
                    "log directory {} closed{}",
                    dir,
                    isClean ? "" : " after a failure; the next start recovers its logs");
        } catch (IOException e) {
            LOG.error("log directory {} could not be closed cleanly", dir, e);
        }
    }

    /// Whether every stored partition was opened by this process, and so was synced when its log was closed.
    /// Partitions that were not opened may have data of the previous process in the page cache only.
    private boolean wereAllOpened() throws IOException {
        for (var directoryName : disk.list(dir)) {
            var name = PartitionName.parse(directoryName);
            if (name.isEmpty() || logOpener.wasOpened(name.get())) continue;
            // also true if the directory cannot be read
            if (disk.exists(dir.resolve(directoryName).resolve(LogFileNames.PARTITION_METADATA))) return false;
        }
        return true;
    }

    /// Writes the checkpoints before the write-ahead log is closed: it may drop only what the checkpoints
    /// cover.
    ///
    /// @param areAllFlushed whether everything that was acknowledged is in the segments, and synced there
    private void writeCheckpoints(boolean areAllFlushed) throws IOException {
        boolean areWritten = false;
        try {
            checkpoints.write();
            uptimeClock.write();
            scrubber.writeProgress();
            areWritten = true;
        } catch (TransientDiskException e) {
            // nothing is lost on a full disk, so the next start must not count as a possible loss
            throw e;
        } catch (IOException e) {
            context.health().fail(e);
            throw e;
        } finally {
            groupCommit.close(areAllFlushed && areWritten);
        }
    }
}
