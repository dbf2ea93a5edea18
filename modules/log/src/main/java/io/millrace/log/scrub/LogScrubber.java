package io.millrace.log.scrub;

import io.millrace.log.BackgroundSteps;
import io.millrace.log.CleanerThrottle;
import io.millrace.log.IoTask;
import io.millrace.log.Log;
import io.millrace.log.LogCleaner;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.logdir.LogDirContext;
import io.millrace.logdir.PartitionName;
import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies the checksums of the closed segments of one log directory in the background, and repairs corrupt
/// segments. Safe to use from any thread, except for methods that take a [Log]: call those on the log's loop.
///
/// It reads past the page cache (`Disk.openToScrub`), so that it checks the disk itself and evicts nothing that
/// readers need. It works in steps on the directory's file threads, with pauses between them
/// ([CleanerThrottle]).
///
/// The caller iterates over its logs and passes those that are due ([#isDue]) to [#scrub]. When none is left
/// the pass is complete, and the next may begin ([#beginPass]).
public final class LogScrubber {

    /// The result of [#scrub].
    public enum Outcome {

        /// All closed segments were verified, and corrupt ones repaired.
        VERIFIED,

        /// Some segments are not verified yet: the log is being compacted, or an I/O error occurred. They are
        /// retried later.
        RETRY_LATER
    }

    /// How long a log is skipped after a failure, or while it is being compacted.
    private static final long RETRY_DELAY_NS = TimeUnit.MINUTES.toNanos(10);

    private static final ScrubStep CANCELLED = new ScrubStep.Done(ScrubStep.Verdict.CHANGED);
    private static final Logger LOG = LoggerFactory.getLogger(LogScrubber.class);

    private final LogDirContext logDir;
    private final Clock clock;
    private final LogCleaner cleaner;
    private final ScrubProgress progress;
    private final ScrubberMetrics metrics;
    private final BackgroundSteps steps;

    /// Held by a file thread during a step.
    private final Object stepLock = new Object();

    /// The logs that could not be verified or repaired, and when to retry, on the monotonic clock.
    private final Map<PartitionName, Long> retryAtNs = new ConcurrentHashMap<>();

    /// The logs that a reader has found to be corrupt, until their segments are on the disk and can be verified.
    private final Set<PartitionName> suspects = ConcurrentHashMap.newKeySet();

    /// Bytes that were verified since the last call of [#logPassSummary].
    private final LongAdder verifiedBytes = new LongAdder();

    /// Segments that were repaired since then.
    private final LongAdder repairedSegments = new LongAdder();
    private volatile long maxBytesPerSecond;

    public LogScrubber(LogDirContext logDir, Metrics metrics, LogCleaner cleaner) throws IOException {
        this.logDir = logDir;
        this.steps = new BackgroundSteps(logDir, "verified");
        this.clock = logDir.clock();
        this.cleaner = cleaner;
        this.progress = new ScrubProgress(logDir);
        this.metrics = ScrubberMetrics.of(metrics, logDir.path(), retryAtNs::size, this::oldestSeconds);
    }

    private long oldestSeconds() {
        if (maxBytesPerSecond == 0) return 0;
        return TimeUnit.MILLISECONDS.toSeconds(logDir.uptimeClock().nowMs() - progress.oldestPassMs());
    }

    /// Sets the average read rate. 0 turns scrubbing off, and ends the run in progress.
    public void setMaxBytesPerSecond(long maxBytesPerSecond) {
        this.maxBytesPerSecond = maxBytesPerSecond;
    }

    /// Starts a new pass over all logs, if the last one started at least `intervalMs` ago.
    public boolean beginPass(long intervalMs) {
        return progress.beginPass(intervalMs);
    }

    /// Whether `log` has segments that the current pass has not verified.
    public boolean isDue(Log log) {
        if (!log.isUsable() || progress.isDone(log.name()) || !mayRetry(log.name())) return false;
        if (suspects.contains(log.name())) {
            if (!log.repairableLog().areClosedSegmentsSynced()) return false;
            suspects.remove(log.name());
        }
        if (log.repairableLog()
                .nextClosedSegment(progress.nextOffset(log.name()))
                .isPresent()) return true;
        onVerified(log.name());
        return false;
    }

    /// The same for a dormant log with closed segments.
    public boolean isDue(PartitionName name) {
        return !progress.isDone(name) && mayRetry(name);
    }

    /// Whether a reader has found the log to be corrupt, and it has not been verified since.
    public boolean isSuspect(PartitionName name) {
        return suspects.contains(name);
    }

    private boolean mayRetry(PartitionName name) {
        var retryNs = retryAtNs.get(name);
        return retryNs == null || clock.monotonicNs() - retryNs >= 0;
    }

    private void onVerified(PartitionName name) {
        progress.onVerified(name);
        retryAtNs.remove(name);
    }

    /// A read of `log` failed: the current pass verifies all of it again, up to its present end.
    ///
    /// @throws IOException when the log has failed
    public void onReadFailure(Log log) throws IOException {
        log.repairableLog().closeActiveSegment();
        suspects.add(log.name());
        progress.restart(log.name());
        retryAtNs.remove(log.name());
    }

    /// Verifies `log`, unless another log of this directory is being verified.
    ///
    /// @param loop the log's loop, on which `whenDone` is called
    /// @return whether it was started
    public boolean scrub(Log log, Executor loop, Consumer<Outcome> whenDone) {
        if (!steps.tryBegin()) return false;
        new Verification(log, loop, whenDone).scrubNextSegment();
        return true;
    }

    /// Logs a summary of what was verified since the last call, if anything was.
    public void logPassSummary() {
        long bytes = verifiedBytes.sumThenReset();
        long repaired = repairedSegments.sumThenReset();
        if (bytes == 0 && repaired == 0) return;
        LOG.info(
                "{}: verified {} bytes of closed segments, repaired {} segments{}",
                logDir.path(),
                bytes,
                repaired,
                retryAtNs.isEmpty()
                        ? ""
                        : "; %d partitions could not be verified completely and will be retried"
                                .formatted(retryAtNs.size()));
    }

    /// Waits for the step in progress. After that no file of an unusable log is accessed any more.
    public void awaitStep() {
        synchronized (stepLock) {
            LOG.trace("no step is in progress");
        }
    }

    /// The log was deleted, or is dormant without a closed segment.
    public void forget(PartitionName name) {
        progress.onLogDeleted(name);
        retryAtNs.remove(name);
        suspects.remove(name);
    }

    /// Writes the progress file, without a sync.
    public void writeProgress() {
        progress.write();
    }

    /// The verification of one log.
    private final class Verification {
        private final Log log;
        private final Executor loop;
        private final Consumer<Outcome> whenDone;

        Verification(Log log, Executor loop, Consumer<Outcome> whenDone) {
            this.log = log;
            this.loop = loop;
            this.whenDone = whenDone;
        }

        /// On the log's loop.
        private void scrubNextSegment() {
            if (!mayContinue()) {
                finish(Outcome.RETRY_LATER);
                return;
            }
            var segment = log.repairableLog().nextClosedSegment(progress.nextOffset(log.name()));
            if (segment.isEmpty()) {
                onVerified(log.name());
                finish(Outcome.VERIFIED);
            } else {
                var scrub = new SegmentScrub(log.repairableLog(), segment.get(), metrics);
                scheduleStep(0, scrub);
            }
        }

        private boolean mayContinue() {
            return log.isUsable() && maxBytesPerSecond > 0;
        }

        private void scheduleStep(long delayMs, SegmentScrub scrub) {
            steps.runOnFileThread(log, delayMs, () -> step(scrub));
        }

        private void executeOnLoop(Runnable task) {
            steps.runOnLoop(log, loop, task);
        }

        private void step(SegmentScrub scrub) {
            logDir.commitPriority().awaitCommit();
            long startNs = clock.monotonicNs();
            long bytesBefore = scrub.verifiedBytes();
            ScrubStep next;
            try {
                synchronized (stepLock) {
                    next = mayContinue() ? scrub.step() : CANCELLED;
                }
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                executeOnLoop(() -> onFailure(scrub, e));
                return;
            }
            long bytes = scrub.verifiedBytes() - bytesBefore;
            metrics.readBytes().add(bytes);
            verifiedBytes.add(bytes);
            switch (next) {
                case ScrubStep.More() -> scheduleStep(pauseMs(clock.monotonicNs() - startNs, bytes), scrub);
                case ScrubStep.Later(long delayMs) -> scheduleStep(delayMs, scrub);
                case ScrubStep.OnLoop(var work) -> executeOnLoop(() -> runLoopTask(work, scrub));
                case ScrubStep.Done(var verdict) -> executeOnLoop(() -> onSegmentDone(scrub, verdict));
            }
        }

        private long pauseMs(long tookNs, long bytes) {
            return new CleanerThrottle(Math.max(1, maxBytesPerSecond)).pauseMs(tookNs, bytes);
        }

        private void runLoopTask(IoTask work, SegmentScrub scrub) {
            try {
                work.run();
                scheduleStep(0, scrub);
            } catch (IOException | RuntimeException e) {
                onFailure(scrub, e);
            }
        }

        private void onSegmentDone(SegmentScrub scrub, ScrubStep.Verdict verdict) {
            switch (verdict) {
                case INTACT -> onSegmentVerified(scrub.segment());
                case REPAIRED -> {
                    repairedSegments.add(1);
                    cleaner.clearUncleanable(log.dir());
                    onSegmentVerified(scrub.segment());
                }
                case CHANGED -> {
                    discard(scrub);
                    scrubNextSegment();
                }
                case BUSY -> postpone();
            }
        }

        private void onSegmentVerified(ClosedSegment segment) {
            progress.onVerifiedTo(log.name(), segment.endOffset());
            scrubNextSegment();
        }

        private void discard(SegmentScrub scrub) {
            try {
                scrub.discard();
            } catch (IOException e) {
                LOG.warn(
                        "temporary files of the repair of {} could not be deleted; the next start deletes them",
                        log,
                        e);
            }
        }

        /// A failure does not matter if the segment is not part of the log any more.
        private void onFailure(SegmentScrub scrub, Throwable cause) {
            discard(scrub);
            if (!log.isUsable() || !log.repairableLog().contains(scrub.segment())) {
                scrubNextSegment();
            } else {
                LOG.warn(
                        "{} could not be verified or repaired; it will be retried",
                        scrub.segment().path(),
                        cause);
                postpone();
            }
        }

        private void postpone() {
            retryAtNs.put(log.name(), clock.monotonicNs() + RETRY_DELAY_NS);
            finish(Outcome.RETRY_LATER);
        }

        private void finish(Outcome outcome) {
            steps.end();
            whenDone.accept(outcome);
        }
    }
}
