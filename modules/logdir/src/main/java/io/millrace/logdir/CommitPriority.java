package io.millrace.logdir;

import io.millrace.disk.FileIoExecutor;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives commits priority over background disk I/O. A disk processes requests in order, so some megabytes read
/// for a lagging consumer or by compaction can delay all acknowledgements by milliseconds.
///
/// Background I/O runs in chunks of [#CHUNK_BYTES] or so. Before each chunk it waits for the commit in
/// progress, if there is one, but not for the next. So a commit is delayed by one chunk per task at most, and
/// no task starves. The exception is readahead of the system that began while there were no commits.
public final class CommitPriority {

    /// How much background I/O may read or write before it calls [#awaitCommit] again: a quarter of a millisecond
    /// on a disk with 1 GB/s.
    public static final int CHUNK_BYTES = 256 << 10;

    /// The longest wait for one commit. When a commit takes longer, other I/O is keeping the disk busy.
    private static final long MAX_WAIT_MS = 100;

    /// Without a commit for this long, the next one is not expected soon.
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(CommitPriority.class);

    private final Phaser commits = new Phaser(1);
    private final SlowCommits slowCommits = new SlowCommits();
    private final long maxWaitMs;
    private volatile boolean isCommitting;

    /// When the last commit started, or the log directory was opened. Written by the thread that starts it.
    private volatile long lastStartNs;

    public CommitPriority(long nowNs, FileIoExecutor executor) {
        this(nowNs, executor.isConcurrent() ? MAX_WAIT_MS : 0);
    }

    CommitPriority(long nowNs, long maxWaitMs) {
        this.lastStartNs = nowNs;
        this.maxWaitMs = maxWaitMs;
    }

    /// Call this before a commit.
    public void onCommitStart(long nowNs) {
        lastStartNs = nowNs;
        isCommitting = true;
    }

    /// Call this after a commit, also after a failed one.
    public void onCommitEnd() {
        isCommitting = false;
        commits.arrive();
    }

    /// For transfers that disturb commits in other ways than by reading this disk.
    public SlowCommits slowCommits() {
        return slowCommits;
    }

    /// Whether there are no commits to give way to: none is in progress, and none has started in the last second.
    public boolean isIdle(long nowNs) {
        return !isCommitting && nowNs - lastStartNs >= IDLE_NS;
    }

    /// Waits until the commit in progress has ended; returns at once when there is none. Must not be called on
    /// an event loop, nor on a thread that a commit may wait for.
    public void awaitCommit() {
        int phase = commits.getPhase();
        if (!isCommitting) return;
        try {
            commits.awaitAdvanceInterruptibly(phase, maxWaitMs, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.debug("a commit takes longer than {} ms", maxWaitMs, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
