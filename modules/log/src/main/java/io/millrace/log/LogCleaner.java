package io.millrace.log;

import io.millrace.log.Cleaner.Step;
import io.millrace.log.compaction.CleaningResult;
import io.millrace.log.compaction.CleaningResult.Outcome;
import io.millrace.log.compaction.CompactionBacklog;
import io.millrace.log.segment.ResumableBatchCursor;
import io.millrace.logdir.LogDirContext;
import io.millrace.model.Clock;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.metrics.NoMemoryException;
import io.millrace.model.metrics.Reservation;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compacts the logs of one log directory, and erases their deleted records ([LogErasure]), one at a time. Methods
/// that take a log must be called on that log's loop; the others may be called from any thread.
///
/// A compaction runs in steps on the log directory's file threads and pauses between them ([CleanerThrottle]).
/// A log that turns out to be corrupt is reported once, and excluded until it is reopened.
public final class LogCleaner {

    /// The limits of a compaction.
    ///
    /// @param mapBytes          maximum memory for the map of keys
    /// @param loadFactor        how full the map may get, between 0 and 1
    /// @param maxBytesPerSecond maximum average read rate
    /// @param maxPurgedEnd      tombstones and transaction markers from this offset on are kept, however old
    public record Limits(long mapBytes, double loadFactor, double maxBytesPerSecond, long maxPurgedEnd) {

        /// With no limit to what is purged.
        public Limits(long mapBytes, double loadFactor, double maxBytesPerSecond) {
            this(mapBytes, loadFactor, maxBytesPerSecond, Long.MAX_VALUE);
        }

        public Limits withMaxPurgedEnd(long end) {
            return new Limits(mapBytes, loadFactor, maxBytesPerSecond, end);
        }

        /// The share of one of several log directories, which are compacted at the same time.
        public Limits dividedBy(int directories) {
            return new Limits(mapBytes / directories, loadFactor, maxBytesPerSecond / directories, maxPurgedEnd);
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);

    private final Clock clock;
    private final LogDirContext logDir;
    private final CleanerMetrics metrics;
    private final BackgroundSteps steps;

    /// For the keys of the running compaction.
    private final Reservation memory;

    /// Held by a file thread during a step.
    private final Object stepLock = new Object();

    /// The corrupt logs, which are not compacted, by partition directory.
    private final Map<Path, Log> uncleanableLogs = new ConcurrentHashMap<>();
    private volatile long dirtyPercent;
    private volatile long lastRunNs;
    private volatile @Nullable Compaction currentCompaction;

    public LogCleaner(LogDirContext logDir, Metrics metrics) {
        this.clock = logDir.clock();
        this.logDir = logDir;
        this.memory = metrics.memory().newReservation(MemoryAccount.Purpose.OPTIONAL);
        this.steps = new BackgroundSteps(logDir, "compacted");
        this.lastRunNs = clock.monotonicNs();
        this.metrics = CleanerMetrics.of(
                metrics,
                logDir.path(),
                uncleanableLogs::size,
                () -> dirtyPercent,
                () -> TimeUnit.NANOSECONDS.toSeconds(clock.monotonicNs() - lastRunNs));
    }

    /// How much of `log` is not compacted yet; [CompactionBacklog#NONE] if it is not compacted, or corrupt.
    /// Rolls the active segment first if its records have waited too long.
    ///
    /// @param stableOffset the last stable offset: everything before is committed and belongs to no open
    ///                     transaction
    public CompactionBacklog backlog(Log log, long stableOffset) {
        if (!isCleanable(log)) return CompactionBacklog.NONE;
        try {
            log.rollIfOverdue();
            return log.cleanableLog().backlog(stableOffset);
        } catch (IOException e) {
            LOG.warn("{} cannot be compacted", log, e);
            return CompactionBacklog.NONE;
        }
    }

    /// Whether `log` is usable, and not known to be corrupt.
    public boolean isCleanable(Log log) {
        return log.isUsable() && !log.equals(uncleanableLogs.get(log.dir()));
    }

    /// Sets the largest [CompactionBacklog#ratio] of the log directory, for the metrics.
    public void setMaxDirtyRatio(double ratio) {
        dirtyPercent = Math.round(100 * ratio);
    }

    /// Starts a compaction of `log`, unless one is running in this log directory or there is nothing to compact.
    ///
    /// @param stableOffset the last stable offset: everything before is committed and belongs to no open
    ///                     transaction
    /// @param loop         the log's loop, where `whenDone` is called
    /// @return whether it was started
    public boolean startCompaction(
            Log log,
            long stableOffset,
            Limits limits,
            RecordReader reader,
            BatchFilter filter,
            Executor loop,
            Consumer<CleaningResult> whenDone) {
        var resources = new Cleaner.Resources(reader, filter, limits, memory);
        long nowMs = logDir.uptimeClock().timestampMs();
        return start(
                log, () -> log.cleanableLog().startCompaction(stableOffset, resources, nowMs), limits, loop, whenDone);
    }

    /// The same for the erasure of deleted records, if that [is ready][LogErasure#isReady].
    public boolean startErasure(
            Log log,
            long stableOffset,
            Limits limits,
            RecordReader reader,
            BatchFilter filter,
            Executor loop,
            Consumer<CleaningResult> whenDone) {
        var resources = new Cleaner.Resources(reader, filter, limits, memory);
        return start(log, () -> log.erasure().start(stableOffset, resources), limits, loop, whenDone);
    }

    private boolean start(
            Log log,
            Supplier<Optional<CleanerJob>> job,
            Limits limits,
            Executor loop,
            Consumer<CleaningResult> whenDone) {
        if (!log.isUsable() || !steps.tryBegin()) return false;
        var cleaner = job.get();
        if (cleaner.isEmpty()) {
            steps.end();
            return false;
        }
        var throttle = new CleanerThrottle(limits.maxBytesPerSecond());
        var compaction = new Compaction(log, cleaner.get(), throttle, loop, whenDone);
        currentCompaction = compaction;
        compaction.scheduleStep(0);
        return true;
    }

    /// Deletes unfinished files. Called when the log directory is closed and its threads have ended.
    public void close() {
        var compaction = currentCompaction;
        if (compaction != null) compaction.discard();
    }

    /// Waits for the current step. Afterwards no step accesses the files of a log that is not usable any more.
    public void awaitStep() {
        synchronized (stepLock) {
            LOG.trace("no step is in progress");
        }
    }

    /// Ends the exclusion of a corrupt log from compaction, because it was deleted or repaired.
    ///
    /// @param dir its partition directory
    public void clearUncleanable(Path dir) {
        uncleanableLogs.remove(dir);
    }

    /// The compaction that is running.
    private final class Compaction {
        private final Log log;
        private final CleanerJob cleaner;
        private final CleanerThrottle throttle;
        private final Executor loop;
        private final Consumer<CleaningResult> whenDone;
        private final long runStartNs = clock.monotonicNs();

        Compaction(
                Log log,
                CleanerJob cleaner,
                CleanerThrottle throttle,
                Executor loop,
                Consumer<CleaningResult> whenDone) {
            this.log = log;
            this.cleaner = cleaner;
            this.throttle = throttle;
            this.loop = loop;
            this.whenDone = whenDone;
        }

        private void scheduleStep(long delayMs) {
            steps.runOnFileThread(log, delayMs, this::step);
        }

        private void executeOnLoop(Runnable task) {
            steps.runOnLoop(log, loop, task);
        }

        private void step() {
            logDir.commitPriority().awaitCommit();
            long startNs = clock.monotonicNs();
            long bytesBefore = cleaner.bytesRead();
            Step next;
            try {
                synchronized (stepLock) {
                    next = cleaner.step();
                }
            } catch (IOException | MalformedRecords | RuntimeException | OutOfMemoryError e) {
                executeOnLoop(() -> onFailure(e));
                return;
            }
            long bytes = cleaner.bytesRead() - bytesBefore;
            metrics.readBytes().add(bytes);
            switch (next) {
                case Step.More() -> scheduleStep(throttle.pauseMs(clock.monotonicNs() - startNs, bytes));
                case Step.OnLoop(var task) -> executeOnLoop(() -> runLoopTask(task));
                case Step.Done(var result) -> executeOnLoop(() -> onDone(result));
            }
        }

        private void runLoopTask(IoTask task) {
            try {
                task.run();
                scheduleStep(0);
            } catch (IOException e) {
                onFailure(e);
            }
        }

        /// Handles a failed step. The failure is ignored if the log has changed in the meantime.
        private void onFailure(Throwable cause) {
            boolean isStillValid = log.cleanableLog().isCompacting();
            discard();
            if (!isStillValid) {
                onDone(CleaningResult.of(Outcome.LOG_CHANGED));
            } else if (isRetriable(cause)) {
                LOG.warn("{} could not be compacted; it will be retried", log, cause);
                onDone(CleaningResult.of(Outcome.FAILED));
            } else {
                uncleanableLogs.put(log.dir(), log);
                LOG.error("{} is corrupt and is not compacted until it is reopened", log, cause);
                onDone(CleaningResult.of(Outcome.UNCLEANABLE));
            }
        }

        private void discard() {
            try {
                synchronized (stepLock) {
                    cleaner.discard();
                }
            } catch (IOException e) {
                LOG.warn("unfinished files of a compaction of {} are deleted at the next start", log, e);
            }
        }

        private static boolean isRetriable(Throwable cause) {
            boolean isIoError =
                    cause instanceof IOException && !(cause instanceof ResumableBatchCursor.CorruptBatchException);
            return isIoError || cause instanceof NoMemoryException || cause instanceof OutOfMemoryError;
        }

        private void onDone(CleaningResult result) {
            currentCompaction = null;
            memory.close();
            endCompaction();
            lastRunNs = clock.monotonicNs();
            metrics.runTime().observeNs(lastRunNs - runStartNs);
            if (result.outcome() == Outcome.CLEANED) logResult(result);
            if (result.outcome() == Outcome.ERASED)
                LOG.info("erased the deleted records in the first segment of {}", log.dir());
            steps.end();
            whenDone.accept(result);
        }

        private void endCompaction() {
            try {
                log.cleanableLog().endCompaction();
            } catch (IOException e) {
                LOG.warn("the compaction of {} could not be completed; the next start completes it", log, e);
            }
        }

        private void logResult(CleaningResult result) {
            var sizes = result.sizes();
            metrics.freedBytes().add(Math.max(0, sizes.bytesBefore() - sizes.bytesAfter()));
            LOG.info(
                    "compacted {} up to offset {}: {} segments of {} bytes became {} of {} bytes; {} keys found from "
                            + "offset {} on; took {} ms{}",
                    log.dir(),
                    result.cleanedEnd(),
                    sizes.segmentsBefore(),
                    sizes.bytesBefore(),
                    sizes.segmentsAfter(),
                    sizes.bytesAfter(),
                    result.keyCount(),
                    result.firstDirtyOffset(),
                    TimeUnit.NANOSECONDS.toMillis(lastRunNs - runStartNs),
                    result.keylessRecords() == 0
                            ? ""
                            : "; %d records without a key were removed".formatted(result.keylessRecords()));
        }
    }
}
