package io.millrace.log;

import io.millrace.disk.DiskFullException;
import io.millrace.disk.TransientDiskException;
import io.millrace.logdir.LogSummary;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Tracks whether a log is usable, hands it to other threads and back, and closes it. Belongs to the log's loop,
/// except where noted.
public final class LogLifecycle {

    private final Log log;
    private final LogComponents components;
    private final LogTail tail;
    private final BackgroundSync backgroundSync;
    private final SegmentReplacement segmentReplacement;
    private final Consumer<Log> onClosed;
    private final Runnable failureListener;
    private volatile boolean isClosed;

    /// A file thread is truncating the log.
    private volatile boolean isDetached;

    /// @param onClosed called once, when the log is closed
    LogLifecycle(
            Log log,
            LogComponents components,
            LogTail tail,
            BackgroundSync backgroundSync,
            SegmentReplacement segmentReplacement,
            Consumer<Log> onClosed) {
        this.log = log;
        this.components = components;
        this.tail = tail;
        this.backgroundSync = backgroundSync;
        this.segmentReplacement = segmentReplacement;
        this.onClosed = onClosed;
        this.failureListener = tail::notifyOnLoop;
    }

    void start() {
        components.partitionDir().health().addFailureListener(failureListener);
    }

    /// Whether the log's loop may use it. Any thread.
    boolean isUsable() {
        return isHealthyAndOpen() && !isDetached;
    }

    /// Whether the log is open and has not failed. The thread that the log belongs to at the moment may use it
    /// then.
    boolean isHealthyAndOpen() {
        return backgroundSync.failure() == null && !isClosed;
    }

    /// Why the log is unusable.
    IOException unusableCause() {
        var failure = backgroundSync.failure();
        var dir = components.partitionDir().path();
        if (failure == null) return new IOException("the log " + dir + " is closed");
        var message = "the log " + dir + " failed earlier";
        return switch (failure) {
            case DiskFullException _ -> new DiskFullException(message, failure);
            case TransientDiskException _ -> new TransientDiskException(message, failure);
            default -> new IOException(message, failure);
        };
    }

    /// Throws the reason if the log is closed or has failed.
    void ensureUsable() throws IOException {
        if (isHealthyAndOpen()) return;
        tail.discardBuffered();
        throw unusableCause();
    }

    /// Runs `work`, which modifies files. If it fails, the log becomes unusable.
    void runOrFail(IoTask work) throws IOException {
        try {
            work.run();
        } catch (IOException e) {
            fail(e);
            throw e;
        }
    }

    /// Makes the log unusable. Nothing that it has in memory is written any more, not even when it is closed.
    public void fail(IOException cause) {
        tail.discardBuffered();
        backgroundSync.fail(cause);
    }

    /// Whether every write and sync so far has succeeded.
    public boolean hasNeverFailed() {
        return backgroundSync.hasNeverFailed();
    }

    /// Called when this log failed or went dormant earlier in this process, and was opened again: the write-ahead
    /// log may still hold frames of it.
    public void onReopened() {
        tail.assumeInWal();
    }

    /// Detaches the log from its loop, so that another thread can truncate it. The log is unusable for its loop
    /// until [#attachToLoop].
    public void detachFromLoop() throws IOException {
        log.write();
        segmentReplacement.cancel();
        isDetached = true;
        log.reader().invalidate();
        tail.detachFromLoop();
    }

    /// Attaches the log to its loop again.
    public void attachToLoop(Executor loop) {
        tail.attachToLoop(loop);
        if (isHealthyAndOpen()) tail.onFileUsed();
        isDetached = false;
    }

    /// See [Log#close].
    void close() throws IOException {
        if (isClosed) return;
        try {
            if (backgroundSync.failure() == null) log.flush();
            if (backgroundSync.failure() == null) runOrFail(tail::onAllSynced);
        } finally {
            finishClosing();
        }
    }

    /// Closes a log that [is flushed][IdleLog#isFlushed], without a sync. On a file thread.
    ///
    /// @param fingerprint see [io.millrace.logdir.DormantEntry#fingerprint]
    public void closeAsDormant(LogSummary summary, long fingerprint) throws IOException {
        ensureUsable();
        backgroundSync.cancelRequests();
        // the summary has the times of a single segment
        if (summary.oldest().isClosed())
            components.appendTimes().writeNow(components.segments().all());
        tail.onDormant();
        components.partitionDir().checkpoints().onDormant(log.name(), log.topicId(), fingerprint, summary);
        finishClosing();
    }

    /// Closes the log together with its log directory and the write-ahead log. The log's loop has ended, so
    /// another thread calls this, one per log.
    public synchronized void closeWithLogDir() throws IOException {
        if (isClosed) return;
        try {
            tail.onLoopEnded();
            log.reader().invalidate();
            if (backgroundSync.failure() == null) log.flush();
        } finally {
            finishClosing();
        }
    }

    private void finishClosing() {
        isClosed = true;
        // the commit in progress may never end on a failed disk, and this may be an event loop
        if (components.partitionDir().health().failure() != null) tail.stopCommittingLater();
        else tail.stopCommitting();
        releaseFiles();
    }

    /// Closes the files of a log whose directory is about to be removed. Writes nothing, and does not wait for a
    /// commit.
    public void closeWithoutFlush() {
        if (isClosed) return;
        isClosed = true;
        backgroundSync.stop(new IOException("the partition was deleted"));
        tail.stopCommittingLater();
        releaseFiles();
    }

    /// Called when the partition is deleted, before its directory is renamed. Afterwards the write-ahead log
    /// restores nothing of this log, and nothing is written to its directory, which another log may soon use.
    /// Blocks.
    public void onPartitionDeleted() throws IOException {
        backgroundSync.awaitCurrentSync();
        tail.deleteFromWal();
    }

    private void releaseFiles() {
        components.partitionDir().health().removeFailureListener(failureListener);
        components.appendTimes().stopWriting();
        log.reader().invalidate();
        tail.closeActiveFile();
        components.segments().closeFiles();
        components.producers().releaseBudget();
        onClosed.accept(log);
    }
}
