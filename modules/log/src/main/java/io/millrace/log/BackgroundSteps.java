package io.millrace.log;

import io.millrace.logdir.LogDirContext;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a task on one log of a directory at a time, in steps: on the file threads of the directory, and on the loop of
/// the log. If one of these threads has ended, so has the task. Thread-safe.
public final class BackgroundSteps {

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundSteps.class);

    private final LogDirContext logDir;
    private final String purpose;
    private final AtomicBoolean isBusy = new AtomicBoolean();

    /// @param purpose what the task does to a log, for the log messages: `compacted`
    public BackgroundSteps(LogDirContext logDir, String purpose) {
        this.logDir = logDir;
        this.purpose = purpose;
    }

    /// Begins a task, unless another one has not ended.
    public boolean tryBegin() {
        return isBusy.compareAndSet(false, true);
    }

    public void end() {
        isBusy.set(false);
    }

    public void runOnFileThread(Log log, long delayMs, Runnable step) {
        try {
            logDir.fileIoExecutor().runLater(delayMs, step);
        } catch (RejectedExecutionException e) {
            LOG.debug("{} is not {}: the log directory is closed", log, purpose, e);
            end();
        }
    }

    public void runOnLoop(Log log, Executor loop, Runnable step) {
        try {
            loop.execute(step);
        } catch (RejectedExecutionException e) {
            LOG.debug("{} is not {} any further: its loop has ended", log, purpose, e);
            end();
        }
    }
}
